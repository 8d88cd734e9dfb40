package io.whence.client;

import com.google.protobuf.ByteString;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.FieldFilter;
import io.whence.v1.RecordHeader;

/** Selects records. A record must pass all conditions. Immutable. */
public final class Filter {
  public static final Filter ALL = new Filter(ExportRecordsRequest.newBuilder());

  private final ExportRecordsRequest request;

  private Filter(ExportRecordsRequest.Builder request) {
    this.request = request.build();
  }

  public Filter key(byte[] key) {
    return new Filter(request().setKey(ByteString.copyFrom(key)));
  }

  public Filter contains(String text) {
    return new Filter(request().setContains(ByteString.copyFromUtf8(text)));
  }

  /** Requires the field at a JSON Pointer, such as {@code /status}, to equal a value. */
  public Filter where(String pointer, String value) {
    return new Filter(
        request().addWhere(FieldFilter.newBuilder().setPointer(pointer).setValue(value)));
  }

  /** Requires a header. A null value matches any. */
  public Filter header(String name, byte[] value) {
    var header = RecordHeader.newBuilder().setKey(name);
    return new Filter(
        request().addHeaders(value == null ? header : header.setValue(ByteString.copyFrom(value))));
  }

  /** Turns keys and values that have a schema into JSON, which the conditions then search. */
  public Filter decode() {
    return new Filter(request().setDecode(true));
  }

  ExportRecordsRequest.Builder request() {
    return request.toBuilder();
  }
}
