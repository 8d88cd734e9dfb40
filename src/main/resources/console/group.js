// One group: its state, recent lag and partitions.
import { ABSENT, count, duration, label, plural, time } from './format.js';
import { lagRequest, timeLagColumn } from './groups.js';
import { lagCharts } from './lag-chart.js';
import { exclusions, groupStatus, partitionStatus, severity, statusBadge, timeLeft } from './lag-status.js';
import { html } from './lit-html/lit-html.js';
import { resetLink } from './reset-target.js';
import { denial } from './rights.js';
import { link, param } from './route.js';
import { liveRpc } from './store.js';
import { linked, numeric, table } from './table.js';
import {
  clocksNote,
  compactionWarning,
  empty,
  heading,
  isolationSelect,
  loaded,
  resultFailure,
  stats,
  warnings,
} from './widgets.js';

/** @import { GroupLag, Response } from 'whence' */
/** @import { Partition } from './lag-status.js' */

export function groupView() {
  const [source, group] = [param('source'), param('group')];
  const request = { ...lagRequest(source, [{ group }]), includeMembers: true, includeHistory: true };
  const lag = liveRpc('GroupOffsetsService/GetGroupLag', request);
  const result = lag.value?.results[0];
  const subtitle = html`<a href=${link({ view: 'groups' })}>Consumer groups</a> / ${source}${membership(result)}`;
  const isShareGroup = result?.kind === 'GROUP_KIND_SHARE';
  const reset = resetLink('Reset offsets', { group }, isShareGroup ? 'Whence cannot reset a share group.' : undefined);
  return html`
    ${heading(group, subtitle, [isolationSelect(), reset])}
    <section>${loaded(lag, groupDetail)}</section>`;
}

/** @param {GroupLag | undefined} lag */
const membership = (lag) =>
  lag?.memberCount === undefined ? '' : ` · ${label(lag.state)} · ${plural(lag.memberCount, 'member')}`;

/** @param {Response<'GroupOffsetsService/GetGroupLag'>} response */
function groupDetail({ results: [lag], serverTimeMs, eventTimes }) {
  const { error, membersError, sum, partitions, history } = lag;
  if (error) return resultFailure(error);
  if (!partitions.length)
    return empty('No committed offsets', 'The group does not exist, or its offsets have expired.');
  const isKnown = partitions.some((row) => row.offsetLag !== undefined);
  return [
    stats({
      Status: statusBadge(groupStatus(sum, partitions)),
      'Time lag': duration(sum?.maxStalenessMs),
      'Offset lag': isKnown ? count(sum?.offsetLag) : ABSENT,
      'Time to catch up': duration(sum?.catchUpMs),
      'Retention margin': duration(sum?.retentionMarginMs),
    }),
    clocksNote(eventTimes),
    warnings(exclusions(sum), membersError && `The members are unknown: ${membersError.message}`),
    compactionWarning(partitions),
    lagCharts(history, Number(serverTimeMs)),
    partitionTable(lag),
  ];
}

/** @param {Partition} row */
const consumer = ({ memberId, clientId, host }) =>
  memberId ? html`<span title=${memberId}>${clientId || memberId}</span><small>${host}</small>` : ABSENT;

/** @param {Partition} row */
const offsetLag = ({ offsetLag, backlogOffsets }) =>
  backlogOffsets === undefined ? count(offsetLag) : `≤ ${count(backlogOffsets)}`;

/** Plans a reset past the next unread record. @param {Partition} row */
function skipLink({ topic, partition, nextUnread }) {
  const [source, group] = [param('source'), param('group')];
  if (!nextUnread || denial('reset', { group })) return '';
  const offset = String(BigInt(nextUnread.offset) + 1n);
  const href = link({ view: 'reset', source, group, topic, partition, target: 'offset', offset });
  return html` <a href=${href} title="Plan a reset that skips this record">Skip…</a>`;
}

/** @param {GroupLag} lag */
function partitionTable({ group, partitions }) {
  /** @type {import('./table.js').Column<Partition>[]} */
  const columns = [
    linked(
      'Topic',
      (row) => row.topic,
      ({ topic }) => link({ view: 'topic', source: param('source'), topic, group }),
    ),
    numeric('Partition', (row) => row.partition),
    {
      title: 'Status',
      cell: (row) => statusBadge(partitionStatus(row), (row.error ?? row.recordsError)?.message ?? timeLeft(row)),
      key: (row) => severity(partitionStatus(row)),
    },
    timeLagColumn(partitions, (row) => row.stalenessMs),
    { ...numeric('Offset lag', (row) => row.offsetLag ?? row.backlogOffsets), cell: offsetLag },
    numeric('Committed', (row) => row.committedOffset),
    {
      ...numeric('Next unread record', (row) => row.nextUnread?.timestampMs),
      cell: (row) => [time(row.nextUnread?.timestampMs), skipLink(row)],
    },
    { title: 'Consumer', style: 'name', cell: consumer, key: (row) => row.clientId },
  ];
  return table(partitions, columns, '-Time lag');
}
