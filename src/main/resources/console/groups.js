// Consumer groups ranked by time lag.
import { ApiError, call } from './api.js';
import { plainWarning, problem } from './errors.js';
import { ABSENT, count, duration, plural } from './format.js';
import {
  allowedDelay,
  exclusions,
  groupStatus,
  partitionStatus,
  severity,
  statusBadge,
  timeLeft,
} from './lag-status.js';
import { html } from './lit-html/lit-html.js';
import { isolationLevel, link, param } from './route.js';
import { live } from './store.js';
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
  isolationSelect,
  loaded,
  message,
  meter,
  warnings,
} from './widgets.js';

/** @import { GroupLag, GroupSummary } from 'whence' */
/** @typedef {import('whence').Request<'GroupOffsetsService/GetGroupLag'>} LagRequest */
/** @typedef {GroupSummary & Partial<GroupLag> & {source: string, usesEventTime?: boolean}} Row */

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
  live(['groups', source, includeMembers], async (signal) => {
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
      const request = { ...lagRequest(source, queries), includeMembers: true };
      const { results, eventTimes } = await call('GroupOffsetsService/GetGroupLag', request, signal);
      const usesEventTime = Object.keys(eventTimes).length > 0;
      return results.map((lag, i) => ({ ...groups[i], source, usesEventTime, ...lag, kind: groups[i].kind }));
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
    const key = ['lag', source, isolationLevel(), list?.groups.map(({ group }) => group)];
    const lag = list && live(key, (signal) => withLag(source, list.groups, signal));
    return { source, notes: list?.warnings.map(plainWarning) ?? [], value: lag?.value, error: error ?? lag?.error };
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
  const failed = results.some(({ error }) => error);
  return html`
    <header>${filterBox('Filter groups')}<p>${pending ? '' : (failed ? '≥ ' : '') + plural(rows.length, 'group')}</p></header>
    ${warnings(...problems)}${compactionWarning(rows.flatMap((row) => row.partitions ?? []))}
    ${rows.length ? groupTable(rows) : ''}
    ${loaded(pending ? {} : { value: rows }, () => (rows.length || failed ? '' : empty('No groups', hint)))}`;
}

/** @template T @param {T[]} rows @param {(row: T) => string | undefined} lag */
export function timeLagColumn(rows, lag) {
  const worst = rows.reduce((max, row) => Math.max(max, Number(lag(row) ?? 0)), 0);
  return numeric('Time lag', lag, (ms) => (ms === undefined ? ABSENT : meter(Number(ms) / worst, duration(ms))));
}

/** @param {Row} row */
const statusOf = ({ sum, partitions }) => (sum && partitions ? groupStatus(sum, partitions) : 'Failed');

/** @param {Row} row */
function statusCell(row) {
  if (!row.sum)
    return statusBadge('Failed', problem(row.error) ?? 'The group has too many partitions for one request.');
  const status = statusOf(row);
  const cause = problem(row.partitions?.find((partition) => partitionStatus(partition) === 'Failed')?.error);
  const details = [exclusions(row.sum) || cause || timeLeft(row.sum), allowedDelay(row)];
  return statusBadge(status, details.filter(Boolean).join(' · '));
}

/** A sum over no partitions is 0, which would look caught up. @param {Row} row */
const offsetLag = ({ sum, partitions }) =>
  partitions?.some((row) => row.offsetLag !== undefined) ? sum?.offsetLag : undefined;

/** @param {Row[]} rows */
function groupTable(rows) {
  /** @type {import('./table.js').Column<Row>[]} */
  const columns = [
    linked(
      'Group',
      (row) => row.group,
      ({ source, group }) => link({ view: 'group', source, group }),
    ),
    { title: 'Status', cell: statusCell, key: (row) => severity(statusOf(row)) },
    timeLagColumn(rows, (row) => row.sum?.maxStalenessMs),
    numeric('Offset lag', offsetLag, count),
    numeric('Retention margin', (row) => row.sum?.retentionMarginMs, duration),
    {
      title: 'Members',
      cell: ({ state, members, kind }) => [
        state === 'GROUP_STATE_UNSPECIFIED' ? ABSENT : html`${members.length} ${badge(state)}`,
        kind === 'GROUP_KIND_SHARE' ? badge('SHARE_GROUP') : '',
      ],
    },
    {
      title: 'Source',
      cell: (row) => html`${row.source} ${row.usesEventTime ? html`<span class="badge info">Event time</span>` : ''}`,
      key: (row) => row.source,
    },
  ];
  return table(rows, columns, '-Time lag');
}
