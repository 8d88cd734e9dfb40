// Plans, confirms, applies and undoes an offset reset. Opening a link only ever creates a plan.
import { call, parseTime, timePoint } from './api.js';
import { command, count, plural, sum, time, zonedTime } from './format.js';
import { html } from './lit-html/lit-html.js';
import { isUndone, resetHistory, storeReset } from './reset-history.js';
import { here, isolationLevel, link, navigate, param, timeParam, zone } from './route.js';
import { action, redraw, refresh, rpc, state } from './store.js';
import { numeric, table } from './table.js';
import {
  copyButton,
  dialog,
  empty,
  errorNotice,
  heading,
  icon,
  isolationSelect,
  loaded,
  onSubmit,
  outcome,
  save,
  select,
  stats,
  warnings,
} from './widgets.js';

/** @import { Applied, Plan, Request } from 'whence' */
/** @import { Reset } from './reset-history.js' */
/** @typedef {Plan['partitions']} Rows */

/** @param {Plan | Applied} reset */
const previousOffsets = ({ partitions }) =>
  partitions.flatMap(({ topic, partition, offsetBefore: offset }) =>
    offset === undefined ? [] : { topic, partition, offset },
  );

/** Saves the CSV that `whence reset --from-file` reads. @param {string} title @param {Plan | Applied} reset */
function backupButton(title, reset) {
  const lines = () => previousOffsets(reset).map((row) => `${row.topic},${row.partition},${row.offset}\n`);
  return html`<button @click=${() => save('offsets.csv', lines())}>${icon('download')}${title}</button>`;
}

export function resetView() {
  const [source, group, step] = [param('source'), param('group'), param('step')];
  const subtitle = html`Group <a href=${link({ view: 'group', source, group })}>${group}</a> in ${source}`;
  return html`
    ${heading(step === 'undo' ? 'Undo reset' : 'Reset offsets', subtitle, step === 'applied' ? '' : isolationSelect())}
    <section>${step ? afterReset(step) : timeReset(source, group)}</section>`;
}

/** @param {string} step */
function afterReset(step) {
  const history = resetHistory(param('source'), param('group'));
  const applied = history.find(({ planId }) => planId === param('plan'));
  if (!applied) return empty('No reset to show', 'Only the browser tab that applied a reset can undo it.');
  const offsets = previousOffsets(applied);
  const created = applied.partitions.length - offsets.length;
  const note = warnings(created > 0 && `Undo skips ${plural(created, 'partition')} that had no committed offset.`);
  const undone = isUndone(applied, history);
  if (step === 'undo') {
    if (undone) return [empty('This reset was already undone'), historyLinks(history)];
    return [note, planned({ target: { offsets: { offsets } } }, applied)];
  }
  const rows = table(applied.partitions, [
    { title: 'Topic', style: 'name', cell: (row) => row.topic },
    numeric('Partition', (row) => row.partition),
    numeric('Previous offset', (row) => row.offsetBefore),
    numeric(applied.confirmed ? 'New offset' : 'Planned offset', (row) => row.offsetAfter),
  ]);
  const success = html`
    <p class="notice good" role="status">
      ${icon('check')}Reset applied to ${plural(applied.partitions.length, 'partition')}.
    </p>`;
  return html`
    ${applied.confirmed ? success : warnings('The server did not confirm this reset. It may have been applied.')}
    ${warnings(undone && 'This reset was undone.', ...applied.warnings)}${note}
    <header>
      <h2>Result</h2>${backupButton('Save previous offsets', applied)}
      <a class="button" ?hidden=${undone || !offsets.length} href=${here({ step: 'undo' })}>
        ${icon('rewind')}Plan undo
      </a>
    </header>
    ${rows}${historyLinks(history)}`;
}

/** @param {Reset[]} history */
function historyLinks(history) {
  const links = history.map((reset, i) => {
    const status = isUndone(reset, history) ? 'undone' : reset.confirmed ? 'applied' : 'unconfirmed';
    const target = history.length - history.findIndex(({ planId }) => planId === reset.undoes);
    const title = `Reset ${history.length - i}${reset.undoes ? `: undo of reset ${target}` : ''} (${status})`;
    const href = here({ step: 'applied', plan: reset.planId, page: '' });
    return html`<p><a href=${href}>${title}</a> sent ${zonedTime(reset.sentMs)}</p>`;
  });
  return links.length ? html`<footer><div><h2>Resets in this tab</h2>${links}</div></footer>` : '';
}

/** @param {string} source @param {string} group */
function timeReset(source, group) {
  const [at, topic] = [timeParam('at'), param('topic')];
  const parsing = action('parse reset time');
  const committed = rpc('GroupOffsetsService/FetchOffset', { source, queries: [{ group }] }).value?.results[0].offsets;
  const picker = select(
    'Topic',
    topic,
    [['', 'All topics of the group'], ...new Set(committed?.map((row) => row.topic))],
    (name) => navigate({ topic: name }),
  );
  /** @param {string} text */
  async function plan(text) {
    const ms = await parseTime(text, zone());
    if (parsing.signal.aborted) return;
    navigate({ at: ms, page: '' });
    refresh();
  }
  const body =
    at === undefined
      ? empty('Choose a time', 'Nothing changes until you have reviewed and confirmed the plan.')
      : planned({ topics: topic ? [{ topic }] : [], target: { atOrAfter: timePoint(at) } });
  return html`
    <form class="fields" @submit=${onSubmit((fields) => parsing.run(() => plan(fields.at)))}>
      <label>Resume from<input name="at" required placeholder="2h ago" .value=${zonedTime(at)}></label>
      <label>Topic${picker}</label>
      <button class="primary">Plan reset</button>
    </form>
    ${errorNotice(parsing.error)}${body}${historyLinks(resetHistory(source, group))}`;
}

/** @param {Request<'GroupOffsetsService/PlanReset'>} request @param {Reset} [undoing] */
function planned(request, undoing) {
  const plan = rpc('GroupOffsetsService/PlanReset', {
    source: param('source'),
    group: param('group'),
    isolationLevel: isolationLevel(),
    ...request,
  });
  return loaded(plan, (value) => review(value, undoing));
}

/** @param {Rows} moving @param {Reset} [undoing] */
function undoWarnings(moving, undoing) {
  const expected = new Map(undoing?.partitions.map((row) => [`${row.topic}/${row.partition}`, row.offsetAfter]));
  const changed = moving.filter((row) => undoing && row.offsetBefore !== expected.get(`${row.topic}/${row.partition}`));
  const created = moving.filter((row) => row.offsetBefore === undefined);
  return warnings(
    changed.length > 0 &&
      `The group has moved in ${plural(changed.length, 'partition')} since this reset. Undo overwrites those commits.`,
    created.length > 0 && `This creates offsets for ${plural(created.length, 'partition')}. Undo cannot remove them.`,
  );
}

/** @param {Rows} rows @param {'recordsReplayed' | 'recordsSkipped'} field */
const total = (rows, field) =>
  (rows.some((row) => row[field] === undefined) ? '≥ ' : '') + count(sum(rows, (row) => row[field]));

/** @param {Plan} plan */
const resetCommand = ({ source, group, targetTimestampMs }) =>
  command('reset', {
    source,
    group,
    topic: param('topic') || false,
    'to-time': timePoint(Number(targetTimestampMs)).rfc3339,
    'read-committed': Boolean(param('committed')),
    'dry-run': true,
  });

/** @param {Plan} plan @param {Reset} [undoing] */
function review(plan, undoing) {
  const choice = state(['fallbacks', plan.planId], () => ({ accept: false }));
  const [moves, fallbacks, failed] = ['MOVE', 'FALLBACK', 'FAILED'].map((name) =>
    plan.partitions.filter((row) => row.outcome === `PLAN_OUTCOME_${name}`),
  );
  const moving = choice.accept ? moves.concat(fallbacks) : moves;
  const flagged = plan.partitions.filter((row) => row.warnings.length).length;
  const totals = stats({
    'Records to replay': total(moving, 'recordsReplayed'),
    'Records to skip': total(moving, 'recordsSkipped'),
    'Partitions to move': `${count(moving.length)} of ${count(plan.partitions.length)}`,
  });
  const effect = [totals, undoWarnings(moving, undoing)];
  function toggle() {
    choice.accept = !choice.accept;
    redraw();
  }
  return html`
    ${effect}${warnings(...plan.warnings, flagged > 0 && `See the warnings for ${plural(flagged, 'partition')} below.`)}
    ${errorNotice(failed.length && `${plural(failed.length, 'partition')} failed: ${failed[0].error?.message}`)}
    <label class="notice warn" ?hidden=${!fallbacks.length}>
      <input type="checkbox" .checked=${choice.accept} @change=${toggle}>
      Also move ${plural(fallbacks.length, 'partition')} without a match to the fallback offset shown below.
    </label>
    <header>
      <h2>Plan</h2>${plan.targetTimestampMs && copyButton('CLI command', () => resetCommand(plan))}
      ${backupButton('Save current offsets', plan)}
      <button class="danger" ?disabled=${!moving.length || failed.length > 0 || plan.members.length > 0}
        @click=${() => dialog('confirm').showModal()}>Apply…</button>
    </header>
    ${planTable(plan.partitions)}${confirmation(plan, moving, effect, undoing)}`;
}

/** @param {Rows[0]} row */
function movement({ bounds, offsetBefore, plannedOffset }) {
  if (!bounds || plannedOffset === undefined) return '';
  const start = BigInt(bounds.logStartOffset);
  const length = Number(BigInt(bounds.endOffset) - start) || 1;
  const [from, to] = [offsetBefore ?? plannedOffset, plannedOffset].map((offset) =>
    Math.max(0, Math.min(100, (100 * Number(BigInt(offset) - start)) / length)),
  );
  const style = `margin-left: ${Math.min(from, to)}%; width: ${Math.abs(to - from)}%`;
  return html`<span class="meter"><span><i class=${to > from ? 'skip' : 'replay'} .style=${style}></i></span></span>`;
}

/** @param {Rows} rows */
const planTable = (rows) =>
  table(rows, [
    { title: 'Topic', style: 'name', cell: (row) => row.topic },
    numeric('Partition', (row) => row.partition),
    numeric('Current', (row) => row.offsetBefore),
    numeric('Planned', (row) => row.plannedOffset),
    { title: 'Part of the log', cell: movement },
    numeric('Replay', (row) => row.recordsReplayed, count),
    numeric('Skip', (row) => row.recordsSkipped, count),
    numeric('Resumes at', (row) => row.record?.timestampMs, time),
    {
      title: 'Action',
      key: (row) => row.outcome,
      cell: (row) =>
        outcome(
          row.outcome,
          row.error?.message ?? (/FALLBACK|SKIP/.test(row.outcome) ? row.reason : ''),
          ...row.warnings,
        ),
    },
  ]);

/** @param {Plan} plan @param {Rows} moving @param {unknown} effect @param {Reset} [undoing] */
function confirmation({ source, group, planId, targetTimestampMs }, moving, effect, undoing) {
  const applying = action('apply', planId);
  // Leaving the view does not cancel this request, because its response confirms the stored reset.
  async function apply() {
    const acceptFallbacks = moving.some((row) => row.outcome === 'PLAN_OUTCOME_FALLBACK');
    const fallbacks = acceptFallbacks ? 'FALLBACK_CHOICE_ACCEPT' : 'FALLBACK_CHOICE_LEAVE_OUT';
    const sent = { source: param('source'), group, planId, sentMs: Date.now(), undoes: undoing?.planId ?? '' };
    const partitions = moving.flatMap(({ topic, partition, offsetBefore, plannedOffset: offsetAfter }) =>
      offsetAfter === undefined ? [] : { topic, partition, offsetBefore, offsetAfter },
    );
    // The commit can succeed even if its response is lost.
    storeReset({ ...sent, partitions, warnings: [], confirmed: false });
    const applied = await call('GroupOffsetsService/ApplyReset', { source, planId, fallbacks });
    storeReset({ ...applied, ...sent, confirmed: true });
    if (!applying.signal.aborted) navigate({ step: 'applied', plan: planId, page: '' });
  }
  const target = targetTimestampMs ? zonedTime(Number(targetTimestampMs)) : 'its previous offsets';
  return html`
    <dialog id="confirm" aria-labelledby="confirm-title">
      <h2 id="confirm-title">Apply this reset?</h2>
      <p>Group <b>${group}</b> in <b>${source}</b> will resume from <b>${target}</b>.</p>
      <p>Isolation level: <b>${param('committed') ? 'read committed' : 'read uncommitted'}</b>.</p>
      ${effect}${errorNotice(applying.error)}
      <p ?hidden=${!applying.error}>Retrying is safe: a plan is applied at most once.</p>
      <footer>
        <button ?disabled=${applying.busy} @click=${() => dialog('confirm').close()}>Cancel</button>
        <button ?hidden=${!applying.error} @click=${refresh}>Plan again</button>
        <button class="danger" ?disabled=${applying.busy} @click=${() => applying.run(apply)}>Apply reset</button>
      </footer>
    </dialog>`;
}
