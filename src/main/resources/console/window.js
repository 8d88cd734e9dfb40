// The offsets and counts of the selected time window.
import { call, parseTime, timePoint } from './api.js';
import { command, count, duration, plural, sum, time, zonedTime } from './format.js';
import { html } from './lit-html/lit-html.js';
import { download, preview } from './records.js';
import { denial, reasonText } from './rights.js';
import { isolationLevel, navigate, param, timeParam, zone } from './route.js';
import { action, query } from './store.js';
import { numeric, table } from './table.js';
import { rangeParams, selectedWindow } from './time-range.js';
import {
  compactionWarning,
  copyButton,
  empty,
  errorNotice,
  icon,
  loaded,
  onSubmit,
  outcome,
  resultFailure,
  stats,
  tabs,
  warnings,
} from './widgets.js';

/** @import { WindowAnswer, WindowResult } from 'whence' */

/** The first field may hold both ends. @param {Record<string, string>} fields @param {AbortSignal} signal */
async function selectPasted(fields, signal) {
  const both = fields.from.split(/\s+(?:to|–|→)\s+|\.\.+|(?<=Z)\//i);
  const texts = both.length === 2 ? both : [fields.from, fields.to.trim() || 'now'];
  const [from, to] = await Promise.all(texts.map((text) => parseTime(text, zone())));
  if (to <= from) throw new Error('The end of the window must be after its start.');
  const isVisible = from >= (timeParam('start') ?? Infinity) && to <= (timeParam('end') ?? 0);
  const range = isVisible ? {} : rangeParams({ from: 2 * from - to, to: 2 * to - from });
  if (!signal.aborted) navigate({ from, to, ...range, page: '' });
}

/** @param {string} topicId */
export function windowSection(topicId) {
  const span = selectedWindow();
  const parsing = action('parse window', span);
  /** @type {import('whence').Request<'ResolverService/ResolveWindow'> | undefined} */
  const request = span && {
    source: param('source'),
    isolationLevel: isolationLevel(),
    queries: [{ topic: param('topic'), from: timePoint(span.from), to: timePoint(span.to) }],
  };
  // The offsets must be resolved again if the topic is recreated.
  const result =
    request && query(['window', topicId, request], (signal) => call('ResolverService/ResolveWindow', request, signal));
  const body = result
    ? loaded(result, ({ results }) => windowResult(results[0], topicId))
    : empty('Select a window', 'Drag across the chart, or paste times from a log or dashboard.');
  return html`
    <section>
      <form class="fields" @submit=${onSubmit((fields) => parsing.run(() => selectPasted(fields, parsing.signal)))}>
        <label>From<input name="from" required placeholder="yesterday 15:00" .value=${zonedTime(span?.from)}></label>
        <label>To (exclusive)<input name="to" placeholder="now" .value=${zonedTime(span?.to)}></label>
        <button class="primary">Find offsets</button>
      </form>
      ${errorNotice(parsing.error)}${body}
    </section>`;
}

/** @param {WindowAnswer} row */
const inWindow = (row) => (row.error ? undefined : BigInt(row.recordCount) - BigInt(row.outsideCount));

/** @param {WindowResult} result @param {string} topicId */
function windowResult(result, topicId) {
  if (result.error) return resultFailure(result.error);
  const { topic, answers, fromMs, toMs } = result;
  const ranges = answers.flatMap(({ partition, range }) => (range ? { topic, topicId, partition, ...range } : []));
  /** @type {import('./records.js').Export} */
  const request = { source: param('source'), isolationLevel: isolationLevel(), ranges, fromMs, toMs };
  const failed = answers.filter((row) => row.error).length;
  const error = answers.find((row) => row.error)?.error;
  const bound = failed ? '≥ ' : '';
  const saving = action('download', request);
  const denied = denial('read-records', { topic });
  const summary = stats({
    'Records in window': bound + count(sum(answers, inWindow)),
    Duration: duration(Number(toMs) - Number(fromMs)),
    'Partitions with records': `${bound}${count(ranges.length)} of ${count(answers.length)}`,
    'Other records in range': bound + count(sum(answers, (row) => row.outsideCount)),
  });
  const untimed = sum(answers, (row) => row.untimedCount);
  const notes = warnings(
    failed > 0 && `${plural(failed, 'partition')} failed, so these results are incomplete.`,
    answers.some((row) => row.startCut) && 'Retention may have deleted records of this window.',
    untimed > 0 && `These results omit ${plural(untimed, 'record')} without a time.`,
    param('committed') && 'Read committed results stop at the first open transaction of each partition.',
  );
  return html`
    ${summary}${notes}${compactionWarning(answers)}${errorNotice(saving.error)}
    <header>
      ${tabs({ '': 'Offsets', records: 'Records' })}
      ${copyButton('CLI command', () => windowCommand(result))}
      ${copyButton('Spark JSON', () => sparkJson(result), failed > 0)}
      <button ?disabled=${denied || failed > 0 || !ranges.length || saving.busy}
        @click=${() => saving.run(() => download(request, saving.signal))}>
        ${icon('download')}${saving.busy ? 'Downloading…' : 'Download'}
      </button>
      ${reasonText(denied)}
    </header>
    ${param('tab') === 'records' ? preview(request, error) : offsetTable(answers)}`;
}

/** @param {WindowAnswer[]} rows */
const offsetTable = (rows) =>
  table(rows, [
    numeric('Partition', (row) => row.partition),
    numeric('Start offset', (row) => row.range?.startOffset),
    numeric('End offset', (row) => row.range?.endOffset),
    numeric('In window', inWindow, count),
    numeric('Other', (row) => row.range && row.outsideCount, count),
    numeric('First record', (row) => row.firstRecord?.timestampMs, time),
    numeric('Last record', (row) => row.lastRecord?.timestampMs, time),
    { title: 'Outcome', cell: (row) => outcome(row.outcome, row.error?.message), key: (row) => row.outcome },
  ]);

/** @param {WindowResult} result */
const windowCommand = ({ topic, fromMs, toMs }) =>
  command('window', {
    source: param('source') || false,
    topic,
    from: timePoint(Number(fromMs)).rfc3339,
    to: timePoint(Number(toMs)).rfc3339,
    'read-committed': Boolean(param('committed')),
  });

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
