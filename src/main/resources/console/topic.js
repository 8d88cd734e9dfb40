// One topic's traffic over time, with a group's positions.
import { call, timePoint } from './api.js';
import { heatRows, roundSpan } from './buckets.js';
import { chart } from './chart.js';
import { DAY, duration, HOUR, MINUTE, plural, shortTime, sum } from './format.js';
import { groupList, lagRequest } from './groups.js';
import { html } from './lit-html/lit-html.js';
import { isolationLevel, link, navigate, param, replace, timeParam } from './route.js';
import { action, query, redraw, rpc, state } from './store.js';
import {
  compactionWarning,
  empty,
  errorNotice,
  heading,
  icon,
  isolationSelect,
  loaded,
  message,
  select,
  warnings,
} from './widgets.js';
import { selectedWindow, windowSection } from './window.js';

/** @import { Description, Histogram } from 'whence' */
/** @import { Span } from './buckets.js' */

const MAX_BUCKETS = 150;
/** Bounds the response for wide topics. */
const MAX_CELLS = 200_000;
const POLL_MS = 2000;

/** NOT_FOLLOWED also reports unreachable replicas, which are failures. @param {Histogram['partitions'][0]} row */
const hasNoIndex = ({ error }) => error?.reason === 'ERROR_REASON_NOT_FOLLOWED' && /is not indexed/.test(error.message);

export function topicView() {
  const [source, topic] = [param('source'), param('topic')];
  const description = rpc('LogService/DescribeTopic', { source, topic });
  const size = description.value && ` · ${plural(description.value.partitions.length, 'partition')}`;
  return html`
    ${heading(topic, html`<a href=${link({ view: 'topics' })}>Topics</a> / ${source}${size}`, isolationSelect())}
    ${loaded(description, (value) => [trafficSection(value), windowSection(value.topic?.topicId ?? '')])}`;
}

/** Returns the span of the indexed records up to now, or else the last hour. @param {Description} description */
function extent({ partitions }) {
  const now = state(['now', param('topic')], Date.now);
  const times = partitions
    .flatMap(({ timestamps }) => [timestamps?.minTimestampMs, timestamps?.maxTimestampMs])
    .filter(Boolean)
    .map((ms) => Math.max(0, Math.min(now, Number(ms))));
  return times.length ? { from: Math.min(...times), to: Math.max(...times) + 1 } : { from: now - HOUR, to: now };
}

/** @param {Span} span */
const show = ({ from, to }) => navigate({ start: Math.max(0, Math.floor(from)), end: Math.ceil(to) });

/** @param {Span} visible @param {Span} all */
function rangeButtons({ from, to }, all) {
  const half = (to - from) / 2;
  const selection = selectedWindow();
  const presets = [HOUR, 6 * HOUR, DAY, 7 * DAY].map((ms) => {
    const last = () => show({ from: Date.now() - ms, to: Date.now() });
    return html`<button title="Last ${duration(ms)}" @click=${last}>${duration(ms)}</button>`;
  });
  return html`
    <div class="segments">${presets}<button title="All indexed records" @click=${() => show(all)}>All</button></div>
    <div class="segments">
      <button aria-label="Earlier" @click=${() => show({ from: from - half, to: to - half })}>←</button>
      <button ?disabled=${!selection} @click=${() => selection && show(selection)}>Zoom to window</button>
      <button @click=${() => show({ from: from - half, to: to + half })}>Zoom out</button>
      <button aria-label="Later" @click=${() => show({ from: from + half, to: to + half })}>→</button>
    </div>`;
}

/** @param {Description} description */
function trafficSection(description) {
  const all = extent(description);
  const recent = { from: Math.max(all.from, all.to - DAY), to: all.to };
  const selection = selectedWindow();
  const initial = selection && (selection.to <= recent.from || selection.from >= recent.to) ? selection : recent;
  const wanted = { from: timeParam('start') ?? initial.from, to: timeParam('end') ?? initial.to };
  const { from, to, step } = roundSpan(wanted, Math.min(MAX_BUCKETS, MAX_CELLS / description.partitions.length));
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
  const histogram = rpc('HistogramService/GetHistogram', { ...request, localOnly: true });
  const library = query(['echarts'], () => import('./echarts/echarts.esm.min.js'));
  const marked = markedGroup();
  /** @param {Histogram} value */
  function draw(value) {
    if (!value.incompleteBuckets && !sum(value.totals, BigInt)) {
      return [coverageWarnings(value), empty('No records in this period', 'Zoom out, or choose All.')];
    }
    const data = state(['chart', request, marked.positions, value.totals, value.incompleteBuckets], () => ({
      histogram: value,
      rows: heatRows(value),
      positions: marked.positions,
    }));
    /** @param {Span} span */
    const onSelect = (span) => navigate({ ...span, start: wanted.from, end: wanted.to, page: '' });
    return [
      coverageWarnings(value),
      compactionWarning(value.partitions),
      value.incompleteBuckets ? indexOffer(request, histogram, description, wanted) : '',
      loaded(library, (echarts) => chart({ echarts, data, selection, onSelect })),
    ];
  }
  const summary = histogram.value?.partitions.every(hasNoIndex)
    ? 'The time range and record count are unknown without an index. Older records may exist.'
    : histogram.value && legend(histogram.value);
  return html`
    <section>
      <header>
        <div><h2>Traffic</h2><p>${shortTime(from)} to ${shortTime(to)}</p></div>${rangeButtons(wanted, all)}
      </header>
      <div class="traffic">${loaded(histogram, draw)}</div>
      ${warnings(marked.problem && `Some group positions are unavailable: ${marked.problem}`)}
      <footer><p>${summary}</p>${marked.controls}</footer>
    </section>`;
}

/**
 * @param {import('whence').Request<'HistogramService/GetHistogram'>} request
 * @param {import('./store.js').Query<Histogram>} histogram Updated while the index grows.
 * @param {Description} description Updated afterwards.
 * @param {Span} visible
 */
function indexOffer(request, histogram, description, visible) {
  const indexing = action('index', request);
  const { signal } = indexing;
  async function start() {
    replace({ start: visible.from, end: visible.to });
    let latest = await call('HistogramService/GetHistogram', request, signal);
    const deadline = Date.now() + MINUTE;
    while (latest.incompleteBuckets && Date.now() < deadline) {
      histogram.value = latest;
      redraw();
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      latest = await call('HistogramService/GetHistogram', { ...request, localOnly: true }, signal);
    }
    const { source, topic } = request;
    Object.assign(description, await call('LogService/DescribeTopic', { source, topic }, signal));
    histogram.value = latest;
    if (latest.incompleteBuckets) throw new Error('Still not indexed. If the source indexes on demand, refresh later.');
  }
  const hint = indexing.busy
    ? 'Requested. Waiting for the index…'
    : 'Not indexed yet. An on-demand source can download the records from this period onward and keep them indexed.';
  return html`
    <header>
      <p role="status">${hint}</p>
      <button ?disabled=${indexing.busy} @click=${() => indexing.run(start)}>
        Index this period
      </button>
    </header>
    ${errorNotice(indexing.error)}`;
}

/** @param {Histogram} histogram */
const legend = ({ totals, incompleteBuckets, bucketMs }) => html`
  <b>${incompleteBuckets ? '≥ ' : ''}${plural(sum(totals, BigInt), 'record')}</b> in ${duration(bucketMs)} buckets
  <span class="scale">fewer <i></i> more</span>`;

/** @param {Histogram} histogram */
function coverageWarnings({ partitions }) {
  const failed = partitions.filter((row) => row.error && !hasNoIndex(row));
  const partial = partitions.filter((row) => row.unindexedBuckets).length;
  const truncated = partitions.filter((row) => Number(row.bounds?.logStartOffset) > 0 && row.counts[0] === '0').length;
  const stale = partitions.filter((row) => Number(row.stalenessMs) > MINUTE).length;
  return warnings(
    truncated > 0 && `Retention may have deleted records of this period in ${plural(truncated, 'partition')}.`,
    stale > 0 && `The index is over a minute old in ${plural(stale, 'partition')}, so new records may be missing.`,
    failed.length > 0 && `${plural(failed.length, 'partition')} failed: ${failed[0].error?.message}`,
    partial > 0 &&
      `The hatched period is not indexed in ${plural(partial, 'partition')}, so counts are lower bounds. ` +
        'If the source is still indexing it, refresh in a moment.',
  );
}

/** A group's position is the timestamp of its next unread record. */
function markedGroup() {
  const [source, topic] = [param('source'), param('topic')];
  const list = groupList(source, false);
  const groups = list.value?.groups ?? [];
  // A summary names only the first 100 topics of its group. A possible match is offered but is never the default.
  const names = groups.filter(({ topics }) => topics.includes(topic) || topics.length >= 100).map((row) => row.group);
  const group = param('group') || groups.find(({ topics }) => topics.includes(topic))?.group;
  if (group === undefined) {
    const picker = select('Marked group', '', [['', 'Choose a group'], ...names], (name) => navigate({ group: name }));
    return { positions: [], problem: Boolean(list.error) && message(list.error), controls: names.length ? picker : '' };
  }
  const { value, error } = rpc('GroupOffsetsService/GetGroupLag', lagRequest(source, [{ group, topics: [{ topic }] }]));
  const partitions = value?.results[0].partitions ?? [];
  const reset = link({ view: 'reset', source, group, topic, at: param('from') });
  return {
    problem: error ? message(error) : [value?.results[0], ...partitions].find((row) => row?.error)?.error?.message,
    positions: partitions.flatMap(({ partition, status, nextUnread }) => {
      const ms = status === 'LAG_STATUS_CAUGHT_UP' ? value?.serverTimeMs : nextUnread?.timestampMs;
      return ms === undefined ? [] : { partition, ms: Number(ms) };
    }),
    controls: html`
      <span class="marker">
        Position of ${select('Marked group', group, names, (name) => navigate({ group: name }))}
      </span>
      <a class="button" href=${reset}>${icon('rewind')}${param('from') ? 'Reset to window' : 'Reset offsets'}</a>`,
  };
}
