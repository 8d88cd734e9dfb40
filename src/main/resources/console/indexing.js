// Estimates, starts and drops the on-demand index of a topic.
import { call } from './api.js';
import { bytes, count, duration, plural, shortTime, sum } from './format.js';
import { html } from './lit-html/lit-html.js';
import { changeDenial, reasonText } from './rights.js';
import { navigate, param, timeParam } from './route.js';
import { action, live, pollEvery, refresh, rpc, state } from './store.js';
import { extentOf } from './time-range.js';
import { dialog, errorNotice, message, meter, select } from './widgets.js';

/** @import { Description } from 'whence' */

export const PROGRESS_POLL_MS = 3000;

/** Polls only the description. `indexVersion` reloads the rest when the download ends. */
export const pollProgress = () => pollEvery(PROGRESS_POLL_MS, ['description', 'LogService/DescribeTopic']);

const topicRequest = () => ({ source: param('source'), topic: param('topic') });

/** Describes the current topic. The brokers are queried for its time range only if the index lacks it. */
export function topicDescription() {
  const request = topicRequest();
  const known = state(['time range', request], () => ({ range: /** @type {object | undefined} */ (undefined) }));
  return live(['description', request], async (signal) => {
    const description = await call('LogService/DescribeTopic', request, signal);
    const { hasFirst, hasLast } = extentOf(description);
    // The brokers know only record timestamps.
    const brokersCanHelp = !description.topic?.eventTime && description.partitions.some((row) => !row.error);
    if ((hasFirst && hasLast) || !brokersCanHelp) return description;
    // The progress of a download is polled too often to query the brokers each time.
    if (known.range && loadingIndexes(description).length) return { ...description, ...known.range };
    const timed = await call('LogService/DescribeTopic', { ...request, includeTimeRange: true }, signal);
    known.range = { firstTimestampMs: timed.firstTimestampMs, maxTimestampMs: timed.maxTimestampMs };
    return timed;
  });
}

/** @param {number | undefined} fromMs */
export function estimateFrom(fromMs) {
  const request = { ...topicRequest(), includeIndexEstimate: true, estimateFromMs: fromMs?.toString() };
  const { value, error } = rpc('LogService/DescribeTopic', request);
  const estimate = value?.index?.estimate;
  if (!estimate) {
    const problem = error ? `: ${message(error)}` : '.';
    return {
      isPending: !value && !error,
      text: value || error ? `The download size is unknown${problem}` : 'Estimating…',
    };
  }
  const { sizeBytes, offsetCount, remoteOffsetCount, unsizedPartitionCount } = estimate;
  const size = unsizedPartitionCount ? `at least ${bytes(sizeBytes)}` : `about ${bytes(sizeBytes)}`;
  const known = unsizedPartitionCount && sizeBytes === '0' ? 'an unknown number of bytes' : size;
  const remote = remoteOffsetCount === '0' ? '' : `, ${count(remoteOffsetCount)} of them in tiered storage`;
  const text =
    `Indexing downloads ${known} (${plural(offsetCount, 'offset')}${remote}), then every new record. ` +
    'Batches that are fetched twice can add half to this.';
  return { isPending: false, text, size: known, sizeBytes: Number(sizeBytes) };
}

/** The indexes of the partitions that are downloading or queued. @param {Description} description */
function loadingIndexes({ partitions, index }) {
  const pattern = index?.started ? /NOT_INDEXED|CATCHING_UP|BACKFILLING/ : /CATCHING_UP|BACKFILLING/;
  return partitions.flatMap((row) => (row.index && pattern.test(row.index.state) ? row.index : []));
}

/** Describes a running download, and polls until it ends. @param {Description} description */
export function progress(description) {
  const loading = loadingIndexes(description);
  if (!loading.length) return undefined;
  pollProgress();
  const remainingMs = loading.reduce((max, row) => Math.max(max, Number(row.remainingMs ?? 0)), 0);
  const [fetched, remaining] = [
    sum(loading, (row) => row.fetchedOffsetCount),
    sum(loading, (row) => row.remainingOffsetCount),
  ];
  const left = remaining
    ? `: ${plural(remaining, 'offset')} left${remainingMs ? `, about ${duration(remainingMs)}` : ''}`
    : '…';
  // Partitions that have finished no longer report their offsets.
  const unfinished = loading.length / description.partitions.length;
  const share = 1 - unfinished * (remaining ? Number(remaining) / Number(fetched + remaining) : 1);
  return meter(share, `Indexing ${plural(loading.length, 'partition')}${left}`);
}

/**
 * Returns a number that increases when a download has ended, so that results can be loaded again.
 * @param {Description | undefined} description
 */
export function indexVersion(description) {
  const seen = state(['index version', topicRequest()], () => ({ coverage: '', version: 0 }));
  if (!description) return seen.version;
  const starts = description.partitions.map(({ followedFrom, index }) => [
    followedFrom,
    index?.state,
    index?.completeFromMs === undefined,
  ]);
  const isLoading = loadingIndexes(description).length > 0;
  const coverage = isLoading ? 'loading' : JSON.stringify(starts);
  if (!isLoading && seen.coverage && seen.coverage !== coverage) seen.version++;
  seen.coverage = coverage;
  return seen.version;
}

/** @param {NonNullable<Description['index']>} index */
function indexSummary({ started, fromMs, pinned, expiresMs }) {
  if (!started) return 'Not indexed. Lookups go to the brokers.';
  const start = fromMs === '0' ? 'All records' : fromMs ? `Records from ${shortTime(fromMs)}` : 'New records';
  const expiry = expiresMs ? ` Without another query, the index expires at ${shortTime(expiresMs)}.` : '';
  return `${start} are indexed.${pinned ? ' The index stays until it is dropped.' : expiry}`;
}

/** The operator's controls, for an on-demand source. @param {Description} description */
export function indexControls(description) {
  const { index } = description;
  if (!index) return '';
  const fromMs = timeParam('at');
  const changing = action('change index', topicRequest());
  const denied = changeDenial('admin', { topic: param('topic') });
  const estimate = estimateFrom(fromMs);
  const running = progress(description);
  /** @param {() => Promise<unknown>} send */
  const change = (send) => () => {
    dialog('drop').close();
    changing.run(() => send().then(refresh));
  };
  const start = change(() => call('LogService/StartIndex', { ...topicRequest(), fromMs: fromMs?.toString() }));
  const drop = change(() => call('LogService/DropIndex', topicRequest()));
  /** @type {[string, string][]} */
  const periods = fromMs === undefined ? [] : [[String(fromMs), `From ${shortTime(fromMs)}`]];
  return html`
    <section>
      <header>
        <div><h2>Index</h2><p>${indexSummary(index)}</p><p role="status">${running ?? estimate.text}</p></div>
        ${select('Records to index', param('at'), [['', 'All records'], ...periods], (at) => navigate({ at }))}
        <button class="primary" ?disabled=${denied || estimate.isPending || changing.busy} @click=${start}>
          Start index
        </button>
        <button ?disabled=${denied || !index.started || changing.busy} @click=${() => dialog('drop').showModal()}>
          Drop index…
        </button>
        ${reasonText(denied)}
      </header>
      ${errorNotice(changing.error)}
      <dialog id="drop" aria-labelledby="drop-title">
        <h2 id="drop-title">Drop this index?</h2>
        <p>Kafka keeps the records of <b>${param('topic')}</b>. Rebuilding the index downloads them again.</p>
        <footer>
          <button @click=${() => dialog('drop').close()}>Cancel</button>
          <button class="danger" @click=${drop}>Drop index</button>
        </footer>
      </dialog>
    </section>`;
}
