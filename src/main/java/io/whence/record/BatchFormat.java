package io.whence.record;

/**
 * The layout of the header of a record batch, format version 2. Numbers are big-endian; the
 * positions are relative to the first byte of the batch.
 *
 * <pre>
 *   0  int64  base offset
 *   8  int32  length: bytes after this field
 *  12  int32  partition leader epoch; -1 if unknown
 *  16  int8   magic: 2
 *  17  int32  CRC-32C of everything from the attributes to the end of the batch
 *  21  int16  attributes; only the low byte is used
 *             bits 0-2 codec: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd
 *             bit 3 timestamp type: 0 CreateTime, 1 LogAppendTime
 *             bit 4 transactional, bit 5 control, bit 6 has a delete horizon
 *  23  int32  last offset delta: last offset minus base offset
 *  27  int64  base timestamp for record deltas; holds the delete horizon if bit 6 is set
 *  35  int64  max timestamp; -1 if none
 *  43  int64  producer id; -1 if none
 *  51  int16  producer epoch; -1 if none
 *  53  int32  base sequence; -1 if none
 *  57  int32  record count
 *  61         the records; one compressed blob when there is a codec
 * </pre>
 */
public final class BatchFormat {
  public static final int BASE_OFFSET = 0;

  public static final int LENGTH = BASE_OFFSET + Long.BYTES;

  /** The CRC covers neither this field nor the ones before it. */
  public static final int PARTITION_LEADER_EPOCH = LENGTH + Integer.BYTES;

  public static final int MAGIC = PARTITION_LEADER_EPOCH + Integer.BYTES;

  public static final int CRC = MAGIC + Byte.BYTES;

  /** The first field that the CRC covers. */
  public static final int ATTRIBUTES = CRC + Integer.BYTES;

  public static final int LAST_OFFSET_DELTA = ATTRIBUTES + Short.BYTES;

  public static final int BASE_TIMESTAMP = LAST_OFFSET_DELTA + Integer.BYTES;

  public static final int MAX_TIMESTAMP = BASE_TIMESTAMP + Long.BYTES;

  public static final int PRODUCER_ID = MAX_TIMESTAMP + Long.BYTES;

  public static final int PRODUCER_EPOCH = PRODUCER_ID + Long.BYTES;

  public static final int BASE_SEQUENCE = PRODUCER_EPOCH + Short.BYTES;

  public static final int RECORD_COUNT = BASE_SEQUENCE + Integer.BYTES;

  /** The position of the first record, which is also the header size. */
  public static final int RECORDS = RECORD_COUNT + Integer.BYTES;

  /**
   * The number of bytes that the length field does not count: the base offset and the length field
   * itself.
   */
  public static final int LOG_OVERHEAD = PARTITION_LEADER_EPOCH;

  /** The length of an empty batch. */
  public static final int MIN_LENGTH = RECORDS - LOG_OVERHEAD;

  /** The only supported format version. */
  public static final byte MAGIC_V2 = 2;

  public static final int CODEC_MASK = 0x07;

  public static final int LOG_APPEND_TIME_BIT = 1 << 3;

  /** Set on all batches of a transaction, including its markers. */
  public static final int TRANSACTIONAL_BIT = 1 << 4;

  public static final int CONTROL_BIT = 1 << 5;

  /** Set if the base timestamp is a delete horizon. */
  public static final int DELETE_HORIZON_BIT = 1 << 6;

  private BatchFormat() {}
}
