package io.whence.kafka.protocol.commit;

/** A Kafka record with a UTF-8 key. The value must not be modified. */
public record KeyValue(String key, byte[] value, long timestampMs) {}
