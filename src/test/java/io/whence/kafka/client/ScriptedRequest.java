package io.whence.kafka.client;

import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;

/** A request as a scripted broker received it. */
public record ScriptedRequest(RequestHeader header, ApiMessage body, int bytes, long receivedMs) {
  public short version() {
    return header.apiVersion();
  }

  /** Returns the time at which a Fetch's maximum wait expires, or 0 for other requests. */
  long maxWaitEndMs() {
    return body instanceof FetchRequestData fetch ? receivedMs + fetch.maxWaitMs() : 0;
  }
}
