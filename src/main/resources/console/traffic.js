// The traffic section of a topic: its chart, range controls and warnings.
import { call, parseTime, timePoint } from './api.js';
import { heatRows, roundSpan } from './buckets.js';
import { chart } from './chart.js';
import { histogramWarnings, isFuture, staleSince, timestampWarnings } from './coverage.js';
import { DAY, duration, plural, shortTime, sum } from './format.js';
import { markedGroup } from './group-marker.js';
import { indexOffer } from './indexing.js';
import { html } from './lit-html/lit-html.js';
import { isolationLevel, navigate, param } from './route.js';
import { hasElapsed, live, state } from './store.js';
import {
  extentOf,
  isRangeExplicit,
  rangeButtons,
  rangeParams,
  selectedWindow,
  showSpan,
  visibleSpan,
} from './time-range.js';
import { chartLibrary, empty, loaded, warnings } from './widgets.js';

/** @import { Description, Histogram } from 'whence' */
/** @import { Span } from './buckets.js' */
/** @import { Query } from './store.js' */
/** @import { Extent } from './time-range.js' */
/** @typedef {{isArchive: boolean, partitionCount: number}} Topic */
/** @typedef {Awaited<ReturnType<typeof loadTraffic>>} Traffic */

const MAX_BUCKETS = 150;
/** Bounds the response for wide topics. */
const MAX_CELLS = 200_000;
/** DescribeTopic waits for the brokers. During an outage, the chart is drawn without it after this time. */
const DESCRIPTION_WAIT_MS = 3000;

/** @param {Topic} topic @param {Extent} extent @param {AbortSignal} signal */
async function loadTraffic({ isArchive, partitionCount }, extent, signal) {
  // The server's time, because the browser's clock may be wrong.
  const visible = visibleSpan(extent, await parseTime('now', 'UTC'), isArchive);
  const { from, to, step } = roundSpan(visible, Math.min(MAX_BUCKETS, MAX_CELLS / partitionCount));
  /** @type {import('whence').Request<'HistogramService/GetHistogram'>} */
  const request = {
    source: param('source'),
    topic: param('topic'),
    isolationLevel: isolationLevel(),
    from: timePoint(from),
    to: timePoint(to),
    bucketMs: String(step),
  };
  // Without localOnly, an on-demand source would index every period that the user browses.
  const local = { ...request, localOnly: true, allowStale: true };
  const histogram = await call('HistogramService/GetHistogram', local, signal);
  const staleFrom = isArchive ? undefined : staleSince(histogram);
  return { visible, request, histogram, staleFrom, rows: heatRows(histogram), now: Number(histogram.serverTimeMs) };
}

/** @param {Topic} topic @param {Query<Description>} description @param {Extent} extent @returns {Query<Traffic>} */
function trafficQuery(topic, { value, error }, extent) {
  const view = ['source', 'topic', 'committed', 'zone', 'last', 'start', 'end'].map(param);
  const isExplicit = isRangeExplicit();
  if (!isExplicit && !value && !error && !hasElapsed(DESCRIPTION_WAIT_MS)) return {};
  const key = ['traffic', view, isExplicit || [Boolean(value), extent.hasFirst, selectedWindow()]];
  return live(key, (signal) => loadTraffic(topic, extent, signal));
}

/** @param {Topic} topic @param {Query<Description>} description */
export function trafficSection(topic, description) {
  const extent = extentOf(description.value);
  const traffic = trafficQuery(topic, description, extent);
  const { value } = traffic;
  const marked = markedGroup();
  const library = chartLibrary();
  /** @param {Traffic} current */
  function draw({ histogram, rows, staleFrom, visible }) {
    if (!histogram.incompleteBuckets && staleFrom === undefined && !sum(histogram.totals, BigInt)) {
      return empty('No records in this period', 'Zoom out, or choose All.');
    }
    const key = ['chart', marked.positions, histogram.serverTimeMs, histogram.fromMs, histogram.toMs];
    const data = state(key, () => ({ histogram, rows, staleFrom, positions: marked.positions }));
    /** @param {Span} span */
    const onSelect = (span) => navigate({ ...span, ...rangeParams(visible), page: '' });
    return loaded(library, (echarts) => chart({ echarts, data, selection: selectedWindow(), onSelect }));
  }
  const period = value && `${shortTime(value.histogram.fromMs)} to ${shortTime(value.histogram.toMs)}`;
  return html`
    <section>
      <header>
        <div><h2>Traffic ${value && lastRecord(extent, value, topic)}</h2><p class="period">${period}</p></div>
        ${rangeButtons(value?.visible)}
      </header>
      ${value && histogramWarnings(value.histogram, value.staleFrom)}
      ${value && description.value && timestampWarnings(description.value, extent, value.now)}
      ${value && description.value && indexOffer(value.request, value.histogram, description.value)}
      <div class="traffic">${loaded(traffic, draw)}</div>
      ${warnings(marked.problem && `Some group positions are unavailable: ${marked.problem}`)}
      <footer><p>${value && legend(value)}</p>${marked.controls}</footer>
    </section>`;
}

/** @param {Extent} extent @param {Traffic} traffic @param {Topic} topic */
function lastRecord({ last, hasLast }, { now, staleFrom, histogram }, { isArchive }) {
  if (staleFrom !== undefined) return html`<span class="badge bad">Stale</span>`;
  if (last === undefined || !hasLast || isFuture(last, now)) return '';
  const ageMs = Math.max(0, now - last);
  const isIdle = !isArchive && ageMs > 3 * Number(histogram.bucketMs);
  return html`
    <button class="badge ${isIdle ? 'warn' : ''}" title="${shortTime(last)}. Click to show the day before it."
      @click=${() => showSpan({ from: last - DAY, to: last + 1 })}>
      Last record ${duration(ageMs)} ago
    </button>`;
}

/** @param {Traffic} traffic */
function legend({ histogram: { totals, incompleteBuckets, bucketMs, partitions }, staleFrom }) {
  if (partitions.every((row) => row.error)) return 'The record count is unknown.';
  const bound = incompleteBuckets || staleFrom !== undefined ? '≥ ' : '';
  return html`
    <b>${bound}${plural(sum(totals, BigInt), 'record')}</b> in ${duration(bucketMs)} buckets
    <span class="scale">fewer <i></i> more</span>`;
}
