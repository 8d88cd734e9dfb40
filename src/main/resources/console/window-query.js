// Resolves the selected window with a small download, and without starting an index.
import { ApiError, call, timePoint } from './api.js';
import { sum } from './format.js';
import { indexVersion } from './indexing.js';
import { isolationLevel, param } from './route.js';
import { query, redraw } from './store.js';
import { selectedWindow } from './time-range.js';

/** @import { Description, Histogram, WindowAnswer, WindowResult } from 'whence' */
/** @import { Span } from './buckets.js' */
/**
 * @typedef {WindowResult & {warnings?: string[], mayLackPartitions?: boolean}} Window
 * `warnings` is set if its offsets are estimated.
 */

/** What a window may download before its result is marked as bounded instead. */
const CHEAP_SCAN_BYTES = 8 << 20;
const EXACT_STEP_BYTES = String(64 << 20);
/** Verifying an offset takes a few fetches per partition. With more unindexed partitions, the offsets are estimated. */
export const MAX_VERIFIED_PARTITIONS = 100;
/** The server refreshes an older partition list, unless Kafka does not respond. */
const MAX_PARTITION_LIST_AGE_MS = 3000;

/**
 * @param {Span} span
 * @param {import('whence').Request<'ResolverService/ResolveWindow'>['scan']} scan
 * @param {AbortSignal} signal
 * @param {number[]} [partitions]
 */
async function resolve({ from, to }, scan, signal, partitions) {
  const queries = [{ topic: param('topic'), partitions, from: timePoint(from), to: timePoint(to) }];
  const request = { source: param('source'), isolationLevel: isolationLevel(), queries, noIndex: true };
  const bounded = { ...request, scan: { ...scan, allowBounded: true } };
  const startMs = performance.now();
  const [result] = (await call('ResolverService/ResolveWindow', bounded, signal)).results;
  // The age includes the duration of the scan.
  const ageMs = Number(result.partitionListAgeMs) - (performance.now() - startMs);
  return { ...result, mayLackPartitions: ageMs > MAX_PARTITION_LIST_AGE_MS };
}

/** @param {Histogram['partitions'][0]} row @returns {WindowAnswer} */
function estimatedAnswer({ partition, estimate, error, bounds, origin }) {
  const { offsets, firstTimestampMs: timestampMs } = estimate ?? {};
  const range = offsets && offsets.startOffset !== offsets.endOffset ? offsets : undefined;
  const remainingOffsets = String(BigInt(bounds?.endOffset ?? 0) - BigInt(offsets?.startOffset ?? 0));
  const unknown = { countsUnknown: true, remainingBytes: '0', resumeToken: '', maxLatenessReached: false };
  return {
    ...{
      partition,
      error,
      bounds,
      origin,
      range,
      recordCount: '0',
      outsideCount: '0',
      untimedCount: '0',
      startCut: Boolean(estimate?.startCut),
      openTransaction: false,
    },
    outcome: error ? 'OUTCOME_FAILED' : range ? 'OUTCOME_FOUND' : 'OUTCOME_NONE_IN_WINDOW',
    firstRecord: range && { offset: range.startOffset, timestampMs, timestampType: 'TIMESTAMP_TYPE_UNSPECIFIED' },
    bounded: estimate && { ...unknown, remainingOffsets },
  };
}

/**
 * Returns the offsets that ListOffsets gives for both ends, or undefined if they would not cover the window.
 * @param {Span} span @param {AbortSignal} signal @returns {Promise<Window | undefined>}
 */
async function estimate({ from, to }, signal) {
  const scope = { source: param('source'), topic: param('topic'), from: timePoint(from), to: timePoint(to) };
  const request = { ...scope, maxBuckets: 1, estimate: true, estimateTiered: Boolean(param('tiered')) };
  const response = await call(
    'HistogramService/GetHistogram',
    { ...request, isolationLevel: isolationLevel() },
    signal,
  );
  const { topic, fromMs, toMs, partitions } = response;
  const result = { queryIndex: 0, topic, fromMs, toMs, warnings: response.estimate?.warnings ?? [] };
  if (result.warnings.includes('ESTIMATE_WARNING_TIERED_STORAGE')) {
    const message = 'This window starts in tiered storage. Choose "Estimate tiered storage" to look it up there.';
    const error = {
      reason: /** @type {const} */ ('ERROR_REASON_NOT_FOLLOWED'),
      message,
      retriable: false,
      metadata: {},
    };
    return { ...result, answers: [], error };
  }
  const answers = partitions.map(estimatedAnswer);
  const hasIndexedRecords = answers.some((row, i) => !row.error && inWindow(row) !== BigInt(partitions[i].counts[0]));
  const isUsable = !hasIndexedRecords && partitions.every((row) => !row.unindexedBuckets || row.estimate);
  return isUsable ? { ...result, answers } : undefined;
}

/**
 * The number of records in the window. If it is unknown, the number of offsets estimates it.
 * @param {WindowAnswer} row
 */
export function inWindow({ error, bounded, range, recordCount, outsideCount }) {
  if (error) return undefined;
  if (bounded?.countsUnknown) return range ? BigInt(range.endOffset) - BigInt(range.startOffset) : 0n;
  return BigInt(recordCount) - BigInt(outsideCount);
}

/** An estimated answer, which has no resume token, was not searched at all. @param {WindowAnswer} row */
export const mayLackRecords = ({ bounded }) => Boolean(bounded?.unsearched) || bounded?.resumeToken === '';

/** @param {Description['partitions'][0]} partition @param {number} ms */
const isIndexedFrom = ({ index, followedFrom }, ms) =>
  !/NOT_INDEXED|CATCHING_UP/.test(index?.state ?? '') &&
  (followedFrom === undefined || Number(index?.completeFromMs) <= ms);

/** Returns undefined if no window is selected. @param {Description} description */
export function windowQuery(description) {
  const span = selectedWindow();
  if (!span) return undefined;
  const { topic, partitions } = description;
  // The offsets must be resolved again if the topic is recreated, or if its index has grown.
  const key = [
    'window',
    ['source', 'topic', 'committed', 'tiered'].map(param),
    span,
    topic?.topicId,
    indexVersion(description),
  ];
  const unindexed = partitions.filter((row) => !isIndexedFrom(row, span.from)).length;
  return query(key, async (signal) => {
    const estimated = unindexed > MAX_VERIFIED_PARTITIONS ? await estimate(span, signal) : undefined;
    if (estimated) return estimated;
    return resolve(span, { maxBytes: String(CHEAP_SCAN_BYTES) }, signal);
  });
}

/** @param {WindowResult} result */
export const remainingOffsets = ({ answers }) => sum(answers, (row) => row.bounded?.remainingOffsets);

/**
 * Scans in steps until the result is exact, and updates it after each.
 * @param {WindowResult} result @param {AbortSignal} signal
 */
export async function completeScan(result, signal) {
  const span = { from: Number(result.fromMs), to: Number(result.toMs) };
  for (let open = result.answers.filter((row) => row.bounded); open.length; ) {
    const resumeTokens = open.flatMap((row) => row.bounded?.resumeToken || []);
    const partitions = open.map((row) => row.partition);
    const step = await resolve(span, { maxBytes: EXACT_STEP_BYTES, resumeTokens }, signal, partitions);
    const error = step.error ?? step.answers.find((row) => row.error)?.error;
    if (error) throw new ApiError(error);
    const before = remainingOffsets(result);
    const updated = new Map(step.answers.map((row) => [row.partition, row]));
    result.answers = result.answers.map((row) => updated.get(row.partition) ?? row);
    open = result.answers.filter((row) => row.bounded);
    if (open.length && resumeTokens.length && remainingOffsets(result) >= before) {
      throw new Error('The scan is slower than the topic grows, or the brokers are not responding. Retry later.');
    }
    redraw();
  }
}
