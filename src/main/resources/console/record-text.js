// Converts keys, values and headers between bytes and text.

/** @typedef {import('whence').ReadRecord & {topic?: string, partition?: number}} Row */
/** @typedef {Row['decodedValue']} Decoded */

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const JSON_TOKEN = /"(?:[^"\\]|\\.)*"?|\{\s*}|\[\s*]|[{}[\],:]|[^\s"{}[\],:]+/g;
const MAX_INDENT = 40;
/** The headers in which Spring stores big-endian integers, as in NumericHeaders.java. */
const NUMERIC_HEADER =
  /^((kafka_dlt-|kafka_|x-)original-(partition|offset|timestamp)|kafka_(deliveryAttempt|replyPartition)|retry_topic-(attempts|backoff-timestamp|original-timestamp))$/;

export const KEY_FORMATS = ['text', 'long', 'int', 'uuid', 'hex', 'base64'];

/** @param {string} base64 */
const toBytes = (base64) => Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));

/** @param {Iterable<number>} bytes */
const toBase64 = (bytes) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));

/** @param {string} text */
export const encodeText = (text) => toBase64(new TextEncoder().encode(text));

/** @param {Uint8Array} bytes */
const toHex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');

/** @param {Uint8Array} bytes */
const toInteger = (bytes) => String(BigInt.asIntN(bytes.length * 8, BigInt(`0x${toHex(bytes)}`)));

/**
 * Returns the bytes of a typed key or header value as base64, or throws.
 * @param {string} text @param {string} format @param {'key' | 'header value'} subject
 */
export function encodeTyped(text, format, subject) {
  const token = text.trim();
  const bits = { long: 64, int: 32 }[format];
  let hex = token.replace(/^0x/i, '');
  if (format === 'text') return encodeText(text);
  if (format === 'base64' && /^([\d+/A-Za-z]{4})*([\d+/A-Za-z]{2}(==)?|[\d+/A-Za-z]{3}=?)?$/.test(token)) return token;
  if (bits) {
    const fits = /^-?\d+$/.test(token) && BigInt.asIntN(bits, BigInt(token)) === BigInt(token);
    hex = fits
      ? BigInt.asUintN(bits, BigInt(token))
          .toString(16)
          .padStart(bits / 4, '0')
      : '';
  } else if (format !== 'hex') {
    hex = format === 'uuid' && /^\w{8}(-?\w{4}){3}-?\w{12}$/.test(token) ? token.replaceAll('-', '') : '';
  }
  if (!/^([\da-f]{2})+$/i.test(hex))
    throw new Error(`The ${subject} is not a valid ${format}. Correct it or change its type.`);
  return toBase64((hex.match(/../g) ?? []).map((pair) => Number.parseInt(pair, 16)));
}

/**
 * Returns bytes as `whence export` prints them: null, text, or an object that names an encoding.
 * @param {string | undefined} base64 @param {boolean} controlsAreText @param {string} [format] of a key
 * @returns {null | string | Record<string, string>}
 */
export function represent(base64, controlsAreText, format = 'text') {
  if (base64 === undefined) return null;
  const bytes = toBytes(base64);
  if (format === 'text') {
    if (!controlsAreText && bytes.some((byte) => byte < 32 && ![9, 10, 13].includes(byte))) return { base64 };
    try {
      return utf8.decode(bytes);
    } catch {
      return { base64 };
    }
  }
  const hex = toHex(bytes);
  if (format === 'hex') return { hex };
  if (bytes.length !== { long: 8, int: 4, uuid: 16 }[format]) return { base64 };
  if (format === 'uuid') return { uuid: hex.replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-') };
  return { [format]: toInteger(bytes) };
}

/** Returns the digits of one of Spring's binary integer headers. @param {Row['headers'][number]} header */
export function headerNumber({ key, value }) {
  const bytes = toBytes(NUMERIC_HEADER.test(key) ? (value ?? '') : '');
  const isBinary = bytes.length > 0 && bytes.length <= 8 && (bytes[0] < 32 || bytes[0] === 255);
  return isBinary ? toInteger(bytes) : undefined;
}

/** Indents the start of a JSON document as text, because parsing would round 64-bit numbers. @param {string} json */
export function indent(json) {
  let depth = 0;
  const newline = () => `\n${' '.repeat(Math.min(MAX_INDENT, 2 * depth))}`;
  const parts = (json.match(JSON_TOKEN) ?? []).map((token) => {
    if (token === '{' || token === '[') depth++;
    if (token === '}' || token === ']') depth--;
    if (token === '{' || token === '[' || token === ',') return token + newline();
    if (token === '}' || token === ']') return newline() + token;
    return token === ':' ? ': ' : token;
  });
  return parts.join('');
}

/** Replaces the escapes of visible non-ASCII characters. @param {string} json */
export const unescapeLetters = (json) =>
  json.replace(/(?:\\u[\da-fA-F]{4})+|\\./g, (escaped) => {
    const text = escaped.length > 2 ? JSON.parse(`"${escaped}"`) : escaped;
    return /[\p{ASCII}\p{C}\p{Z}]/u.test(text) ? escaped : text;
  });

/** @param {string} text */
export function isJson(text) {
  try {
    return typeof JSON.parse(text) === 'object';
  } catch {
    return false;
  }
}

/**
 * Returns the fields with which a replay restores the framing of decoded data, as in FramingFields.java.
 * @param {'key' | 'value'} name @param {Row} row @param {NonNullable<Decoded>} decoded
 */
function framingFields(name, row, { schemaId, prefix }) {
  const schemaHeaders = [`__${name}_schema_id`, `apicurio.${name}.globalId`, `apicurio.${name}.contentId`];
  const inHeader = row.headers.some(({ key, value }) => value !== undefined && schemaHeaders.includes(key));
  const usualPrefix = toBase64([0, ...[24, 16, 8, 0].map((shift) => ((schemaId ?? 0) >>> shift) & 255)]);
  return {
    [`${name}Prefix`]: inHeader || (prefix && prefix !== usualPrefix) ? (prefix ?? '') : undefined,
    keyBytes: name === 'key' ? row.key : undefined,
  };
}

/** @param {'key' | 'value'} name @param {Row} row @param {unknown} bytes @param {Decoded} decoded */
function dataFields(name, row, bytes, decoded) {
  const marks = JSON.stringify({
    [`${name}SchemaId`]: decoded?.schemaId || undefined,
    [`${name}SchemaGuid`]: decoded?.schemaGuid || undefined,
    ...(decoded?.json ? framingFields(name, row, decoded) : {}),
    [`${name}Error`]: decoded?.error || undefined,
  }).slice(1, -1);
  return `"${name}":${decoded?.json || JSON.stringify(bytes)}${marks && `,${marks}`}`;
}

/**
 * The format of `whence export`. The offset and documents are written as text to keep all 64 bits.
 * @param {Row} row @param {boolean} decode @param {string} keyFormat
 */
export function jsonLine(row, decode, keyFormat) {
  const [timestamp, eventTimestamp] = [Number(row.info?.timestampMs), Number(row.eventTimeMs)];
  const eventTime = (row.eventTimeMs || row.eventTimeProblem) && {
    eventTimestamp,
    eventTime: new Date(eventTimestamp),
    eventTimeError: row.eventTimeProblem || undefined,
  };
  const headers = row.headers.map(({ key, value }) => ({ key, value: represent(value, !decode) }));
  const fields = [
    `"topic":${JSON.stringify(row.topic)},"partition":${row.partition},"offset":${row.info?.offset}`,
    JSON.stringify({ timestamp, time: new Date(timestamp), ...eventTime }).slice(1, -1),
    dataFields('key', row, represent(row.key, !decode, keyFormat), row.decodedKey),
    dataFields('value', row, represent(row.value, !decode), row.decodedValue),
    `"headers":${JSON.stringify(headers)}`,
  ];
  return `{${fields.join(',')}}\n`;
}
