// Reads the ranges of an export as one sequence.
import { stream } from './api.js';
import { RecordCounts } from './record-counts.js';

/** @typedef {import('whence').Request<'ExportService/ExportRecords'>} Export */
/** @typedef {import('./record-text.js').Row} Row */

/** About how many records are buffered, across all partitions. */
const BUFFERED_RECORDS = 200;

/** Takes the earliest next record of any partition, so each partition stays in offset order. */
export class RecordMerge {
  /** The records merged so far. @type {Row[]} */
  rows = [];
  counts;
  #request;
  #cursors;
  #share;

  /** @param {Export} request */
  constructor(request) {
    const ranges = request.ranges ?? [];
    this.#request = request;
    this.counts = new RecordCounts(request);
    this.#share = Math.max(2, Math.min(30, Math.floor(BUFFERED_RECORDS / ranges.length)));
    this.#cursors = ranges.map((range) => ({
      range,
      next: BigInt(range.startOffset ?? 0),
      end: BigInt(range.endOffset ?? 0),
      lastLeaderEpoch: /** @type {number | undefined} */ (undefined),
      step: BigInt(this.#share),
      buffer: /** @type {Row[]} */ ([]),
    }));
  }

  /** Merges until there are this many rows or no more. @param {number} count @param {AbortSignal} signal */
  async fill(count, signal) {
    while (this.rows.length < count) {
      while (this.#cursors.some(({ buffer, next, end }) => !buffer.length && next < end)) await this.#read(signal);
      const heads = this.#cursors.map(({ buffer }) => buffer).filter((buffer) => buffer.length);
      if (!heads.length) break;
      /** @param {Row[]} buffer */
      const time = (buffer) => BigInt(buffer[0].eventTimeMs ?? buffer[0].info?.timestampMs ?? 0);
      this.rows.push(...heads.reduce((a, b) => (time(b) < time(a) ? b : a)).splice(0, 1));
    }
    return this.rows;
  }

  /** Tops up the buffers with one call. @param {AbortSignal} signal */
  async #read(signal) {
    const low = this.#cursors.filter(({ buffer, next, end }) => buffer.length < this.#share && next < end);
    const ranges = low.map(({ range, next, end, step, lastLeaderEpoch }) => ({
      ...range,
      lastLeaderEpoch,
      startOffset: String(next),
      endOffset: String(step < end - next ? next + step : end),
    }));
    const request = { ...this.#request, ranges, limit: String(low.length * this.#share) };
    for await (const response of stream('ExportService/ExportRecords', request, signal)) {
      this.counts.add(response);
      for (const { rangeIndex, records, nextOffset, lastLeaderEpoch } of response.chunks) {
        const cursor = low[rangeIndex];
        cursor.buffer.push(...records.map((record) => ({ ...cursor.range, ...record })));
        cursor.next = BigInt(nextOffset);
        cursor.lastLeaderEpoch = lastLeaderEpoch;
      }
    }
    // A selective filter needs longer steps.
    low.forEach((cursor, i) => {
      if (cursor.buffer.length < this.#share && cursor.next === BigInt(ranges[i].endOffset)) cursor.step *= 8n;
    });
  }
}
