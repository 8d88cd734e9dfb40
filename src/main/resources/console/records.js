// Previews, filters and downloads the records of a window.
import { stream } from './api.js';
import { count, time } from './format.js';
import { html } from './lit-html/lit-html.js';
import { RecordCounts } from './record-counts.js';
import { RecordMerge } from './record-merge.js';
import {
  encodeText,
  encodeTyped,
  headerNumber,
  indent,
  isJson,
  jsonLine,
  KEY_FORMATS,
  represent,
} from './record-text.js';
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
const headerFormat = () => param('headerFormat') || 'text';
/** The field filters, which the URL holds one per line. */
const fieldFilters = () => param('where').split('\n').filter(Boolean);
const usesEventTime = () => Boolean(sourceCatalog().value?.sources[0].eventTime);

/** @param {string} text */
function parseField(text) {
  const [, pointer, value] = /^(\/[^=]*|)=(.*)$/.exec(text) ?? [];
  if (value === undefined) throw new Error(`The field filter "${text}" is not of the form /customer/id=42.`);
  return { pointer, value };
}

/** Adds the filters of the Records tab, or throws if one is invalid. @param {Export} window @returns {Export} */
function filtered(window) {
  if (!isShown()) return window;
  const decode = Boolean(sourceCatalog().value?.sources[0]?.hasSchemaRegistry) && !param('raw');
  const [name, ...value] = param('header').split('=');
  const headerValue = value.length ? encodeTyped(value.join('='), headerFormat(), 'header value') : undefined;
  return {
    ...window,
    decode,
    keepRawKeys: decode && keyFormat() !== 'text',
    key: param('key') ? encodeTyped(param('key'), keyFormat(), 'key') : undefined,
    contains: param('contains') ? encodeText(param('contains')) : undefined,
    where: fieldFilters().map(parseField),
    headers: param('header') ? [{ key: name, value: headerValue }] : [],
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
  const counts = new RecordCounts(request);
  for await (const response of stream('ExportService/ExportRecords', request, signal)) {
    counts.add(response);
    const lines = response.chunks.flatMap(({ rangeIndex, records }) =>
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
  if (counts.skipped()) throw new Error(`The file may lack matches: ${counts.skipped()}.`);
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

/** @param {Row['headers'][number]} header */
function headerContent(header) {
  const number = headerNumber(header);
  if (number === undefined)
    return content(header.value, undefined, header.key === param('header').split('=')[0] ? headerFormat() : 'text');
  const isTime = header.key.endsWith('timestamp') && !number.startsWith('-');
  return { encoding: 'integer', text: isTime ? `${number} (${time(number)})` : number };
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
      ${row.headers.map((header) => expanded(`Header ${header.key}`, headerContent(header)))}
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
  /** @param {Record<string, string>} values */
  const submit = ({ key, text, header, ...fields }) => {
    const where = Object.entries(fields).flatMap(([name, value]) => (name.startsWith('where') && value ? value : []));
    navigate({ key, contains: text, header, where: where.join('\n') });
  };
  // There is always one empty input, for another filter.
  const fieldInputs = [...fieldFilters(), ''].map(
    (text, i) => html`
      <label>${i ? 'And field' : 'Field'}<input name=${`where${i}`} placeholder="/customer/id=42" .value=${text}></label>`,
  );
  return html`
    <form class="fields filters" @submit=${onSubmit(submit)}>
      <label>Key<input name="key" .value=${param('key')}></label>
      ${select('Key type', keyFormat(), KEY_FORMATS, (format) => navigate({ keyFormat: format }))}
      <label>Value contains<input name="text" .value=${param('contains')}></label>
      ${fieldInputs}
      <label>Header<input name="header" placeholder="name=value" .value=${param('header')}></label>
      ${select('Header type', headerFormat(), KEY_FORMATS, (format) => navigate({ headerFormat: format }))}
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
  const { counts } = view.merge;
  return [
    warnings(counts.skipped() && `Matches may be missing: ${counts.skipped()}.`),
    loaded(page, (rows) =>
      rows.length ? list(rows) : empty('No records match', counts.noMatch(Boolean(param('raw')))),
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
