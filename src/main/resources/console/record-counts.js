// Adds up what the filters of an export examined, to explain missing matches.
import { count, plural } from './format.js';

export class RecordCounts {
  #examined = 0;
  #undecodable = 0;
  #notJson = 0;
  #searchedAsBytes = 0;
  #json = 0;
  /** The pointers that no tested value has had so far. */
  #absent;
  #pointers;

  /** @param {import('./record-merge.js').Export} request */
  constructor(request) {
    this.#pointers = (request.where ?? []).map(({ pointer }) => pointer ?? '');
    this.#absent = new Set(this.#pointers);
  }

  /** @param {import('whence').Response<'ExportService/ExportRecords'>} response */
  add({ counts, undecodableOmittedCount }) {
    // Behind a load balancer, the node that serves a call can be older than the one that served this page.
    if (!counts && this.#pointers.length) throw new Error('This server is too old to filter by field. Upgrade it.');
    this.#undecodable += Number(undecodableOmittedCount);
    this.#examined += Number(counts?.examined ?? 0);
    this.#notJson += Number(counts?.notJson ?? 0);
    this.#searchedAsBytes += Number(counts?.searchedAsBytes ?? 0);
    this.#json += Number(counts?.json ?? 0);
    this.#pointers.forEach((pointer, i) => {
      if (Number(counts?.withField[i]) > 0) this.#absent.delete(pointer);
    });
  }

  /** Describes the records to which a filter could not be applied. Empty if there were none. */
  skipped() {
    return [
      this.#undecodable > 0 && `${plural(this.#undecodable, 'record')} could not be decoded`,
      this.#notJson > 0 && `${plural(this.#notJson, 'record')} had a value that is not JSON`,
      this.#searchedAsBytes > 0 &&
        `${plural(this.#searchedAsBytes, 'record')} with a schema ID could only be searched as bytes`,
    ]
      .filter(Boolean)
      .join(', and ');
  }

  /** Explains an empty result. @param {boolean} canDecode whether decoding is possible but turned off */
  noMatch(canDecode) {
    const absent = this.#json > 0 ? [...this.#absent] : [];
    const advice = absent.length
      ? `The field ${absent[0]} is in none of the ${count(this.#json)} JSON values tested.`
      : 'Check the key and header types, or change the filters.';
    return `Examined ${plural(this.#examined, 'record')}. ${canDecode ? 'To search data that has a schema, turn on Decode. ' : ''}${advice}`;
  }
}
