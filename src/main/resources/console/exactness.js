// The one note that says what is inexact on a topic's page, and the button that makes it exact.
import { call, timePoint } from './api.js';
import { hasEstimate, lacksIndex } from './coverage.js';
import { bytes, MINUTE, plural, sum } from './format.js';
import { estimateFrom, PROGRESS_POLL_MS, pollProgress, progress } from './indexing.js';
import { html } from './lit-html/lit-html.js';
import { link, navigate, param } from './route.js';
import { action, hasElapsed, pollEvery } from './store.js';
import { errorNotice } from './widgets.js';
import { completeScan, mayLackRecords, remainingOffsets } from './window-query.js';

/** @import { Description, Histogram, WindowResult } from 'whence' */
/** @import { Window } from './window-query.js' */
/** @typedef {{text?: string, controls?: unknown, error?: unknown}} Remedy */

const CAVEATS = /** @type {Record<string, string | undefined>} */ ({
  ESTIMATE_WARNING_COMPACTED: 'The estimate includes records that compaction has removed.',
  ESTIMATE_WARNING_TRANSACTIONS: 'The estimate includes transaction markers and aborted records.',
  ESTIMATE_WARNING_FUTURE_TIMESTAMPS: 'The estimate is unreliable, because a record is dated in the future.',
  ESTIMATE_WARNING_TIERED_STORAGE: 'The estimate omits tiered storage.',
  ESTIMATE_WARNING_LOOKUP_FAILED: 'The estimate omits some records, because a broker did not respond.',
  ESTIMATE_WARNING_UNCHECKED: 'The estimate may include compacted or aborted records.',
});

/**
 * Indexes a period the way a query would, so the backfill limit and idle expiry apply.
 * @param {number} from @param {number} to @param {string} title @returns {Remedy}
 */
function indexRemedy(from, to, title) {
  const topic = { source: param('source'), topic: param('topic') };
  const indexing = action('index', topic, ['last', 'start', 'from'].map(param));
  if (indexing.succeeded && !hasElapsed(MINUTE)) {
    pollProgress();
    return { controls: 'Waiting for the index…' };
  }
  const { size, isPending, text } = estimateFrom(from);
  const request = { ...topic, from: timePoint(from), to: timePoint(to), maxBuckets: 1 };
  const start = () => indexing.run(() => call('HistogramService/GetHistogram', request, indexing.signal));
  const cost = isPending ? '' : ` (downloads ${size ?? 'an unknown amount'})`;
  return {
    controls: html`<button title=${text} ?disabled=${isPending || indexing.busy} @click=${start}>${title}${cost}</button>`,
    error: indexing.error,
  };
}

/**
 * Chooses the period to index. A window does not pay for the chart before it.
 * @param {NonNullable<Description['index']>} index @param {Histogram | undefined} chart
 * @param {Window | undefined} window @returns {Remedy}
 */
function onDemandRemedy({ fromMs: indexedFrom, maxBackfillBytes: limit }, chart, window) {
  const periods = [chart, window].flatMap((period) => period ?? []);
  const earliest = Math.min(...periods.map(({ fromMs }) => Number(fromMs)));
  const to = Math.max(...periods.map(({ toMs }) => Number(toMs)));
  const needed = window ? Number(window.fromMs) : earliest;
  if (needed >= Number(indexedFrom)) {
    // An index becomes usable shortly after its download ends.
    const isSettled = hasElapsed(MINUTE);
    if (!isSettled) pollEvery(PROGRESS_POLL_MS);
    if (window) return scanRemedy(window);
    return isSettled
      ? { text: "The index cannot cover it, because of future timestamps or the server's limits." }
      : { controls: 'Waiting for the index…' };
  }
  const [all, least] = [earliest, needed].map(estimateFrom);
  if (Number(least.sizeBytes) > Number(limit)) {
    const text = `An index needs ${least.size}, above this server's limit of ${bytes(limit)}.`;
    if (window) return { ...scanRemedy(window), text };
    const manage = link({ view: 'status', source: param('source'), topic: param('topic'), at: earliest });
    return {
      text: `${text} Choose a more recent period.`,
      controls: html`<a class="button" href=${manage}>Manage index</a>`,
    };
  }
  const isChartCostly = Number(all.sizeBytes) > Number(least.sizeBytes);
  return isChartCostly ? indexRemedy(needed, to, 'Make window exact') : indexRemedy(earliest, to, 'Make exact');
}

/** Completes the scan of a window, where no index can make it exact. @param {WindowResult} window @returns {Remedy} */
function scanRemedy(window) {
  const scanning = action('scan', param('source'), window.topic, window.fromMs, window.toMs, param('committed'));
  const remainingBytes = sum(window.answers, (row) => row.bounded?.remainingBytes);
  const size = remainingBytes ? `about ${bytes(remainingBytes)}` : plural(remainingOffsets(window), 'record');
  const start = () => scanning.run(() => completeScan(window, scanning.signal));
  return {
    controls: scanning.busy
      ? `Scanning: ${size} left.`
      : html`<button title="Scans the rest of the log for this window." @click=${start}>Make exact (downloads ${size})</button>`,
    error: scanning.error,
  };
}

/**
 * @param {Description | undefined} description
 * @param {Histogram | undefined} chart
 * @param {WindowResult | undefined} window
 * @returns {Remedy}
 */
function remedy(description, chart, window) {
  const running = description && progress(description);
  if (running) return { controls: html`<b>${running}</b>` };
  if (description?.index) return onDemandRemedy(description.index, chart, window);
  return window ? scanRemedy(window) : {};
}

/**
 * @param {Description | undefined} description
 * @param {Histogram | undefined} histogram
 * @param {Window | undefined} result
 */
export function exactnessNote(description, histogram, result) {
  const chart = histogram?.partitions.some(lacksIndex) ? histogram : undefined;
  const window = result?.answers.some((row) => row.bounded) ? result : undefined;
  const windowCodes = window || result?.error ? result?.warnings : [];
  const codes = [...new Set([chart?.estimate?.warnings, windowCodes].flatMap((list) => list ?? []))];
  if (!chart && !window && !codes.length) return '';
  const { text, controls, error } = chart || window ? remedy(description, chart, window) : {};
  const caveats = codes.flatMap((code) => CAVEATS[code] ?? []);
  const isUncounted = window?.answers.some((row) => row.bounded?.countsUnknown);
  const parts = window?.warnings ? "window's offsets and count" : isUncounted && "window's count";
  const estimates = [chart && hasEstimate(chart) && 'chart', parts].filter(Boolean);
  const sentences = [
    estimates.length &&
      `The ${estimates.join(' and the ')} ${estimates.length > 1 || window?.warnings ? 'are' : 'is'} estimated from offsets, so late records count where they were appended.`,
    ...caveats,
    chart && !hasEstimate(chart) && 'The hatched period is not indexed.',
    window?.answers.some(mayLackRecords) &&
      'The window may lack late records; the CLI can search further with --max-lateness.',
    text,
  ];
  const tiered = html`<button @click=${() => navigate({ tiered: 1 })}>Estimate tiered storage</button>`;
  return html`
    <div class="notice offer ${caveats.length ? 'warn' : 'info'}" role="status">
      <p>${sentences.filter(Boolean).join(' ')}</p>
      ${codes.includes('ESTIMATE_WARNING_TIERED_STORAGE') ? tiered : ''}${controls}
    </div>
    ${errorNotice(error)}`;
}
