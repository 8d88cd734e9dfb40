// State that lives as long as the page renders it. Dropping an entry cancels its requests, so a late
// response can never appear under another topic or window.
import { call } from './api.js';

/** @import { Request, Rpc } from 'whence' */
/** @template T @typedef {{value?: T, error?: unknown}} Query */

/** @type {Map<string, {value: unknown, used: boolean, controller: AbortController}>} */
const entries = new Map();
let draw = () => {};

/** @param {() => void} renderPage */
export function start(renderPage) {
  draw = renderPage;
  redraw();
}

export function redraw() {
  for (const entry of entries.values()) entry.used = false;
  draw();
  for (const [key, entry] of entries) {
    if (entry.used) continue;
    entry.controller.abort();
    entries.delete(key);
  }
}

export function refresh() {
  for (const entry of entries.values()) entry.controller.abort();
  entries.clear();
  redraw();
}

/** @template T @param {unknown[]} key @param {(signal: AbortSignal) => T} create */
export function state(key, create) {
  const id = JSON.stringify(key);
  let entry = entries.get(id);
  if (!entry) {
    const controller = new AbortController();
    entry = { value: create(controller.signal), used: true, controller };
    entries.set(id, entry);
  }
  entry.used = true;
  return /** @type {T} */ (entry.value);
}

/** @template T @param {unknown[]} key @param {(signal: AbortSignal) => Promise<T>} load */
export function query(key, load) {
  return state(key, (signal) => {
    /** @type {Query<T>} */
    const result = {};
    load(signal)
      .then(
        (value) => Object.assign(result, { value }),
        (error) => Object.assign(result, { error }),
      )
      .then(() => signal.aborted || redraw());
    return result;
  });
}

/** @template {Rpc} R @param {R} name @param {Request<R>} request */
export const rpc = (name, request) => query([name, request], (signal) => call(name, request, signal));

/** Work that the user starts. It runs once at a time and keeps its last error. */
export class Action {
  busy = false;
  /** @type {unknown} */
  error;

  /** @param {AbortSignal} signal */
  constructor(signal) {
    this.signal = signal;
  }

  /** @param {() => Promise<void>} work */
  async run(work) {
    if (this.busy) return;
    this.busy = true;
    this.error = undefined;
    redraw();
    try {
      await work();
    } catch (error) {
      this.error = error;
    }
    this.busy = false;
    redraw();
  }
}

/** @param {unknown[]} key */
export const action = (...key) => state(key, (signal) => new Action(signal));
