// One topic's traffic over time, with a group's positions.
import { timePoint } from './api.js';
import { heatRows, roundSpan } from './buckets.js';
import { chart } from './chart.js';
import { DAY, duration, HOUR, plural, shortTime, sum } from './format.js';
import { groupList, NO_SCAN } from './groups.js';
import { html } from './lit-html/lit-html.js';
import { isolationLevel, link, navigate, param, timeParam } from './route.js';
import { query, rpc, state } from './store.js';
import { empty, heading, icon, loaded, message, select, warnings } from './widgets.js';
import { selectedWindow, windowSection } from './window.js';

/** @import { Description, Histogram } from 'whence' */
/** @import { Span } from './buckets.js' */

const MAX_BUCKETS = 150;
/** Bounds the response for wide topics. */
const MAX_CELLS = 200_000;

export function topicView() {
  const [source, topic] = [param('source'), param('topic')];
  const description = rpc('LogService/DescribeTopic', { source, topic });
  const size = description.value && ` · ${plural(description.value.partitions.length, 'partition')}`;
  const isolation = select(
    'Isolation level',
    param('committed'),
    [
      ['', 'Read uncommitted'],
      ['1', 'Read committed'],
    ],
    (committed) => navigate({ committed }),
  );
  return html`
    ${heading(topic, html`<a href=${link({ view: 'topics' })}>Topics</a> / ${source}${size}`, isolation)}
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
  const wanted = { from: timeParam('start') ?? Math.max(all.from, all.to - DAY), to: timeParam('end') ?? all.to };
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
  const histogram = rpc('HistogramService/GetHistogram', request);
  const library = query(['echarts'], () => import('./echarts/echarts.esm.min.js'));
  const marked = markedGroup();
  /** @param {Histogram} value */
  function draw(value) {
    if (!value.incompleteBuckets && !sum(value.totals, BigInt)) {
      return empty('No records in this period', 'Zoom out, or choose All.');
    }
    const data = state(['chart', request, marked.positions], () => ({
      histogram: value,
      rows: heatRows(value),
      positions: marked.positions,
    }));
    /** @param {Span} span */
    const onSelect = (span) => navigate({ ...span, start: wanted.from, end: wanted.to, page: '' });
    return [
      coverageWarnings(value),
      loaded(library, (echarts) => chart({ echarts, data, selection: selectedWindow(), onSelect })),
    ];
  }
  return html`
    <section>
      <header>
        <div><h2>Traffic</h2><p>${shortTime(from)} to ${shortTime(to)}</p></div>${rangeButtons(wanted, all)}
      </header>
      <div class="traffic">${loaded(histogram, draw)}</div>
      ${warnings(marked.problem && `Some group positions are unavailable: ${marked.problem}`)}
      <footer><p>${histogram.value && legend(histogram.value)}</p>${marked.controls}</footer>
    </section>`;
}

/** @param {Histogram} histogram */
const legend = ({ totals, incompleteBuckets, bucketMs }) => html`
  <b>${incompleteBuckets ? '≥ ' : ''}${plural(sum(totals, BigInt), 'record')}</b> in ${duration(bucketMs)} buckets
  <span class="scale">fewer <i></i> more</span>`;

/** @param {Histogram} histogram */
function coverageWarnings({ partitions }) {
  const failed = partitions.filter((row) => row.error);
  const partial = partitions.filter((row) => row.unindexedBuckets).length;
  return warnings(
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
  // A summary names only the first 100 topics of its group.
  const names = (list.value?.groups ?? [])
    .filter(({ topics }) => topics.includes(topic) || topics.length >= 100)
    .map((summary) => summary.group);
  const group = param('group') || names[0];
  if (group === undefined) return { positions: [], problem: Boolean(list.error) && message(list.error) };
  const { value, error } = rpc('GroupOffsetsService/GetGroupLag', {
    source,
    queries: [{ group, topics: [{ topic }] }],
    isolationLevel: isolationLevel(),
    scan: NO_SCAN,
  });
  const partitions = value?.results[0].partitions ?? [];
  const reset = link({ view: 'reset', source, group, topic, at: param('from'), committed: param('committed') });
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
