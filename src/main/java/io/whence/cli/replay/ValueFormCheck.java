package io.whence.cli.replay;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Multiset;
import com.google.common.collect.Table;
import io.whence.cli.export.FramingFields;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import io.whence.cli.replay.ReplayEncoder.ValueForm;
import io.whence.v1.RecordData;
import java.util.function.Supplier;

/**
 * Rejects a replay file whose editing has probably changed the format of a record. For example, jq
 * turns a tombstone into a document without a schema ID, which would be written to an Avro topic as
 * JSON text. Not thread-safe.
 */
final class ValueFormCheck {
  private static final String PLAIN_REMEDY =
      "; keep valueSchemaId and leave null values unedited, or write JSON text on purpose with jq's tojson";

  private final Supplier<KeySample> destination;
  private final Multiset<ValueForm> counts = EnumMultiset.create(ValueForm.class);

  /** The location of the first record of each original topic and form. */
  private final Table<String, ValueForm, String> first = HashBasedTable.create();

  private String keyProblem = "";

  /** The destination is sampled only if the file has a document or a text key. */
  ValueFormCheck(Supplier<KeySample> destination) {
    this.destination = destination;
  }

  void add(ReplayRecord record, String topic, ValueForm form) {
    counts.add(form);
    var forms = first.row(topic);
    forms.computeIfAbsent(form, unused -> record.location());
    if (forms.containsKey(ValueForm.PLAIN_DOCUMENT)) {
      if (forms.containsKey(ValueForm.SCHEMA_DOCUMENT)) {
        throw rejection(
            forms.get(ValueForm.PLAIN_DOCUMENT)
                + ": the value has no schema ID, unlike others in the file"
                + PLAIN_REMEDY);
      } else if (destination.get().hasSchemas("value")) {
        throw rejection(
            record.location()
                + ": the value has no schema ID, unlike those in the destination"
                + PLAIN_REMEDY);
      } else if (forms.containsKey(ValueForm.TYPED_BYTES)) {
        throw rejection(
            forms.get(ValueForm.TYPED_BYTES)
                + ": the value can be a document or a notation for bytes; give a document as a string with jq's tojson, and bytes as base64");
      }
    }
    RecordData data = record.data();
    if (keyProblem.isEmpty()
        && data.getKey().isValidUtf8()
        && !data.getKey().isEmpty()
        && !FramingFields.isFramed("key", data.getKey(), data.getHeadersList())
        && destination.get().hasSchemas("key")) {
      keyProblem = record.location() + ": the key has no schema ID, unlike the destination's keys";
    }
    // Without decoded values, the file can be an exact copy from before the keys had a schema.
    if (!keyProblem.isEmpty() && counts.contains(ValueForm.SCHEMA_DOCUMENT)) {
      throw rejection(keyProblem + "; keep keySchemaId and keyBytes, or export without --decode");
    }
  }

  private static BadInputException rejection(String message) {
    return new BadInputException("--from-file", message);
  }

  void report(OutputOptions output) {
    if (!keyProblem.isEmpty()) {
      output.warn(keyProblem);
    }
    if (counts.contains(ValueForm.SCHEMA_DOCUMENT)) {
      output.line("Encoded " + values(ValueForm.SCHEMA_DOCUMENT) + " with the original schema.");
    }
    if (counts.contains(ValueForm.PLAIN_DOCUMENT)) {
      output.line(
          "Formatted " + values(ValueForm.PLAIN_DOCUMENT) + " without a schema ID as JSON text.");
    }
    if (counts.contains(ValueForm.TYPED_BYTES)) {
      output.warn(
          "took "
              + values(ValueForm.TYPED_BYTES)
              + " with the single field hex, int, long or uuid for bytes; give such a document as a string with jq's tojson");
    }
  }

  private String values(ValueForm form) {
    return Plurals.count(counts.count(form), "value");
  }
}
