// Rates a group's lag by its time lag and trend.
import { ABSENT, duration, HOUR, label, MINUTE, plural } from './format.js';
import { html } from './lit-html/lit-html.js';

/** @import { GroupLag } from 'whence' */
/** @typedef {GroupLag['partitions'][0]} Partition */

/** From least to most severe, with their tones. */
const STATUSES = {
  'No offset': '',
  'Caught up': 'good',
  Current: 'good',
  'Not followed': '',
  'Unknown topic': 'warn',
  'Unknown partition': 'warn',
  'Catching up': 'warn',
  Behind: 'warn',
  'Falling behind': 'warn',
  'Never committed': 'warn',
  'Ahead of end': 'warn',
  'Stale topic': 'bad',
  Failed: 'bad',
  'Far behind': 'bad',
  Stalled: 'bad',
  'Data at risk': 'bad',
  'Lost records': 'bad',
};
const ORDER = Object.keys(STATUSES);

/** @param {Partition} row */
export function partitionStatus(row) {
  if (row.error?.metadata.excluded) return 'Not followed';
  if (row.status === 'LAG_STATUS_BELOW_START') return 'Lost records';
  if (row.status === 'LAG_STATUS_NO_OFFSET' && row.memberId && Number(row.backlogOffsets) > 0) return 'Never committed';
  if (row.status !== 'LAG_STATUS_BEHIND') return label(row.status);
  // Comparisons with an unknown time lag are false, so it never counts as current.
  const lagMs = row.futureTimestamp ? Number.NaN : Number(row.stalenessMs);
  if (Number(row.retentionMarginMs) < Math.min(HOUR, lagMs || HOUR)) return 'Data at risk';
  // Between two commits, a healthy consumer is slightly behind and does not move.
  if (lagMs < MINUTE) return 'Current';
  if (row.trend === 'LAG_TREND_STALLED') return 'Stalled';
  if (row.trend === 'LAG_TREND_CATCHING_UP') return 'Catching up';
  if (lagMs >= HOUR) return 'Far behind';
  return row.trend === 'LAG_TREND_FALLING_BEHIND' ? 'Falling behind' : 'Behind';
}

/** @param {string} status */
export const severity = (status) => BigInt(ORDER.indexOf(status));

/** The status of the worst partition. @param {Partition[]} partitions */
export const groupStatus = (partitions) =>
  partitions.map(partitionStatus).reduce((a, b) => (severity(b) > severity(a) ? b : a), ORDER[0]);

/** @param {string} status @param {string} [detail] */
export const statusBadge = (status, detail) => html`
  <span class="badge ${STATUSES[/** @type {keyof STATUSES} */ (status)]}">${status}</span>
  ${detail ? html`<small>${detail}</small>` : ''}`;

/** @param {Pick<Partition, 'trend' | 'catchUpMs'> | undefined} lag */
export function trendText(lag) {
  if (!lag || lag.trend === 'LAG_TREND_UNSPECIFIED') return ABSENT;
  return html`${label(lag.trend)}${Number(lag.catchUpMs) > 0 ? html`<p>${duration(lag.catchUpMs)} left</p>` : ''}`;
}

/** Names the partitions that the totals omit. @param {GroupLag['sum']} sum */
export function exclusions(sum) {
  if (!sum) return '';
  const unknown = sum.partitionsFailed + sum.partitionsStale + sum.partitionsWithoutOffset - sum.partitionsUncommitted;
  const backlog = plural(sum.uncommittedBacklogOffsets, 'offset');
  return [
    unknown > 0 && unknown < sum.partitionCount && `Totals exclude ${plural(unknown, 'partition')} with unknown lag.`,
    sum.partitionsUncommitted > 0 &&
      `${plural(sum.partitionsUncommitted, 'assigned partition')} without a commit: up to ${backlog} unread.`,
    sum.partitionsUnreadable > 0 && `The time lag of ${plural(sum.partitionsUnreadable, 'partition')} is unknown.`,
  ]
    .filter(Boolean)
    .join(' ');
}
