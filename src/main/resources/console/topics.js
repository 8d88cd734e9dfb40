// The list of topics, with their recent traffic.
import { isFuture } from './coverage.js';
import { ABSENT, age, count, duration, plural, rate, shortTime, sum } from './format.js';
import { html } from './lit-html/lit-html.js';
import { link, param } from './route.js';
import { liveRpc, rpc } from './store.js';
import { linked, numeric, table } from './table.js';
import { badge, empty, filterBox, filtered, heading, loaded, message, meter, tabs, warnings } from './widgets.js';
/** @import { Catalog, TopicSummary } from 'whence' */

export const catalog = () => liveRpc('LogService/ListTopics', {});

/** The source of the current view, and its topics. */
export const sourceCatalog = () => rpc('LogService/ListTopics', { source: param('source') });

export function topicsView() {
  // The names appear first, because the activity takes requests to the brokers.
  const activity = liveRpc('LogService/ListTopics', { includeActivity: true });
  return html`
    ${heading('Topics', 'Open a topic to see its traffic and records.')}
    <section>${loaded(activity.value ? activity : catalog(), (value) => topicList(value, activity))}</section>`;
}

/** Has records, but has stopped or has no recent one. @param {TopicSummary} row */
const isQuiet = ({ activity }) =>
  Boolean(activity?.silence) || (activity?.recentOffsetCount === '0' && !activity.empty);

/** Returns the usual rate of a topic that the server reports as silent. @param {TopicSummary | undefined} row */
export function usualRate(row) {
  const silence = row?.activity?.silence;
  return silence && rate(silence.usualOffsetCount, silence.usualSpanMs);
}

/** @param {Catalog} response @param {import('./store.js').Query<Catalog>} activity */
function topicList({ sources, topics }, activity) {
  const named = filtered(topics, (row) => row.topic);
  const quiet = named.filter(isQuiet);
  const unknown = named.filter((row) => !row.activity).length;
  const quietTitle = activity.value ? `Quiet (${unknown ? '≥ ' : ''}${count(quiet.length)})` : 'Quiet';
  const rows = (param('tab') === 'quiet' ? quiet : named).toSorted(
    (a, b) =>
      Number(a.topic.startsWith('__')) - Number(b.topic.startsWith('__')) ||
      Number(!usualRate(a)) - Number(!usualRate(b)),
  );
  const partitions = sum(rows, (row) => row.partitionCount);
  const hint = topics.length ? 'No topic matches the filter.' : 'The sources have no topics that you may see.';
  const list = () => (rows.length ? topicTable(rows) : empty('No topics', hint));
  const notReady = sources.filter(({ ready }) => !ready);
  return html`
    <header>
      ${filterBox('Filter topics')}<p>${plural(rows.length, 'topic')} · ${plural(partitions, 'partition')}</p>
      ${tabs({ '': 'All', quiet: quietTitle })}
    </header>
    ${warnings(...notReady.map(({ name }) => `Source ${name} is not ready. Topics and traffic may be missing.`))}
    ${warnings(activity.value && unknown > 0 && `The recent traffic of ${plural(unknown, 'topic')} is unknown.`)}
    ${warnings(Boolean(activity.error) && `Recent traffic is unavailable: ${message(activity.error)}`)}
    ${param('tab') === 'quiet' && !activity.value ? loaded(activity, list) : list()}`;
}

/** @param {TopicSummary} row */
function lastRecordAge({ activity }) {
  if (activity?.maxTimestampMs === undefined) return undefined;
  return BigInt(activity.asOfMs) - BigInt(activity.maxTimestampMs);
}

/** @param {TopicSummary} row */
function lastRecord(row) {
  const { activity } = row;
  if (activity?.maxTimestampMs === undefined) return activity?.empty ? badge('EMPTY') : ABSENT;
  const title = `${shortTime(activity.maxTimestampMs)}. In Kafka, the end of a transaction counts as a record.`;
  if (isFuture(Number(activity.maxTimestampMs), Number(activity.asOfMs))) {
    return html`<span class="badge warn" title=${title}>In the future</span>`;
  }
  const text = age(Number(lastRecordAge(row)));
  return activity.silence
    ? html`<span class="badge warn" title=${title}>Silent for ${text}</span>`
    : html`<span title=${title}>${text} ago</span>`;
}

/** @param {TopicSummary[]} rows */
function topicTable(rows) {
  const busiest = rows.reduce((max, row) => Math.max(max, Number(row.activity?.recentOffsetCount ?? 0)), 0);
  const asOfMs = rows.reduce((min, row) => Math.min(min, Number(row.activity?.asOfMs ?? min)), Infinity);
  const spanMs = rows.find((row) => row.activity)?.activity?.recentSpanMs;
  /** @param {TopicSummary} row */
  function traffic(row) {
    const { activity } = row;
    if (!activity) return ABSENT;
    if (activity.silence) return meter(0, `usually ${usualRate(row)}`);
    return meter(Number(activity.recentOffsetCount) / busiest, rate(activity.recentOffsetCount, activity.recentSpanMs));
  }
  /** @param {TopicSummary} row */
  const origin = ({ source, eventTime, indexed }) => [
    html`<span class="badge">${source}</span>`,
    eventTime && html`<span class="badge info" title=${eventTime}>Event time</span>`,
    indexed === false ? badge('NOT_INDEXED') : '',
  ];
  return [
    table(rows, [
      linked(
        'Topic',
        (row) => row.topic,
        ({ source, topic }) => link({ view: 'topic', source, topic }),
      ),
      { ...numeric('Last record', lastRecordAge), cell: lastRecord },
      { ...numeric('Traffic', (row) => row.activity?.recentOffsetCount), cell: traffic },
      numeric('Partitions', (row) => row.partitionCount, count),
      { title: 'Source', cell: origin, key: (row) => row.source },
    ]),
    spanMs &&
      html`<footer><p>Traffic is estimated from the offsets of the last ${duration(spanMs)}. Measured by record timestamps at ${shortTime(asOfMs - (asOfMs % 1000))} or later.</p></footer>`,
  ];
}
