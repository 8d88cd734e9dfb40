// Shows a record as one line that expands.
import { time } from './format.js';
import { html } from './lit-html/lit-html.js';
import { decoding, headerFormat, keyFormat } from './record-filters.js';
import { headerNumber, indent, isJson, jsonLine, represent, unescapeLetters } from './record-text.js';
import { link, param } from './route.js';
import { redraw } from './store.js';
import { sourceCatalog } from './topics.js';
import { copyButton, icon, warnings } from './widgets.js';

/** @import { Decoded, Row } from './record-text.js' */

const LINE_CHARACTERS = 300;
const EXPANDED_CHARACTERS = 20_000;

const usesEventTime = () => Boolean(sourceCatalog().value?.sources[0]?.eventTime);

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
function oneLine({ encoding, text }) {
  const start = text.slice(0, LINE_CHARACTERS);
  return html`${tag(encoding)}<code>${start.includes('\\u') && isJson(text) ? unescapeLetters(start) : start}</code>`;
}

/** @param {string} title @param {ReturnType<typeof content>} data @param {Decoded} [decoded] */
function expanded(title, { encoding, text }, decoded) {
  const schema = decoded?.schemaId || decoded?.schemaGuid;
  const start = text.slice(0, EXPANDED_CHARACTERS);
  return html`
    <dt>${title} ${tag(schema ? `schema ${schema}` : '')}${tag(encoding)}</dt>
    <dd>
      ${warnings(decoded?.error)}<pre>${isJson(text) ? unescapeLetters(indent(start)) : start}</pre>
      ${start.length < text.length ? html`<small>Truncated. A copy has all of it.</small>` : ''}
    </dd>`;
}

/** @param {Row} row */
const times = ({ info, eventTimeMs }) =>
  usesEventTime()
    ? html`${time(eventTimeMs)}<small title="Record timestamp">Kafka: ${time(info?.timestampMs).slice(0, -4)}</small>`
    : time(info?.timestampMs);

/** @param {{topic?: string, partition?: number, offset?: string, group?: string, source?: string}} address */
export const recordLink = (address) =>
  link({ view: 'record', source: param('source'), ...address, raw: param('raw'), keyFormat: param('keyFormat') });

/** @param {Row} row @param {string} id @param {string} value */
function actions(row, id, value) {
  const href = recordLink({ topic: row.topic, partition: row.partition, offset: row.info?.offset });
  return html`
    <footer>
      ${copyButton('Copy value', () => value, { id })}
      ${copyButton('Copy record', () => jsonLine(row, decoding().decode, keyFormat()), { id })}
      ${copyButton('Copy link', () => new URL(href, location.href).href, { id })}
      <a class="button" ?hidden=${href === location.hash} href=${href}>${icon('link')}Open</a>
    </footer>`;
}

/** @param {Row} row @param {Set<string>} open */
function record(row, open) {
  const id = `${row.partition}:${row.info?.offset}`;
  const [key, value] = [content(row.key, row.decodedKey, keyFormat()), content(row.value, row.decodedValue)];
  /** @param {Event} event */
  function toggle(event) {
    event.preventDefault();
    if (!open.delete(id)) open.add(id);
    redraw();
  }
  const details = () => html`
    ${actions(row, id, value.text)}
    <dl>
      ${expanded('Key', key, row.decodedKey)}${expanded('Value', value, row.decodedValue)}
      ${row.headers.map((header) => expanded(`Header ${header.key}`, headerContent(header)))}
    </dl>`;
  const failed = row.decodedKey?.error || row.decodedValue?.error;
  return html`
    <details class="record" ?open=${open.has(id)}>
      <summary @click=${toggle}>
        <span>${times(row)}</span><span>${row.partition}</span><span>${row.info?.offset}</span>
        <span>${oneLine(key)}</span>
        <span>${failed ? html`<span class="badge warn">undecodable</span> ` : ''}${oneLine(value)}</span>
      </summary>
      ${open.has(id) ? details() : ''}
    </details>`;
}

/** @param {Row[]} rows @param {Set<string>} open the expanded records, each as "partition:offset" */
export const recordList = (rows, open) => html`
  <div class="record titles">
    <span>${usesEventTime() ? 'Event time' : 'Timestamp'}</span><span>Partition</span><span>Offset</span>
    <span>Key</span><span>Value</span>
  </div>
  ${rows.map((row) => record(row, open))}`;
