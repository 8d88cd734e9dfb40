// The traffic section of a topic: its chart, range controls and warnings.
import { call, parseTime, timePoint } from './api.js';
import { heatRows, roundSpan } from './buckets.js';
import { chart } from './chart.js';
import {
  hasEstimate,
  histogramWarnings,
  isFuture,
  lacksIndex,
  partialBuckets,
  staleSince,
  timestampWarnings,
} from './coverage.js';
import { exactnessNote } from './exactness.js';
import { age, DAY, duration, MINUTE, plural, shortTime, sum } from './format.js';
import { markedGroup } from './group-marker.js';
import { indexVersion } from './indexing.js';
import { html } from './lit-html/lit-html.js';
import { windowParams } from './record-filters.js';
import { isolationLevel, navigate, param } from './route.js';
import { hasElapsed, live, liveRpc, rpc, state } from './store.js';
import {
  extentOf,
  isRangeExplicit,
  rangeButtons,
  rangeParams,
  selectedWindow,
  showSpan,
  visibleSpan,
} from './time-range.js';
import { usualRate } from './topics.js';
import { chartLibrary, empty, loaded, message, warnings } from './widgets.js';
import { MAX_VERIFIED_PARTITIONS } from './window-query.js';

/** @import { Description, WindowResult } from 'whence' */
/** @import { Span } from './buckets.js' */
/** @import { Query } from './store.js' */
/** @import { Extent } from './time-range.js' */
/** @typedef {{isArchive: boolean, partitionCount: number}} Topic */
/** @typedef {Awaited<ReturnType<typeof loadTraffic>>} Traffic */

const MAX_BUCKETS = 150;
/** Bounds the response for wide topics. */
const MAX_CELLS = 200_000;
/** The server's limit on the lookups of an estimate, which takes one per partition and bucket edge. */
const MAX_LOOKUPS = 10_000;
/** The server never reports a shorter pause as silence. */
const MIN_SILENCE_MS = 5 * MINUTE;
/** DescribeTopic waits for the brokers. During an outage, the chart is drawn without it after this time. */
const DESCRIPTION_WAIT_MS = 3000;

/** @param {Span} visible @param {number} maxBuckets */
function histogramRequest(visible, maxBuckets) {
  const { from, to, step } = roundSpan(visible, Math.max(1, Math.min(MAX_BUCKETS, maxBuckets)));
  return {
    source: param('source'),
    topic: param('topic'),
    isolationLevel: isolationLevel(),
    from: timePoint(from),
    to: timePoint(to),
    bucketMs: String(step),
  };
}

/** @param {Topic} topic @param {Extent} extent @param {AbortSignal} signal */
async function loadTraffic({ isArchive, partitionCount }, extent, signal) {
  // The server's time, because the browser's clock may be wrong.
  const visible = visibleSpan(extent, await parseTime('now', 'UTC'), isArchive);
  // The index is tried first, because it works during a broker outage. Neither request starts an index.
  const local = {
    ...histogramRequest(visible, MAX_CELLS / partitionCount),
    localOnly: true,
    allowStale: true,
  };
  let histogram = await call('HistogramService/GetHistogram', local, signal);
  const staleFrom = isArchive ? undefined : staleSince(histogram);
  let estimateError = '';
  if (staleFrom === undefined && histogram.partitions.some(lacksIndex)) {
    // Rounding can add a bucket, and there is one more edge than buckets.
    const request = histogramRequest(visible, Math.floor(MAX_LOOKUPS / partitionCount) - 2);
    const options = { estimate: true, estimateTiered: Boolean(param('tiered')) };
    try {
      histogram = await call('HistogramService/GetHistogram', { ...request, ...options }, signal);
    } catch (error) {
      estimateError = `The estimate failed: ${message(error)}`;
    }
  }
  const now = Number(histogram.serverTimeMs);
  return { visible, histogram, staleFrom, estimateError, rows: heatRows(histogram), now };
}

/** @param {Topic} topic @param {Query<Description>} description @param {Extent} extent @returns {Query<Traffic>} */
function trafficQuery(topic, { value, error }, extent) {
  const view = ['source', 'topic', 'committed', 'zone', 'last', 'start', 'end', 'tiered'].map(param);
  const isExplicit = isRangeExplicit();
  if (!isExplicit && !value && !error && !hasElapsed(DESCRIPTION_WAIT_MS)) return {};
  const key = ['traffic', view, indexVersion(value), isExplicit || [Boolean(value), extent.hasFirst, selectedWindow()]];
  return live(key, (signal) => loadTraffic(topic, extent, signal));
}

/** @param {Topic} topic @param {Query<Description>} description @param {WindowResult | undefined} window */
export function trafficSection(topic, description, window) {
  const extent = extentOf(description.value);
  const traffic = trafficQuery(topic, description, extent);
  const { value } = traffic;
  const marked = markedGroup();
  const library = chartLibrary();
  /** @param {Traffic} current */
  function draw({ histogram, rows, staleFrom, visible, now }) {
    if (visible.from > now && !sum(histogram.totals, BigInt))
      return empty('This period is in the future', 'Choose an earlier one.');
    if (!histogram.incompleteBuckets && staleFrom === undefined && !sum(histogram.totals, BigInt)) {
      return empty('No records in this period', 'Zoom out, or choose All.');
    }
    const key = ['chart', marked.positions, histogram.serverTimeMs, histogram.fromMs, histogram.toMs];
    const data = state(key, () => ({ histogram, rows, staleFrom, positions: marked.positions }));
    /** @param {Span} span */
    const onSelect = (span) => navigate({ ...windowParams(span), ...rangeParams(visible) });
    return loaded(library, (echarts) => chart({ echarts, data, selection: selectedWindow(), onSelect }));
  }
  const period = value && `${shortTime(value.histogram.fromMs)} to ${shortTime(value.histogram.toMs)}`;
  return html`
    <section>
      <header>
        <div class="title"><h2>Traffic</h2>${value && lastRecord(withoutMarkers(extent, value, description.value), value, topic)}<p class="period">${period}</p></div>
        ${rangeButtons(value?.visible, value?.now)}
      </header>
      ${value && histogramWarnings(value.histogram, value.staleFrom)}
      ${value && description.value && timestampWarnings(description.value, extent, value.now)}
      ${warnings(value?.estimateError)}${exactnessNote(description.value, value?.histogram, window)}
      <div class="traffic">${loaded(traffic, draw)}</div>
      ${warnings(marked.problem && `Some group positions are unavailable: ${marked.problem}`)}
      <footer><p>${value && legend(value)}</p>${marked.controls}</footer>
    </section>`;
}

/** Uses the topic list's verdict, so that both views agree. */
function rateBeforeSilence() {
  const listing = liveRpc('LogService/ListTopics', { source: param('source'), includeActivity: true });
  return usualRate(listing.value?.topics.find(({ topic }) => topic === param('topic')));
}

/**
 * The brokers' largest timestamp can be that of a transaction marker, which has the time of the write. This looks up
 * the last data record instead, at most once for each minute of new records.
 * @param {Extent} extent @param {Traffic} traffic @param {Description | undefined} description @returns {Extent}
 */
function withoutMarkers(extent, { histogram, now }, description) {
  const last = Number(description?.maxTimestampMs);
  const isTransactional = histogram.estimate?.warnings.includes('ESTIMATE_WARNING_TRANSACTIONS');
  if (!last || !isTransactional || isFuture(last, now) || histogram.partitionCount > MAX_VERIFIED_PARTITIONS)
    return extent;
  const minute = last - (last % MINUTE);
  const queries = [{ topic: param('topic'), position: { atOrBefore: timePoint(minute + MINUTE) } }];
  const request = { source: param('source'), queries, noIndex: true, scan: { maxBytes: '0' } };
  const answers = rpc('ResolverService/ResolveTimestamp', request).value?.results[0].answers ?? [];
  const found = Math.max(0, ...answers.map(({ record }) => Number(record?.timestampMs ?? 0)));
  if (!found || answers.some((row) => row.error)) return { ...extent, hasLast: false };
  return found < minute - MINUTE ? { ...extent, last: found } : extent;
}

/** @param {Extent} extent @param {Traffic} traffic @param {Topic} topic */
function lastRecord({ last, hasLast }, { now, staleFrom }, { isArchive }) {
  if (staleFrom !== undefined) return html`<span class="badge bad">Stale</span>`;
  if (last === undefined || !hasLast || isFuture(last, now)) return '';
  const ageMs = now - last;
  const usual = !isArchive && ageMs >= MIN_SILENCE_MS && rateBeforeSilence();
  return html`
    <button class="badge ${usual ? 'warn' : ''}" title="${shortTime(last)}. Click to show the day before it."
      @click=${() => showSpan({ from: last - DAY, to: last + 1 })}>
      ${usual ? `Silent for ${age(ageMs)}, usually ${usual}` : `Last record ${age(ageMs)} ago`}
    </button>`;
}

/** @param {Traffic} traffic */
function legend({ histogram, staleFrom }) {
  const { totals, bucketMs, partitions } = histogram;
  if (partitions.every((row) => row.error)) return 'The record count is unknown.';
  const isPartial = partialBuckets(histogram) > 0 || staleFrom !== undefined;
  const isEstimated = hasEstimate(histogram);
  const mark = isEstimated ? '≈ ' : isPartial ? '≥ ' : '';
  return html`
    <b>${mark}${plural(sum(totals, BigInt), 'record')}</b>${isEstimated && isPartial ? ' or more' : ''}
    in ${duration(bucketMs)} buckets
    ${isEstimated ? html`<span class="key"><i></i> estimated</span>` : ''}
    <span class="scale">fewer <i></i> more</span>`;
}
