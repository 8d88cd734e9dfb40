package io.whence.timeline;

/** Reads and writes unsigned values of 0 to 64 bits in an array of words. Stateless. */
final class Bits {
  private static final int WORD_BITS_LOG2 = 6;

  private Bits() {}

  /** Reads a value that starts {@code bit} bits after the start of {@code words[firstWord]}. */
  static long read(long[] words, int firstWord, int bit, int width) {
    if (width == 0) {
      return 0;
    }
    int word = firstWord + (bit >>> WORD_BITS_LOG2);
    int shift = bit & (Long.SIZE - 1);
    // Reading both words avoids an unpredictable branch on whether the value spans them.
    long low = words[word] >>> shift;
    long high = words[Math.min(word + 1, words.length - 1)] << 1 << (Long.SIZE - 1 - shift);
    return (low | high) & (-1L >>> (Long.SIZE - width));
  }

  /** Packs values into zero-filled words, and returns the bit after the last value. */
  static int write(long[] words, int firstWord, int firstBit, long[] values, int width) {
    int bit = firstBit;
    for (int i = 0; i < values.length && width > 0; i++) {
      int word = firstWord + (bit >>> WORD_BITS_LOG2);
      int shift = bit & (Long.SIZE - 1);
      words[word] |= values[i] << shift;
      if (shift + width > Long.SIZE) {
        words[word + 1] |= values[i] >>> (Long.SIZE - shift);
      }
      bit += width;
    }
    return bit;
  }

  /** Returns the number of bits that the largest of some unsigned values needs. */
  static int widthOf(long[] values) {
    long combined = 0;
    for (long value : values) {
      combined |= value;
    }
    return Long.SIZE - Long.numberOfLeadingZeros(combined);
  }

  static int toWords(int bits) {
    return (bits + Long.SIZE - 1) >>> WORD_BITS_LOG2;
  }
}
