// What the server allows the caller to do. The server checks every call again.
import { get } from './api.js';
import { html } from './lit-html/lit-html.js';
import { param } from './route.js';
import { query } from './store.js';
import { sourceCatalog } from './topics.js';

/** @typedef {{principal: string, readOnly: boolean, denials: Record<string, string | undefined>}} Rights */
/** @typedef {{topic?: string, group?: string}} Resources */

/** A link may omit the source if the server has only one, but grants are matched by name. */
const sourceName = () => param('source') || (sourceCatalog().value?.sources[0]?.name ?? '');

/** @param {Resources} [resources] in the source of the current view */
export function rights(resources = {}) {
  const names = Object.fromEntries(Object.entries(resources).filter(([, name]) => name));
  const request = Object.keys(names).length ? { source: sourceName(), ...names } : {};
  return query(['rights', request], (signal) => /** @type {Promise<Rights>} */ (get('rights', request, signal)));
}

/** Returns why the policy denies a permission, if it does. @param {string} permission @param {Resources} resources */
export const denial = (permission, resources) => rights(resources).value?.denials[permission];

/** Like `denial`, for a change. @param {string} permission @param {Resources} resources */
export const changeDenial = (permission, resources) =>
  rights(resources).value?.readOnly ? 'This server is read-only.' : denial(permission, resources);

/** Shows why a control is disabled. Touch screens have no tooltips. @param {string | false | undefined} reason */
export const reasonText = (reason) => (reason ? html`<p class="reason">${reason}</p>` : '');
