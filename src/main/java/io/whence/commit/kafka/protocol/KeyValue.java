package io.whence.commit.kafka.protocol;

/** A Kafka record with a UTF-8 key. The value must not be modified. */
public record KeyValue(String key, byte[] value, long timestampMs) {}
