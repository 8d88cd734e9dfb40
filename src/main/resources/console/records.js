// Previews, filters and downloads the records of a window.
import { stream } from './api.js';
import { count, plural, time } from './format.js';
import { html } from './lit-html/lit-html.js';
import { RecordMerge } from './record-merge.js';
import { encodeKey, encodeText, indent, isJson, jsonLine, KEY_FORMATS, represent } from './record-text.js';
import { navigate, param } from './route.js';
import { query, redraw, state } from './store.js';
import { sourceCatalog } from './topics.js';
import { empty, errorNotice, loaded, onSubmit, resultFailure, save, select, warnings } from './widgets.js';

/** @typedef {import('./record-merge.js').Export} Export */
/** @import { Decoded, Row } from './record-text.js' */

const PAGE_RECORDS = 25;
const LINE_CHARACTERS = 300;
const EXPANDED_CHARACTERS = 20_000;
const MAX_DOWNLOAD_MIB = 256;

const isShown = () => param('tab') === 'records';
const keyFormat = () => (isShown() && param('keyFormat')) || 'text';
const usesEventTime = () => Boolean(sourceCatalog().value?.sources[0].eventTime);

/** Adds the filters of the Records tab, or throws if one is invalid. @param {Export} window @returns {Export} */
function filtered(window) {
  if (!isShown()) return window;
  const decode = Boolean(sourceCatalog().value?.sources[0]?.hasSchemaRegistry) && !param('raw');
  const [name, ...value] = param('header').split('=');
  return {
    ...window,
    decode,
    keepRawKeys: decode && keyFormat() !== 'text',
    key: param('key') ? encodeKey(param('key'), keyFormat()) : undefined,
    contains: param('contains') ? encodeText(param('contains')) : undefined,
    headers: param('header') ? [{ key: name, value: value.length ? encodeText(value.join('=')) : undefined }] : [],
  };
}

/**
 * Saves all records that the current tab selects, or nothing. Throws after saving if a filter could not be applied to
 * some records.
 * @param {Export} window @param {AbortSignal} signal
 */
export async function download(window, signal) {
  const [request, format] = [filtered(window), keyFormat()];
  const parts = [];
  let bytes = 0;
  let undecodable = 0;
  for await (const { chunks, undecodableOmittedCount } of stream('ExportService/ExportRecords', request, signal)) {
    undecodable += Number(undecodableOmittedCount);
    const lines = chunks.flatMap(({ rangeIndex, records }) =>
      records.map((row) => jsonLine({ ...request.ranges?.[rangeIndex], ...row }, Boolean(request.decode), format)),
    );
    const part = new Blob([lines.join('')]);
    parts.push(part);
    bytes += part.size;
    if (bytes > MAX_DOWNLOAD_MIB * 2 ** 20) {
      throw new Error(`This window exceeds ${MAX_DOWNLOAD_MIB} MiB. Select a shorter one, or use "whence export".`);
    }
  }
  save(`${request.ranges?.[0].topic}-${request.fromMs}-${request.toMs}.jsonl`, parts);
  if (undecodable) throw new Error(`The file may lack matches: ${plural(undecodable, 'record')} could not be decoded.`);
}

/**
 * Returns the text of a key, value or header, and its encoding unless it is plain text or decoded.
 * @param {string | undefined} base64 @param {Decoded} [decoded] @param {string} [format]
 */
function content(base64, decoded, format) {
  const value = decoded?.json || represent(base64, false, format);
  if (value === null) return { encoding: 'null', text: '' };
  const [encoding, text] = typeof value === 'string' ? ['', value] : Object.entries(value)[0];
  return { encoding, text };
}

/** @param {string} text */
const tag = (text) => text && html`<span class="badge">${text}</span> `;

/** @param {ReturnType<typeof content>} data */
const oneLine = ({ encoding, text }) => html`${tag(encoding)}<code>${text.slice(0, LINE_CHARACTERS)}</code>`;

/** @param {string} title @param {ReturnType<typeof content>} data @param {Decoded} [decoded] */
function expanded(title, { encoding, text }, decoded) {
  const schema = decoded?.schemaId || decoded?.schemaGuid;
  const start = text.slice(0, EXPANDED_CHARACTERS);
  return html`
    <dt>${title} ${tag(schema ? `schema ${schema}` : '')}${tag(encoding)}</dt>
    <dd>
      ${warnings(decoded?.error)}<pre>${isJson(text) ? indent(start) : start}</pre>
      ${start.length < text.length ? html`<small>Truncated. The download has all of it.</small>` : ''}
    </dd>`;
}

/** @param {Row} row */
const times = ({ info, eventTimeMs }) =>
  usesEventTime()
    ? html`${time(eventTimeMs)}<small title="Record timestamp">Kafka: ${time(info?.timestampMs).slice(0, -4)}</small>`
    : time(info?.timestampMs);

/** @param {Row} row @param {Set<Row>} open */
function record(row, open) {
  const [key, value] = [content(row.key, row.decodedKey, keyFormat()), content(row.value, row.decodedValue)];
  /** @param {Event} event */
  function toggle(event) {
    event.preventDefault();
    if (!open.delete(row)) open.add(row);
    redraw();
  }
  const details = () => html`
    <dl>
      ${expanded('Key', key, row.decodedKey)}${expanded('Value', value, row.decodedValue)}
      ${row.headers.map((header) => expanded(`Header ${header.key}`, content(header.value)))}
    </dl>`;
  const failed = row.decodedKey?.error || row.decodedValue?.error;
  return html`
    <details class="record" ?open=${open.has(row)}>
      <summary @click=${toggle}>
        <span>${times(row)}</span><span>${row.partition}</span><span>${row.info?.offset}</span>
        <span>${oneLine(key)}</span>
        <span>${failed ? html`<span class="badge warn">undecodable</span> ` : ''}${oneLine(value)}</span>
      </summary>
      ${open.has(row) ? details() : ''}
    </details>`;
}

/** @param {boolean} hasRegistry */
function filterForm(hasRegistry) {
  const decodeBox = html`
    <label class="check">
      <input type="checkbox" .checked=${!param('raw')} @change=${() => navigate({ raw: param('raw') ? '' : 1 })}>Decode
    </label>`;
  return html`
    <form class="fields filters" @submit=${onSubmit(({ key, text, header }) => navigate({ key, contains: text, header }))}>
      <label>Key<input name="key" .value=${param('key')}></label>
      ${select('Key type', keyFormat(), KEY_FORMATS, (format) => navigate({ keyFormat: format }))}
      <label>Value contains<input name="text" .value=${param('contains')}></label>
      <label>Header<input name="header" placeholder="name=value" .value=${param('header')}></label>
      <button>Filter</button>${hasRegistry ? decodeBox : ''}
    </form>`;
}

/** @param {Export} request */
function pages(request) {
  const view = state(['records', request], () => ({
    merge: new RecordMerge(request),
    first: 0,
    open: /** @type {Set<Row>} */ (new Set()),
  }));
  const end = view.first + PAGE_RECORDS;
  // One more record shows whether there is a next page.
  const page = query(['records', request, end], (signal) => view.merge.fill(end + 1, signal));
  /** @param {number} first */
  const show = (first) => () => {
    view.first = first;
    redraw();
  };
  /** @param {Row[]} rows */
  const list = (rows) => html`
    <div class="record titles"><span>${usesEventTime() ? 'Event time' : 'Timestamp'}</span><span>Partition</span><span>Offset</span><span>Key</span><span>Value</span></div>
    ${rows.slice(view.first, end).map((row) => record(row, view.open))}
    <footer>
      <p>Records ${count(view.first + 1)}–${count(Math.min(end, rows.length))}</p>
      <button ?disabled=${!view.first} @click=${show(view.first - PAGE_RECORDS)}>Previous</button>
      <button ?disabled=${rows.length <= end} @click=${show(end)}>Next</button>
    </footer>`;
  const { undecodable } = view.merge;
  return [
    warnings(undecodable > 0 && `Matches may be missing: ${plural(undecodable, 'record')} could not be decoded.`),
    loaded(page, (rows) =>
      rows.length ? list(rows) : empty('No records match', 'Check the key type, or change the filters.'),
    ),
  ];
}

/** @param {Export} window @param {import('whence').PartitionError} [error] of the first failed partition */
export function preview(window, error) {
  if (!window.ranges?.length) return error ? resultFailure(error) : empty('No records found', 'Select a wider window.');
  return loaded(sourceCatalog(), (listing) => {
    const form = filterForm(Boolean(listing.sources[0]?.hasSchemaRegistry));
    try {
      return [form, pages(filtered(window))];
    } catch (invalid) {
      return [form, errorNotice(invalid)];
    }
  });
}
