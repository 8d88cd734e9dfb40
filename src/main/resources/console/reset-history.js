// The resets that this browser tab has sent, with the offsets needed to undo them.
/**
 * @typedef {object} Reset
 * @property {string} source
 * @property {string} group
 * @property {string} planId
 * @property {number} sentMs
 * @property {boolean} confirmed False until ApplyReset succeeds. The partitions then come from its response.
 * @property {string} undoes The plan ID of the reset that this one reverts, or empty.
 * @property {import('whence').Applied['partitions']} partitions
 * @property {string[]} warnings
 */

/** @param {string} source @param {string} group */
const storageKey = (source, group) => JSON.stringify(['resets', source, group]);

/** Newest first. @param {string} source @param {string} group @returns {Reset[]} */
export const resetHistory = (source, group) => JSON.parse(sessionStorage.getItem(storageKey(source, group)) ?? '[]');

/** @param {Reset} reset */
export function storeReset(reset) {
  const others = resetHistory(reset.source, reset.group).filter(({ planId }) => planId !== reset.planId);
  try {
    sessionStorage.setItem(storageKey(reset.source, reset.group), JSON.stringify([reset, ...others]));
  } catch {
    throw new Error('This tab has no storage left for undo offsets. Save the offsets and continue in a new tab.');
  }
}

/** @param {Pick<Reset, 'source' | 'group' | 'planId'>} rejected */
export function forgetReset({ source, group, planId }) {
  const others = resetHistory(source, group).filter((reset) => reset.planId !== planId);
  sessionStorage.setItem(storageKey(source, group), JSON.stringify(others));
}

/** @param {Reset} reset @param {Reset[]} history */
export const isUndone = ({ planId }, history) => history.some((other) => other.confirmed && other.undoes === planId);
