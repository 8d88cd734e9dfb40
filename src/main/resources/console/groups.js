// Consumer groups ranked by time lag, and one group's partitions.
import { ApiError, call } from './api.js';
import { ABSENT, count, duration, plural, time } from './format.js';
import { html } from './lit-html/lit-html.js';
import { isolationLevel, link, param } from './route.js';
import { query, rpc } from './store.js';
import { linked, numeric, table } from './table.js';
import { catalog } from './topics.js';
import {
  badge,
  compactionWarning,
  empty,
  failure,
  filterBox,
  filtered,
  heading,
  icon,
  isolationSelect,
  loaded,
  message,
  meter,
  outcome,
  resultFailure,
  stats,
  warnings,
} from './widgets.js';

/** @import { GroupLag, GroupSummary } from 'whence' */
/** @typedef {import('whence').Request<'GroupOffsetsService/GetGroupLag'>} LagRequest */
/** @typedef {GroupSummary & Pick<GroupLag, 'sum' | 'error'> & {source: string, partitions?: GroupLag['partitions']}} Row */

/** Time lag and offset lag need no download from the brokers. */
const NO_SCAN = { allowBounded: true, maxBytes: '0' };
const GROUPS_PER_CALL = 100;

/**
 * @param {string} source @param {LagRequest['queries']} queries
 * @returns {LagRequest}
 */
export const lagRequest = (source, queries) => ({ source, queries, isolationLevel: isolationLevel(), scan: NO_SCAN });

/** @param {string} source @param {boolean} includeMembers */
export const groupList = (source, includeMembers) =>
  query(['groups', source, includeMembers], async (signal) => {
    const all = await call('GroupOffsetsService/ListGroups', { source, includeMembers }, signal);
    for (let pageToken = all.nextPageToken; pageToken; ) {
      const page = await call('GroupOffsetsService/ListGroups', { source, includeMembers, pageToken }, signal);
      all.groups.push(...page.groups);
      pageToken = page.nextPageToken;
    }
    return all;
  });

/**
 * Halves the list until each request fits the server's partition limit.
 * @param {string} source @param {GroupSummary[]} groups @param {AbortSignal} signal
 * @returns {Promise<Row[]>}
 */
async function withLag(source, groups, signal) {
  if (!groups.length) return [];
  if (groups.length <= GROUPS_PER_CALL) {
    try {
      const queries = groups.map(({ group }) => ({ group }));
      const { results } = await call('GroupOffsetsService/GetGroupLag', lagRequest(source, queries), signal);
      return results.map(({ sum, error, partitions }, i) => ({ ...groups[i], source, sum, error, partitions }));
    } catch (error) {
      if (!(error instanceof ApiError) || error.reason !== 'LIMIT_EXCEEDED') throw error;
      if (groups.length === 1) return [{ ...groups[0], source }];
    }
  }
  const first = await withLag(source, groups.slice(0, groups.length >> 1), signal);
  return first.concat(await withLag(source, groups.slice(first.length), signal));
}

export const groupsView = () => html`
  ${heading('Consumer groups', 'Time lag is the age of the next unread record in the slowest partition.', isolationSelect())}
  <section>${loaded(catalog(), ({ sources }) => ranking(sources.map(({ name }) => name)))}</section>`;

/** A slow or failed source does not hide the others. @param {string[]} sources */
function ranking(sources) {
  const results = sources.map((source) => {
    const { value: list, error } = groupList(source, true);
    const lag = list && query(['lag', source, isolationLevel()], (signal) => withLag(source, list.groups, signal));
    return { source, notes: list?.warnings ?? [], error, ...lag };
  });
  if (results.length && results.every(({ error }) => error)) return failure(results[0].error);
  const rows = filtered(
    results.flatMap(({ value }) => value ?? []),
    (row) => row.group,
  );
  const pending = results.some(({ value, error }) => !value && !error);
  const problems = results.flatMap(({ source, notes, error }) =>
    (error ? [message(error)] : notes).map((note) => `${source}: ${note}`),
  );
  const hint = param('q') ? 'No group matches the filter.' : 'A group appears here after its first commit.';
  return html`
    <header>${filterBox('Filter groups')}<p>${pending ? '' : plural(rows.length, 'group')}</p></header>
    ${warnings(...problems)}${compactionWarning(rows.flatMap((row) => row.partitions ?? []))}
    ${rows.length ? groupTable(rows) : ''}
    ${loaded(pending ? {} : { value: rows }, () => (rows.length ? '' : empty('No groups', hint)))}`;
}

/** @template T @param {T[]} rows @param {(row: T) => string | undefined} lag */
function timeLagColumn(rows, lag) {
  const worst = rows.reduce((max, row) => Math.max(max, Number(lag(row) ?? 0)), 0);
  return numeric('Time lag', lag, (ms) => meter(Number(ms) / worst, duration(ms)));
}

/** @param {GroupLag['sum']} sum */
function exclusions(sum) {
  const unknown = sum ? sum.partitionsFailed + sum.partitionsStale + sum.partitionsWithoutOffset : 0;
  return unknown ? `Totals exclude ${plural(unknown, 'partition')} with unknown lag.` : '';
}

/** @param {Row} row */
function lagStatus({ sum, error, kind }) {
  if (kind === 'GROUP_KIND_SHARE') return badge('SHARE_GROUP');
  if (!sum) return outcome('FAILED', error?.message ?? 'The group has too many partitions for one request.');
  if (sum.partitionsBelowStart) return outcome('BELOW_START', exclusions(sum));
  if (sum.partitionsAheadOfEnd) return outcome('AHEAD_OF_END', exclusions(sum));
  if (exclusions(sum)) return outcome('PARTIAL', exclusions(sum));
  if (!sum.partitionCount) return badge('NO_OFFSETS');
  // Transaction markers add to the offset lag of a group that has read every record.
  const caughtUp = sum.offsetLag === '0' || (sum.recordLag === '0' && !sum.partitionsUncounted);
  return badge(caughtUp ? 'CAUGHT_UP' : 'BEHIND');
}

/** @param {Row[]} rows */
function groupTable(rows) {
  /** @type {import('./table.js').Column<Row>[]} */
  const columns = [
    linked(
      'Group',
      (row) => row.group,
      ({ source, group }) => link({ view: 'group', source, group }),
    ),
    timeLagColumn(rows, (row) => row.sum?.maxStalenessMs),
    numeric('Offset lag', (row) => (row.offsetCount ? row.sum?.offsetLag : undefined), count),
    numeric('Partitions', (row) => row.sum?.partitionCount, count),
    { title: 'Status', cell: lagStatus },
    {
      title: 'Members',
      cell: ({ state, members }) =>
        state === 'GROUP_STATE_UNSPECIFIED' ? ABSENT : html`${members.length} ${badge(state)}`,
    },
    { title: 'Source', cell: (row) => row.source, key: (row) => row.source },
  ];
  return table(rows, columns, '-Time lag');
}

export function groupView() {
  const [source, group] = [param('source'), param('group')];
  const lag = rpc('GroupOffsetsService/GetGroupLag', lagRequest(source, [{ group }]));
  const reset = html`
    <a class="button primary" href=${link({ view: 'reset', source, group })}>${icon('rewind')}Reset offsets</a>`;
  return html`
    ${heading(group, html`<a href=${link({ view: 'groups' })}>Consumer groups</a> / ${source}`, [isolationSelect(), reset])}
    <section>${loaded(lag, ({ results }) => groupDetail(source, results[0]))}</section>`;
}

/** @param {string} source @param {GroupLag} lag */
function groupDetail(source, { group, exists, error, sum, partitions }) {
  if (error) return resultFailure(error);
  if (!exists) return empty('No committed offsets', 'The group does not exist, or its offsets have expired.');
  /** @type {import('./table.js').Column<GroupLag['partitions'][0]>[]} */
  const columns = [
    linked(
      'Topic',
      (row) => row.topic,
      ({ topic }) => link({ view: 'topic', source, topic, group }),
    ),
    numeric('Partition', (row) => row.partition),
    timeLagColumn(partitions, (row) => row.stalenessMs),
    numeric('Offset lag', (row) => row.offsetLag, count),
    numeric('Committed', (row) => row.committedOffset),
    numeric('Log end', (row) => row.bounds?.endOffset),
    numeric('Next unread record', (row) => row.nextUnread?.timestampMs, time),
    { title: 'Status', cell: (row) => outcome(row.status, row.error?.message), key: (row) => row.status },
  ];
  return [
    stats({
      'Time lag': duration(sum?.maxStalenessMs),
      'Offset lag': count(sum?.offsetLag),
      Topics: count(new Set(partitions.map((row) => row.topic)).size),
      Partitions: count(partitions.length),
    }),
    warnings(exclusions(sum)),
    compactionWarning(partitions),
    table(partitions, columns, '-Time lag'),
  ];
}
