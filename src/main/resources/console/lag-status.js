// Shows the status that the server gives a group and its partitions.
import { duration, label, plural } from './format.js';
import { html } from './lit-html/lit-html.js';

/** @import { GroupLag } from 'whence' */
/** @typedef {GroupLag['partitions'][0]} Partition */

/** From least to most severe, with their tones. */
const STATUSES = {
  'No offset': '',
  Unsubscribed: '',
  'Caught up': 'good',
  Healthy: 'good',
  'Not followed': '',
  Measuring: '',
  'Unknown topic': 'warn',
  'Unknown partition': 'warn',
  'Catching up': 'warn',
  Behind: 'warn',
  'No commit': 'warn',
  'Ahead of end': 'warn',
  Stopped: 'warn',
  'Falling behind': 'warn',
  'Stale topic': 'bad',
  Failed: 'bad',
  Stuck: 'bad',
  'Data at risk': 'bad',
  'Lost records': 'bad',
};
const ORDER = Object.keys(STATUSES);
const NO_HEALTH = 'LAG_HEALTH_UNSPECIFIED';

/** Share groups and partitions without a lag have no health. @param {Partition} row */
export function partitionStatus(row) {
  if (row.error?.metadata.excluded) return 'Not followed';
  if (row.unsubscribed) return 'Unsubscribed';
  return label(row.health === NO_HEALTH ? row.status : row.health);
}

/** @param {string} status */
export const severity = (status) => BigInt(ORDER.indexOf(status));

/** @param {GroupLag['sum']} sum @param {Partition[]} partitions */
export const groupStatus = (sum, partitions) =>
  sum && sum.health !== NO_HEALTH
    ? label(sum.health)
    : partitions.map(partitionStatus).reduce((a, b) => (severity(b) > severity(a) ? b : a), ORDER[0]);

/** @param {string} status @param {string} [detail] */
export const statusBadge = (status, detail) => html`
  <span class="badge ${STATUSES[/** @type {keyof STATUSES} */ (status)]}">${status}</span>
  ${detail ? html`<small>${detail}</small>` : ''}`;

/** @param {Pick<Partition, 'catchUpMs'>} lag */
export const timeLeft = ({ catchUpMs }) => (Number(catchUpMs) > 0 ? `${duration(catchUpMs)} left` : '');

/** Empty for the default. @param {Pick<GroupLag, 'allowedDelayMs'>} lag */
export function allowedDelay({ allowedDelayMs: ms }) {
  if (ms === undefined) return '';
  return `Allowed delay: ${Number.isSafeInteger(Number(ms)) ? duration(ms) : 'unlimited'}`;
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
