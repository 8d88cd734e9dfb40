// The offsets and counts of the selected time window.
import { parseTime, timePoint } from './api.js';
import { problem } from './errors.js';
import { ABSENT, command, count, duration, plural, sum, time, zonedTime } from './format.js';
import { html } from './lit-html/lit-html.js';
import { decodeBox, filterButton, windowParams } from './record-filters.js';
import { recordLink } from './record-row.js';
import { download, exportCommand, firstRecords, preview, readable } from './records.js';
import { denial, reasonText } from './rights.js';
import { isolationLevel, navigate, param, timeParam, zone } from './route.js';
import { action } from './store.js';
import { numeric, table } from './table.js';
import { rangeParams, selectedWindow } from './time-range.js';
import {
  badge,
  compactionWarning,
  copyButton,
  empty,
  errorNotice,
  icon,
  onSubmit,
  outcome,
  resultFailure,
  stats,
  tabs,
  warnings,
} from './widgets.js';
import { inWindow } from './window-query.js';

/** @import { WindowAnswer, WindowResult } from 'whence' */

/** The first field may hold both ends. @param {Record<string, string>} fields @param {AbortSignal} signal */
async function selectPasted(fields, signal) {
  const both = fields.from.split(/\s+(?:to|–|→)\s+|\.\.+|(?<=Z)\//i);
  const texts = both.length === 2 ? both : [fields.from, fields.to.trim() || 'now'];
  const [from, to, now] = await Promise.all([...texts, 'now'].map((text) => parseTime(text, zone())));
  if (to <= from) throw new Error('The end of the window must be after its start.');
  const isVisible = from >= (timeParam('start') ?? Infinity) && to <= (timeParam('end') ?? 0);
  // The margin after the window ends now.
  const range = isVisible ? {} : rangeParams({ from: 2 * from - to, to: Math.max(to, Math.min(now, 2 * to - from)) });
  if (!signal.aborted) navigate({ ...windowParams({ from, to }), ...range });
}

/** Returns the form, and the error of its last submission. */
export function windowForm() {
  const span = selectedWindow();
  const parsing = action('parse window', span);
  const clear = () => navigate({ from: '', to: '', tab: '', page: '', sort: '' });
  const form = html`
    <form class="inline window" @submit=${onSubmit((fields) => parsing.run(() => selectPasted(fields, parsing.signal)))}>
      <label>From
        <input name="from" required placeholder="15m ago, or drag the chart" .value=${zonedTime(span?.from)}>
      </label>
      <label>To<input name="to" title="Exclusive" placeholder="now" .value=${zonedTime(span?.to)}></label>
      <button class="primary">Find offsets</button>
      <button type="button" title="Clear the window" aria-label="Clear the window" ?hidden=${!span} @click=${clear}>✕</button>
    </form>`;
  return { form, error: errorNotice(parsing.error) };
}

/** Marks a count that is estimated or a lower bound. @param {WindowAnswer[]} rows */
function mark(rows) {
  if (rows.some((row) => row.bounded?.countsUnknown)) return '≈ ';
  return rows.some((row) => row.error || row.bounded) ? '≥ ' : '';
}

/** @param {WindowResult} result */
function totals({ answers, fromMs, toMs }) {
  const bound = answers.some((row) => row.error || row.bounded) ? '≥ ' : '';
  const isCounted = !answers.some((row) => row.bounded?.countsUnknown);
  return stats({
    'Records in window': mark(answers) + count(sum(answers, inWindow)),
    Duration: duration(Number(toMs) - Number(fromMs)),
    'Partitions with records': `${answers.every((row) => row.range) ? '' : bound}${count(answers.filter((row) => row.range).length)} of ${count(answers.length)}`,
    'Other records in range': isCounted ? bound + count(sum(answers, (row) => row.outsideCount)) : ABSENT,
  });
}

/** @param {import('./window-query.js').Window} result */
function notes({ answers, warnings: estimated, mayLackPartitions }) {
  const heldBack = answers.filter((row) => row.openTransaction).length;
  const failed = answers.filter((row) => row.error).length;
  const untimed = sum(answers, (row) => row.untimedCount);
  return [
    warnings(
      failed > 0 && `${plural(failed, 'partition')} failed, so these results are incomplete.`,
      answers.some((row) => row.startCut) && 'Retention may have deleted records of this window.',
      untimed > 0 && `These results omit ${plural(untimed, 'record')} without a time.`,
      heldBack > 0 && `An open transaction may hold back records in ${plural(heldBack, 'partition')}.`,
      mayLackPartitions && 'Recently added partitions may be missing, because Kafka did not list them in time.',
      estimated && param('committed') && 'Read committed results stop at the first open transaction of each partition.',
    ),
    compactionWarning(answers),
  ];
}

/** @param {WindowResult} result @param {string} topicId */
export function windowResult(result, topicId) {
  if (result.error) return resultFailure(result.error);
  const { topic, answers, fromMs, toMs } = result;
  const ranges = answers.flatMap(({ partition, range }) => (range ? { topic, topicId, partition, ...range } : []));
  /** @type {import('./records.js').Export} */
  const request = { source: param('source'), isolationLevel: isolationLevel(), ranges, fromMs, toMs };
  const order = { times: new Map(answers.map((row) => [row.partition, row.firstRecord?.timestampMs])) };
  const error = answers.find((row) => row.error)?.error;
  const isBounded = answers.some((row) => row.bounded);
  const suffix = isBounded ? ' (bounded)' : '';
  const saving = action('download', request);
  const denied = denial('read-records', { topic });
  const showsRecords = param('tab') === 'records';
  const nothing = () => (error ? resultFailure(error) : empty('No records found', 'Select a wider window.'));
  const records = () => (ranges.length ? readable(topic, () => preview(request, order)) : nothing());
  const first = () => (denied || !ranges.length ? '' : readable(topic, () => firstRecords(request, order)));
  return html`
    <header class="toolbar">
      ${tabs({ '': 'Offsets', records: 'Records' })}
      <p class="summary">${showsRecords ? html`<b>${mark(answers)}${plural(sum(answers, inWindow), 'record')}</b> in the window` : ''}</p>
      ${showsRecords ? [decodeBox(), filterButton()] : copyButton(`Spark JSON${suffix}`, () => sparkJson(result), { disabled: Boolean(error) })}
      ${copyButton('CLI command', () => cliCommand(result, showsRecords))}
      <button ?disabled=${denied || error || !ranges.length || saving.busy}
        @click=${() => saving.run(() => download(request, isBounded, saving.signal))}>
        ${icon('download')}${saving.busy ? 'Downloading…' : `Download${suffix}`}
      </button>
      ${reasonText(denied)}
    </header>
    ${notes(result)}${errorNotice(saving.error)}
    ${showsRecords ? records() : [totals(result), offsetTable(result), first()]}`;
}

/** @param {WindowResult} result */
function offsetTable({ topic, answers }) {
  /** @param {WindowAnswer} row */
  const start = ({ partition, range }) =>
    range
      ? html`<a href=${recordLink({ topic, partition, offset: range.startOffset })}>${range.startOffset}</a>`
      : ABSENT;
  return table(answers, [
    numeric('Partition', (row) => row.partition),
    { ...numeric('Start offset', (/** @type {WindowAnswer} */ row) => row.range?.startOffset), cell: start },
    numeric('End offset', (row) => row.range?.endOffset),
    { ...numeric('In window', inWindow), cell: (row) => (row.error ? ABSENT : mark([row]) + count(inWindow(row))) },
    numeric('Other', (row) => (row.range && !row.bounded?.countsUnknown ? row.outsideCount : undefined), count),
    numeric('First record', (row) => row.firstRecord?.timestampMs, time),
    numeric('Last by offset', (row) => row.lastRecord?.timestampMs, time),
    {
      title: 'Outcome',
      cell: (row) => (row.bounded ? badge('BOUNDED') : outcome(row.outcome, problem(row.error))),
      key: (row) => row.outcome,
    },
  ]);
}

/** @param {WindowResult} result @param {boolean} showsRecords */
function cliCommand({ topic, fromMs, toMs, answers }, showsRecords) {
  const window = {
    from: timePoint(Number(fromMs)).rfc3339,
    to: timePoint(Number(toMs)).rfc3339,
    'allow-bounded': answers.some((row) => row.bounded),
  };
  if (showsRecords) return exportCommand(window);
  const source = param('source') || false;
  return command('window', { source, topic, ...window, 'read-committed': Boolean(param('committed')) });
}

/** Written as text, because Spark needs unquoted 64-bit numbers. @param {WindowResult} result */
function sparkJson({ topic, answers }) {
  /** @param {'startOffset' | 'endOffset'} end */
  function offsets(end) {
    const entries = answers.map(
      ({ partition, range, bounds }) => `"${partition}":${range?.[end] ?? bounds?.endOffset}`,
    );
    return `{${JSON.stringify(topic)}:{${entries.join(',')}}}`;
  }
  return `{"startingOffsets":${offsets('startOffset')},"endingOffsets":${offsets('endOffset')}}`;
}
