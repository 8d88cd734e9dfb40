// Confirms and applies a reset plan.
import { ApiError, call } from './api.js';
import { html } from './lit-html/lit-html.js';
import { forgetReset, resetHistory, storeReset } from './reset-history.js';
import { navigate, param } from './route.js';
import { action, refresh } from './store.js';
import { dialog, errorNotice } from './widgets.js';

/** @import { Plan } from 'whence' */
/** @import { Intent, Rows } from './reset.js' */

const REJECTIONS = [
  'UNAUTHENTICATED',
  'ACCESS_DENIED',
  'READ_ONLY_SOURCE',
  'UNKNOWN_PLAN',
  'PLAN_OUTDATED',
  'PARTITION_COUNT_CHANGED',
  'GROUP_ACTIVE',
];

/** Returns whether the server certainly committed nothing. @param {unknown} error */
const isRejection = (error) => error instanceof ApiError && REJECTIONS.includes(error.reason ?? '');

/** @param {Plan} plan @param {Rows} moving @param {Intent} intent */
async function apply({ source, group, planId }, moving, { undoing }) {
  const acceptFallbacks = moving.some((row) => row.outcome === 'PLAN_OUTCOME_FALLBACK');
  const fallbacks = acceptFallbacks ? 'FALLBACK_CHOICE_ACCEPT' : 'FALLBACK_CHOICE_LEAVE_OUT';
  const sent = { source: param('source'), group, planId, sentMs: Date.now(), undoes: undoing?.planId ?? '' };
  const partitions = moving.flatMap(({ topic, partition, offsetBefore, plannedOffset: offsetAfter }) =>
    offsetAfter === undefined ? [] : { topic, partition, offsetBefore, offsetAfter },
  );
  const isRetry = resetHistory(sent.source, group).some((reset) => reset.planId === planId);
  // The commit can succeed even if its response is lost.
  storeReset({ ...sent, partitions, warnings: [], confirmed: false });
  try {
    // Leaving the view does not cancel this request, because its response confirms the stored reset.
    const applied = await call('GroupOffsetsService/ApplyReset', { source, planId, fallbacks });
    storeReset({ ...applied, ...sent, confirmed: true });
  } catch (error) {
    if (isRejection(error) && !isRetry) forgetReset(sent);
    throw error;
  }
}

/** @param {Plan} plan @param {Rows} moving @param {unknown} effect @param {Intent} intent */
export function confirmation(plan, moving, effect, intent) {
  const applying = action('apply', plan.planId);
  async function confirm() {
    await apply(plan, moving, intent);
    if (!applying.signal.aborted) navigate({ step: 'applied', plan: plan.planId, page: '' });
  }
  const rejected = isRejection(applying.error);
  return html`
    <dialog id="confirm" aria-labelledby="confirm-title">
      <h2 id="confirm-title">Apply this reset?</h2>
      <p>Group <b>${plan.group}</b> in <b>${plan.source}</b> will resume from <b>${intent.text}</b>.</p>
      <p>Isolation level: <b>${param('committed') ? 'read committed' : 'read uncommitted'}</b>.</p>
      ${effect}${errorNotice(applying.error)}
      <p ?hidden=${!applying.error || rejected}>Retrying is safe: a plan is applied at most once.</p>
      <footer>
        <button ?disabled=${applying.busy} @click=${() => dialog('confirm').close()}>Cancel</button>
        <button ?hidden=${!applying.error} @click=${refresh}>Plan again</button>
        <button class="danger" ?disabled=${applying.busy || rejected} @click=${() => applying.run(confirm)}>
          Apply reset
        </button>
      </footer>
    </dialog>`;
}
