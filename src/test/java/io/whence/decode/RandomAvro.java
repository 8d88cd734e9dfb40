package io.whence.decode;

import com.google.common.primitives.Longs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;

/** Generates Avro schemas with all types, and binary data for them. Not thread-safe. */
final class RandomAvro {
  private static final List<String> LEAVES =
      """
      "null"
      "boolean"
      "int"
      "long"
      "float"
      "double"
      "string"
      "bytes"
      {"type":"enum","name":"NAME","symbols":["A","B"]}
      {"type":"fixed","name":"NAME","size":3}
      {"type":"fixed","name":"NAME","size":12,"logicalType":"duration"}
      {"type":"fixed","name":"NAME","size":16,"logicalType":"uuid"}
      {"type":"fixed","name":"NAME","size":8,"logicalType":"decimal","precision":18,"scale":4}
      {"type":"bytes","logicalType":"decimal","precision":18,"scale":2}
      {"type":"string","logicalType":"uuid"}
      {"type":"int","logicalType":"date"}
      {"type":"int","logicalType":"time-millis"}
      {"type":"long","logicalType":"time-micros"}
      {"type":"long","logicalType":"timestamp-millis"}
      {"type":"long","logicalType":"timestamp-micros"}
      {"type":"long","logicalType":"timestamp-nanos"}
      {"type":"long","logicalType":"local-timestamp-millis"}
      {"type":"long","logicalType":"local-timestamp-micros"}
      {"type":"long","logicalType":"local-timestamp-nanos"}
      """
          .lines()
          .toList();
  private static final List<String> TEXTS =
      List.of("", "A", "NaN", "abcd", "2024-03-09", "1.50", "é\"\n\u0000😀");
  private static final double[] SPECIAL = {Double.NaN, Double.NEGATIVE_INFINITY, -0.0, 5, 1e17};

  private final Random random;
  private int names;

  RandomAvro(Random random) {
    this.random = random;
  }

  Schema schema(int depth) {
    return switch (depth == 0 ? -1 : random.nextInt(7)) {
      case 0 -> Schema.createArray(schema(depth - 1));
      case 1 -> Schema.createMap(schema(depth - 1));
      case 2, 3 -> {
        List<Schema.Field> fields = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
          fields.add(new Schema.Field("f" + i, schema(depth - 1)));
        }
        yield Schema.createRecord("R" + names++, null, "shop", false, fields);
      }
      case 4, 5 -> {
        Map<String, Schema> branches = new LinkedHashMap<>();
        while (branches.isEmpty() || random.nextInt(4) > 0) {
          Schema branch = schema(depth - 1);
          if (!branch.isUnion()) {
            branches.put(branch.getFullName(), branch);
          }
        }
        yield Schema.createUnion(List.copyOf(branches.values()));
      }
      default -> new Schema.Parser().parse(pick(LEAVES).replace("NAME", "N" + names++));
    };
  }

  byte[] data(Schema schema) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    write(schema, EncoderFactory.get().directBinaryEncoder(bytes, null));
    return bytes.toByteArray();
  }

  private void write(Schema schema, Encoder out) throws IOException {
    boolean decimal = schema.getLogicalType() instanceof LogicalTypes.Decimal;
    switch (schema.getType()) {
      case NULL -> out.writeNull();
      case BOOLEAN -> out.writeBoolean(random.nextBoolean());
      case INT -> out.writeInt(random.nextInt() >> random.nextInt(32));
      case LONG -> out.writeLong(random.nextLong() >> random.nextInt(64));
      case FLOAT -> out.writeFloat((float) floatingPoint());
      case DOUBLE -> out.writeDouble(floatingPoint());
      case STRING ->
          out.writeString(
              schema.getLogicalType() == null
                  ? pick(TEXTS)
                  : new UUID(random.nextLong(), 1).toString());
      case BYTES -> out.writeBytes(decimal ? unscaled().toByteArray() : bytes(random.nextInt(5)));
      case FIXED ->
          out.writeFixed(
              decimal ? Longs.toByteArray(unscaled().longValue()) : bytes(schema.getFixedSize()));
      case ENUM -> out.writeEnum(random.nextInt(2));
      case UNION -> {
        int branch = random.nextInt(schema.getTypes().size());
        out.writeIndex(branch);
        write(schema.getTypes().get(branch), out);
      }
      case ARRAY, MAP -> writeItems(schema, out);
      case RECORD -> {
        for (Schema.Field field : schema.getFields()) {
          write(field.schema(), out);
        }
      }
    }
  }

  private void writeItems(Schema schema, Encoder out) throws IOException {
    int count = random.nextInt(3);
    out.setItemCount(count);
    for (int i = count; i > 0; i--) {
      if (schema.getType() == Schema.Type.MAP) {
        out.writeString("f" + i);
      }
      write(
          schema.getType() == Schema.Type.MAP ? schema.getValueType() : schema.getElementType(),
          out);
    }
    out.writeArrayEnd();
  }

  private double floatingPoint() {
    return random.nextBoolean()
        ? SPECIAL[random.nextInt(SPECIAL.length)]
        : Math.scalb(random.nextGaussian(), random.nextInt(-150, 150));
  }

  private BigInteger unscaled() {
    return BigInteger.valueOf(random.nextLong() >> random.nextInt(5, 64));
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
