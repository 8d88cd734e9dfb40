// Previews and downloads the records of a window.
import { stream } from './api.js';
import { plural, time } from './format.js';
import { html } from './lit-html/lit-html.js';
import { navigate, param } from './route.js';
import { query } from './store.js';
import { numeric, table } from './table.js';
import { empty, loaded, resultFailure, save, select } from './widgets.js';

/** @typedef {import('whence').Request<'ExportService/ExportRecords'>} Export */
/** @typedef {import('whence').ReadRecord & {topic?: string, partition?: number}} Row */

const PREVIEW_RECORDS = 50;
const PREVIEW_CHARACTERS = 10_000;
const MAX_DOWNLOAD_MIB = 256;
const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** @param {Export} request @param {AbortSignal} signal @returns {AsyncGenerator<Row[]>} */
async function* batches(request, signal) {
  for await (const { chunks } of stream('ExportService/ExportRecords', request, signal)) {
    yield chunks.flatMap(({ rangeIndex, records }) =>
      records.map((record) => ({ ...request.ranges?.[rangeIndex], ...record })),
    );
  }
}

/** @param {string | undefined} base64 */
function decode(base64) {
  if (base64 === undefined) return null;
  const binary = atob(base64);
  try {
    return utf8.decode(new Uint8Array(binary.length).map((_, i) => binary.charCodeAt(i)));
  } catch {
    return { base64 };
  }
}

/** The format of `whence export`. The offset is written as text to keep all 64 bits. @param {Row} row */
function jsonLine({ topic, partition, info, key, value, headers }) {
  const position = `"topic":${JSON.stringify(topic)},"partition":${partition},"offset":${info?.offset}`;
  const timestamp = Number(info?.timestampMs);
  const content = JSON.stringify({
    timestamp,
    time: new Date(timestamp),
    key: decode(key),
    value: decode(value),
    headers: headers.map((header) => ({ key: header.key, value: decode(header.value) })),
  });
  return `{${position},${content.slice(1)}\n`;
}

/** Saves the whole window or nothing. @param {Export} request @param {AbortSignal} signal */
export async function download(request, signal) {
  const parts = [];
  let bytes = 0;
  for await (const rows of batches(request, signal)) {
    const part = new Blob([rows.map(jsonLine).join('')]);
    parts.push(part);
    bytes += part.size;
    if (bytes > MAX_DOWNLOAD_MIB * 2 ** 20) {
      throw new Error(`This window exceeds ${MAX_DOWNLOAD_MIB} MiB. Select a shorter one, or use "whence export".`);
    }
  }
  save(`${request.ranges?.[0].topic}-${request.fromMs}-${request.toMs}.jsonl`, parts);
}

/** @param {string | undefined} base64 */
function content(base64) {
  const value = decode(base64);
  if (value === null) return html`<span class="badge">null</span>`;
  const text = typeof value === 'string' ? value : value.base64;
  const encoding = typeof value === 'string' ? '' : html`<span class="badge">base64</span> `;
  if (text.length <= 120) return html`${encoding}<code>${text}</code>`;
  return html`
    <details>
      <summary>${encoding}<code>${text.slice(0, 50)}…</code></summary>
      <code>${text.slice(0, PREVIEW_CHARACTERS)}</code>
      <small ?hidden=${text.length <= PREVIEW_CHARACTERS}>Truncated. The download has the full value.</small>
    </details>`;
}

/** @param {Row[]} rows */
const recordTable = (rows) =>
  table(rows, [
    numeric('Offset', (row) => row.info?.offset),
    numeric('Timestamp', (row) => row.info?.timestampMs, time),
    { title: 'Key', style: 'data', cell: (row) => content(row.key) },
    { title: 'Value', style: 'data', cell: (row) => content(row.value) },
    {
      title: 'Headers',
      style: 'data',
      cell: (row) => row.headers.map(({ key, value }) => html`<div>${key}: ${content(value)}</div>`),
    },
  ]);

/** @param {Export} window @param {import('whence').PartitionError} [error] of the first failed partition */
export function preview({ ranges = [], ...filters }, error) {
  if (!ranges.length) return error ? resultFailure(error) : empty('No records found', 'Select a wider window.');
  const partitions = ranges.map((range) => String(range.partition));
  const index = Math.max(0, partitions.indexOf(param('partition')));
  const request = { ...filters, ranges: [ranges[index]], limit: String(PREVIEW_RECORDS) };
  const records = query(['preview', request], async (signal) => {
    const rows = [];
    for await (const batch of batches(request, signal)) rows.push(...batch);
    return rows;
  });
  const picker = select(
    'Partition',
    partitions[index],
    partitions.map((id) => [id, `Partition ${id}`]),
    (partition) => navigate({ partition, page: '' }),
  );
  return html`
    <header>${picker}<p>${records.value && `First ${plural(records.value.length, 'record')} in the window`}</p></header>
    ${loaded(records, recordTable)}`;
}
