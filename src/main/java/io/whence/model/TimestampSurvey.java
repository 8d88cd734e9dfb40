package io.whence.model;

/**
 * The timestamp anomalies in a log. Only the locally stored records that a READ_UNCOMMITTED
 * consumer would receive are examined. Immutable.
 *
 * @param recordCount the number of such records
 * @param future records with a timestamp after the current time
 * @param missing records without a timestamp
 * @param outOfOrder records with a timestamp lower than that of an earlier record
 * @param maxOutOfOrderMs the largest amount by which a record's timestamp is lower than that of an
 *     earlier record; 0 if all records are in order
 */
public record TimestampSurvey(
    long recordCount,
    UnusualRecords future,
    UnusualRecords missing,
    UnusualRecords outOfOrder,
    long maxOutOfOrderMs) {}
