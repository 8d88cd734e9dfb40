// One group: its state, recent lag and partitions.
import { problem } from './errors.js';
import { ABSENT, count, duration, label, plural, time } from './format.js';
import { lagRequest, timeLagColumn } from './groups.js';
import { lagCharts } from './lag-chart.js';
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
import { recordLink } from './record-row.js';
import { resetLink, skipLink } from './reset-target.js';
import { link, param } from './route.js';
import { liveRpc } from './store.js';
import { linked, numeric, table } from './table.js';
import {
  clocksNote,
  compactionWarning,
  empty,
  heading,
  icon,
  isolationSelect,
  loaded,
  resultFailure,
  stats,
  warnings,
} from './widgets.js';

/** @import { GroupLag, Response } from 'whence' */
/** @import { Partition } from './lag-status.js' */

const MAX_BLOCKING_NOTES = 3;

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
      Status: statusBadge(groupStatus(sum, partitions), allowedDelay(lag)),
      'Time lag': duration(sum?.maxStalenessMs),
      'Offset lag': isKnown ? count(sum?.offsetLag) : ABSENT,
      'Time to catch up': duration(sum?.catchUpMs),
      'Retention margin': duration(sum?.retentionMarginMs),
    }),
    blockingRecords(lag),
    clocksNote(eventTimes),
    warnings(exclusions(sum), membersError && `The members are unknown: ${problem(membersError)}`),
    compactionWarning(partitions),
    lagCharts(history, Number(serverTimeMs)),
    partitionTable(lag),
  ];
}

/** @param {Partition} row */
const consumer = ({ memberId, clientId, host }) =>
  memberId
    ? html`<span class="consumer" title=${memberId}>${clientId || memberId}</span><small>${host}</small>`
    : ABSENT;

/** @param {Partition} row */
const offsetLag = ({ offsetLag, backlogOffsets }) =>
  backlogOffsets === undefined ? count(offsetLag) : `≤ ${count(backlogOffsets)}`;

/**
 * Links to a partition's next unread record, and to a plan that skips it.
 * @param {GroupLag} lag @param {Partition} row @param {string} text
 */
function nextUnreadLinks({ group, kind }, { topic, partition, nextUnread }, text, style = '') {
  if (!nextUnread) return ABSENT;
  const address = { topic, partition, offset: nextUnread.offset };
  const isShareGroup = kind === 'GROUP_KIND_SHARE';
  const skip = isShareGroup ? '' : skipLink(group, address, style);
  const href = recordLink({ ...address, group: isShareGroup ? '' : group });
  return html`<a class=${style} href=${href} title="Show this record">${text}</a>${skip && !style ? ' ·' : ''}${skip}`;
}

/** @param {GroupLag} lag */
function blockingRecords(lag) {
  const stuck = lag.partitions.filter((row) => row.health === 'LAG_HEALTH_STUCK' && row.nextUnread);
  // If many partitions are stuck, the cause is not one record.
  return (stuck.length > MAX_BLOCKING_NOTES ? [] : stuck).map(
    (row) => html`
      <div class="notice offer bad">
        ${icon('alert')}<p>Stuck at offset ${row.nextUnread?.offset} in partition ${row.partition} of ${row.topic}.</p>
        ${nextUnreadLinks(lag, row, 'Show record', 'button')}
      </div>`,
  );
}

/** @param {GroupLag} lag */
function partitionTable(lag) {
  const { group, partitions } = lag;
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
      cell: (row) => statusBadge(partitionStatus(row), problem(row.error ?? row.recordsError) ?? timeLeft(row)),
      key: (row) => severity(partitionStatus(row)),
    },
    timeLagColumn(partitions, (row) => row.stalenessMs),
    { ...numeric('Offset lag', (row) => row.offsetLag ?? row.backlogOffsets), cell: offsetLag },
    numeric('Committed', (row) => row.committedOffset),
    {
      ...numeric('Next unread record', (row) => row.nextUnread?.timestampMs),
      cell: (row) => nextUnreadLinks(lag, row, time(row.nextUnread?.timestampMs)),
    },
    { title: 'Consumer', cell: consumer, key: (row) => row.clientId },
  ];
  return table(partitions, columns, '-Time lag');
}
