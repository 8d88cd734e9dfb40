// Sources, nodes and index coverage.
import { explain } from './errors.js';
import { ABSENT, bytes, count, duration, label, plural, shortTime, sum, time } from './format.js';
import { indexControls } from './indexing.js';
import { html } from './lit-html/lit-html.js';
import { link, param } from './route.js';
import { liveRpc } from './store.js';
import { linked, numeric, table } from './table.js';
import { catalog } from './topics.js';
import {
  badge,
  clockName,
  empty,
  filterBox,
  filtered,
  heading,
  loaded,
  message,
  meter,
  outcome,
  tabs,
  warnings,
} from './widgets.js';
/** @import { Catalog, Description, Response, TopicSummary } from 'whence' */
/** @typedef {Description['partitions'][0]} Partition */

export function statusView() {
  const [source, topic] = [param('source'), param('topic')];
  if (!topic) return [heading('Status', 'Sources, nodes and index coverage.'), loaded(catalog(), overview)];
  const description = liveRpc('LogService/DescribeTopic', { source, topic });
  const id = description.value?.topic?.topicId;
  const subtitle = html`
    <a href=${link({ view: 'status', tab: 'coverage' })}>Index coverage</a> / ${source}${id && html` · ID <code>${id}</code>`}`;
  return html`
    ${heading(topic, subtitle, html`<a class="button" href=${link({ view: 'topic', source, topic })}>Traffic</a>`)}
    ${description.value && indexControls(description.value)}
    <section>${loaded(description, partitionTable)}</section>`;
}

/** @param {Catalog['sources'][0]} source */
function downloads(source) {
  const used = source.downloads.filter(({ lastDayBytes }) => lastDayBytes !== '0');
  const parts = used.map(({ purpose, lastDayBytes }) => `${label(purpose).toLowerCase()} ${bytes(lastDayBytes)}`);
  return source.downloads.length ? `Downloaded in the last day: ${parts.join(', ') || 'nothing'}` : '';
}

/** @param {Catalog} response */
function overview({ sources, topics }) {
  const cards = sources.map((source) => {
    const own = topics.filter((topic) => topic.source === source.name);
    const partitions = sum(own, (topic) => topic.partitionCount);
    return html`
      <section>
        <header>
          <div>
            <h2>${source.name}</h2>
            <p>${label(source.kind)} · ${plural(own.length, 'topic')} · ${plural(partitions, 'partition')}</p>
            <p>${source.bootstrapServers && `Brokers: ${source.bootstrapServers.replaceAll(',', ', ')} · Index start: ${source.indexStart}`}</p>
            <p>${clockName(source.eventTime)}</p><p>${downloads(source)}</p>
          </div>
          ${badge(source.ready ? 'READY' : 'NOT_READY')}
        </header>
        ${warnings(...source.warnings)}
      </section>`;
  });
  const coverage = param('tab') === 'coverage';
  return html`
    <div class="cards">${cards}</div>
    <section>
      <header>${tabs({ '': 'Nodes', coverage: 'Index coverage' })}${coverage ? filterBox('Filter topics') : ''}</header>
      ${coverage ? coverageTable(topics) : loaded(liveRpc('ClusterService/ListNodes', {}), nodeTable)}
    </section>`;
}

/** @param {Response<'ClusterService/ListNodes'>} response */
const nodeTable = ({ nodes }) =>
  table(nodes, [
    { title: 'Source', cell: (row) => row.source },
    { title: 'Node', cell: (row) => html`${row.nodeId} ${row.local ? badge('THIS_SERVER') : ''}` },
    { title: 'State', cell: (row) => outcome(row.state, row.problem), key: (row) => row.state },
    { title: 'Address', cell: (row) => row.address || ABSENT },
    { title: 'Zone', cell: (row) => row.zone || ABSENT },
    numeric('Replicas', (row) => row.replicaCount, count),
    numeric('Warming', (row) => row.warmingReplicaCount, count),
    numeric('Offsets to fetch', (row) => row.lagOffsetCount, count),
    numeric('Staleness', (row) => row.maxStalenessMs, duration),
  ]);

/** @param {Partition} partition */
function indexState({ index, error, followedFrom, damages }) {
  if (index && index.state !== 'INDEX_STATE_FOLLOWING') return index.state;
  if (error) return 'FAILED';
  if (damages.length) return 'CORRUPT';
  return followedFrom === undefined ? 'COMPLETE' : 'PARTIAL';
}

/** Cells load their own topic, so only the visible page is described. @param {TopicSummary[]} topics */
function coverageTable(topics) {
  const rows = filtered(topics, (row) => row.topic);
  if (!rows.length) return empty('No topics');
  /** @param {TopicSummary} summary */
  const describe = ({ source, topic }) => liveRpc('LogService/DescribeTopic', { source, topic });
  /** @param {TopicSummary} row */
  function complete(row) {
    const partitions = describe(row).value?.partitions;
    const starts = (partitions ?? []).map((each) =>
      indexState(each) === 'COMPLETE' ? 0 : Number(each.index?.completeFromMs),
    );
    const fromMs = starts.reduce((a, b) => Math.max(a, b), 0);
    if (fromMs > 0) return `From ${shortTime(Math.ceil(fromMs / 1000) * 1000)}`;
    const done = partitions?.filter((partition) => indexState(partition) === 'COMPLETE').length;
    return meter(Number(done) / row.partitionCount, `${count(done)} of ${count(row.partitionCount)}`);
  }
  /** @param {TopicSummary} row */
  function states(row) {
    const { value, error } = describe(row);
    if (error) return outcome('FAILED', message(error));
    return value ? [...new Set(value.partitions.map(indexState))].map(badge) : '…';
  }
  return table(rows, [
    linked(
      'Topic',
      (row) => row.topic,
      ({ source, topic }) => link({ view: 'status', source, topic }),
    ),
    { title: 'Source', cell: (row) => row.source },
    { title: 'Fully indexed', style: 'number', cell: complete },
    { title: 'Index', cell: states },
  ]);
}

/** @param {Partition['replicas'][0]} description */
const replica = ({ nodeId, index, problem }) =>
  html`<div>${nodeId} ${outcome(problem || !index ? 'UNAVAILABLE' : index.state, problem)}</div>`;

/** @param {Description} description */
const partitionTable = ({ partitions }) =>
  table(partitions, [
    numeric('Partition', (row) => row.partition),
    { title: 'Index', cell: (row) => outcome(indexState(row), row.error && explain(row.error)), key: indexState },
    numeric('Log start', (row) => (row.error ? undefined : row.logStartOffset)),
    numeric('High watermark', (row) => (row.error ? undefined : row.highWatermark)),
    numeric('Indexed records', (row) => row.timestamps?.recordCount, count),
    numeric(
      'Complete from',
      (row) => (indexState(row) === 'COMPLETE' ? row.timestamps?.minTimestampMs : row.index?.completeFromMs),
      time,
    ),
    numeric('Offsets to fetch', (row) => row.index?.remainingOffsetCount, count),
    { title: 'Replicas', cell: (row) => (row.replicas.length ? row.replicas.map(replica) : ABSENT) },
  ]);
