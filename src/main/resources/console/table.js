// A sortable table that renders one page of rows. A view has at most one, because the URL holds its state.
import { ABSENT, count } from './format.js';
import { html, nothing } from './lit-html/lit-html.js';
import { param, replace } from './route.js';

/**
 * @template T
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: T) => unknown} cell
 * @property {(row: T) => string | bigint} [key] the sort key
 * @property {'number' | 'name'} [style]
 */

const PAGE_SIZE = 25;

/**
 * @template T
 * @param {string} title @param {(row: T) => import('./format.js').Integer} value
 * @param {(value: import('./format.js').Integer) => unknown} format
 * @returns {Column<T>}
 */
export const numeric = (title, value, format = (integer) => integer ?? ABSENT) => ({
  title,
  style: 'number',
  cell: (row) => format(value(row)),
  key: (row) => BigInt(value(row) ?? -1),
});

/**
 * @template T
 * @param {string} title @param {(row: T) => string} name @param {(row: T) => string} href
 * @returns {Column<T>}
 */
export const linked = (title, name, href) => ({
  title,
  style: 'name',
  cell: (row) => html`<a href=${href(row)}>${name(row) || '(empty name)'}</a>`,
  key: name,
});

/** @template T @param {T[]} rows @param {Column<NoInfer<T>>[]} columns */
export function table(rows, columns, defaultSort = '') {
  const sort = param('sort') || defaultSort;
  const key = columns.find(({ title }) => title === sort.replace(/^-/, ''))?.key;
  const sign = sort.startsWith('-') ? -1 : 1;
  const sorted = rows
    .map((row) => ({ row, key: key?.(row) ?? '' }))
    .sort((a, b) => sign * (Number(a.key > b.key) - Number(a.key < b.key)));
  const page = Math.max(1, Math.min(Math.ceil(rows.length / PAGE_SIZE), Number.parseInt(param('page'), 10) || 1));
  const body = sorted
    .slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE)
    .map(({ row }) => html`<tr>${columns.map(({ style, cell }) => html`<td class=${style}>${cell(row)}</td>`)}</tr>`);
  return html`
    <div class="scroll">
      <table><thead><tr>${columns.map((column) => header(column, sort))}</tr></thead><tbody>${body}</tbody></table>
    </div>
    ${rows.length > PAGE_SIZE ? pager(page, rows.length) : ''}`;
}

/** @template T @param {Column<T>} column @param {string} sort */
function header({ title, key, style }, sort) {
  const direction = { [title]: 'ascending', [`-${title}`]: 'descending' }[sort];
  const toggle = () => replace({ sort: sort === title ? `-${title}` : title, page: '' });
  return html`
    <th class=${style} aria-sort=${direction ?? nothing}>
      ${key ? html`<button class="sort" @click=${toggle}>${title}</button>` : title}
    </th>`;
}

/** @param {number} page @param {number} total */
const pager = (page, total) => html`
  <footer>
    <p>${count((page - 1) * PAGE_SIZE + 1)}–${count(Math.min(total, page * PAGE_SIZE))} of ${count(total)}</p>
    <button ?disabled=${page === 1} @click=${() => replace({ page: page - 1 })}>Previous</button>
    <button ?disabled=${page * PAGE_SIZE >= total} @click=${() => replace({ page: page + 1 })}>Next</button>
  </footer>`;
