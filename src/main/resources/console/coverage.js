// States what a traffic chart does not show.
import { problem } from './errors.js';
import { duration, MINUTE, plural, shortTime } from './format.js';
import { param } from './route.js';
import { compactionWarning, warnings } from './widgets.js';

/** @import { Description, Histogram } from 'whence' */
/** @import { Extent } from './time-range.js' */

/** A healthy replica is confirmed by its leader more often than this. */
const STALE_MS = 10_000;

/** NOT_FOLLOWED also reports unreachable replicas, which are failures. @param {Histogram['partitions'][0]} row */
const hasNoIndex = ({ error }) => error?.reason === 'ERROR_REASON_NOT_FOLLOWED' && /is not indexed/.test(error.message);

/** @param {Histogram['partitions'][0]} row */
export const lacksIndex = (row) => row.unindexedBuckets > 0 || hasNoIndex(row);

/** @param {Histogram} histogram */
export const hasEstimate = ({ partitions }) => partitions.some((row) => row.estimate);

/** The number of leading buckets that omit records. @param {Histogram} histogram */
export const partialBuckets = ({ estimate, incompleteBuckets }) => estimate?.partialBuckets ?? incompleteBuckets;

/** Returns the time after which records may be missing, if a replica is stale. @param {Histogram} histogram */
export function staleSince({ partitions, serverTimeMs }) {
  const stalenessMs = partitions.reduce((max, row) => Math.max(max, Number(row.stalenessMs ?? 0)), 0);
  return stalenessMs > STALE_MS ? Number(serverTimeMs) - stalenessMs : undefined;
}

/** Allows for a producer whose clock is slightly ahead. @param {number} ms @param {number} now */
export const isFuture = (ms, now) => ms > now + MINUTE;

/** @param {Histogram} histogram @param {number | undefined} staleFrom */
export function histogramWarnings({ partitions, serverTimeMs }, staleFrom) {
  const failed = partitions.filter((row) => row.error && !hasNoIndex(row));
  const truncated = partitions.filter((row) => (row.unindexedBuckets ? row.estimate?.startCut : row.startCut)).length;
  return [
    warnings(
      staleFrom !== undefined &&
        `Stale: the server was last in sync with Kafka ${duration(Number(serverTimeMs) - staleFrom)} ago, at ` +
          `${shortTime(staleFrom - (staleFrom % 1000))}. This is the last known chart.`,
      failed.length > 0 && `${plural(failed.length, 'partition')} not counted: ${problem(failed[0].error)}`,
      truncated > 0 && `Retention may have deleted records of this period in ${plural(truncated, 'partition')}.`,
    ),
    compactionWarning(partitions),
  ];
}

/** Warns about records that the chart cannot place. @param {Description} description @param {Extent} extent @param {number} now */
export function timestampWarnings({ partitions }, { last, hasFirst }, now) {
  const untimed = partitions.reduce((total, row) => total + Number(row.timestamps?.withoutTimestampCount ?? 0), 0);
  return warnings(
    untimed > 0 && `The chart omits ${plural(untimed, 'record')} without a time.`,
    last !== undefined && isFuture(last, now) && `Some records are dated in the future, up to ${shortTime(last)}.`,
    !hasFirst &&
      param('last') === 'all' &&
      'The time of the oldest record is unknown, so records may exist before this period.',
  );
}
