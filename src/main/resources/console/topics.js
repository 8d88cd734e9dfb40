// The list of topics.
import { ABSENT, count, plural, sum } from './format.js';
import { html } from './lit-html/lit-html.js';
import { link } from './route.js';
import { rpc } from './store.js';
import { linked, numeric, table } from './table.js';
import { empty, filterBox, filtered, heading, loaded, warnings } from './widgets.js';
/** @import { Response, TopicSummary } from 'whence' */

export const catalog = () => rpc('LogService/ListTopics', {});

/** @param {{source: string, topic: string}} summary */
export const topicLink = ({ source, topic }) => link({ view: 'topic', source, topic });

export const topicsView = () => html`
  ${heading('Topics', 'Open a topic to see its traffic and select a time window.')}
  <section>${loaded(catalog(), topicList)}</section>`;

/** @param {Response<'LogService/ListTopics'>} response */
function topicList({ sources, topics }) {
  const rows = filtered(topics, (row) => row.topic).sort(
    (a, b) => Number(a.topic.startsWith('__')) - Number(b.topic.startsWith('__')),
  );
  const partitions = sum(rows, (row) => row.partitionCount);
  const hint = topics.length ? 'No topic matches the filter.' : 'The sources have no topics that you may see.';
  return html`
    <header>
      ${filterBox('Filter topics')}<p>${plural(rows.length, 'topic')} · ${plural(partitions, 'partition')}</p>
    </header>
    ${warnings(...sources.map(({ name, ready }) => !ready && `Source ${name} is not ready. Topics may be missing.`))}
    ${rows.length ? topicTable(rows) : empty('No topics', hint)}`;
}

/** @param {TopicSummary[]} rows */
const topicTable = (rows) =>
  table(rows, [
    linked('Topic', (row) => row.topic, topicLink),
    { title: 'Source', cell: (row) => html`<span class="badge">${row.source}</span>`, key: (row) => row.source },
    numeric('Partitions', (row) => row.partitionCount, count),
    { title: 'Topic ID', style: 'number', cell: (row) => html`<code>${row.topicId || ABSENT}</code>` },
  ]);
