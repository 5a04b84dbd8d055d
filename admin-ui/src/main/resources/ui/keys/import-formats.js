// @ts-check
// The formats of a file to import: records as lines or as an array, a map of keys to values, and Consul's export.

import { ApiError } from '../api/api.js';

/** @typedef {{where: string, row: any, hasFlags?: boolean}} Row an unchecked record, with its place in the file */

const FORMATS =
  'The import reads JSON: records such as {"key":"a","value":"text"}, one on each line or as an array; one object that maps keys to values; or the output of consul kv export. For YAML, .env and properties, use quorate kv push.';

/** @param {string} why */
export const invalid = (why) => new ApiError(400, 'invalid_argument', why, '');

/** UTF-8, or UTF-16 with a byte order mark, as PowerShell writes it. @param {File} file */
async function textOf(file) {
  const content = new Uint8Array(
    await file.arrayBuffer().catch((error) => {
      throw invalid(`The file can't be read: ${error.message}`);
    }),
  );
  const encoding = { '255,254': 'utf-16le', '254,255': 'utf-16be' }[content.subarray(0, 2).join()] ?? 'utf-8';
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(content);
  } catch {
    throw invalid(
      `The file is not valid ${encoding.toUpperCase()}. For a compressed file or a snapshot of etcd, use quorate kv import.`,
    );
  }
}

/** @param {string} text @returns {{json?: any, error?: string}} */
function parse(text) {
  try {
    return { json: JSON.parse(text) };
  } catch (error) {
    return { error: /** @type {Error} */ (error).message };
  }
}

/**
 * Consul's HTTP API capitalizes the names that its export has in lower case.
 * @param {any} row
 * @returns {Record<string, any>}
 */
const lowerCased = (row) =>
  Object.fromEntries(Object.entries(row ?? {}).map(([name, value]) => [name.toLowerCase(), value]));

/** @param {File} file @returns {Promise<Row[]>} */
export async function rowsOf(file) {
  const text = await textOf(file);
  if (!/^\s*([[{]|$)/.test(text)) throw invalid(`The file is in another format. ${FORMATS}`);
  const { json, error } = parse(text);
  if (error) return lineRows(text, error);
  if (Array.isArray(json)) {
    return 'flags' in lowerCased(json[0])
      ? consulRows(json)
      : json.map((row, index) => ({ where: `Record ${index + 1}`, row }));
  }
  return Object.keys(lowerCased(json)).some((name) => name === 'key' || name === 'value')
    ? [{ where: 'Line 1', row: json }]
    : mapRows(json);
}

/** @param {string} text @param {string} wholeError why the text is not one JSON value @returns {Row[]} */
function lineRows(text, wholeError) {
  const lines = text
    .split('\n')
    .map((line, index) => ({ line, where: `Line ${index + 1}` }))
    .filter(({ line }) => line.trim());
  return lines.map(({ line, where }, index) => {
    const { json, error } = parse(line);
    if (error && index === 0) throw invalid(`The file is not valid JSON: ${wholeError}. ${FORMATS}`);
    if (error) throw invalid(`${where} is not valid JSON: ${error.replace('(line 1 column', '(column')}`);
    return { where, row: json };
  });
}

/** @param {Record<string, any>} map @returns {Row[]} */
function mapRows(map) {
  if (map.header?.revision !== undefined || Array.isArray(map.kvs)) {
    throw invalid('The file is an export of etcd. Import it with quorate kv import.');
  }
  return Object.entries(map).map(([key, value]) => {
    const where = `The entry ${JSON.stringify(key)}`;
    // Parsing has lost the spelling of numbers, and the digits of large ones.
    if (typeof value !== 'string' && typeof value?.base64 !== 'string') {
      throw invalid(
        `${where} has a value that is not a string. To store such values as JSON, use quorate kv import --map --json-values.`,
      );
    }
    return { where, row: { key, value } };
  });
}

/** @param {any[]} exported @returns {Row[]} */
function consulRows(exported) {
  const records = exported.map(lowerCased);
  if (new Set(records.map(({ partition = '', namespace = '' }) => `${partition}/${namespace}`)).size > 1) {
    throw invalid('The file has keys of several Consul namespaces or partitions. Export each one separately.');
  }
  return records.map(({ key, value, flags }, index) => {
    const where = `Record ${index + 1}`;
    const base64 = value === null ? '' : typeof value === 'string' ? value.replace(/[\r\n]/g, '') : null;
    if (flags === undefined || base64 === null || !isBytes({ base64 })) {
      throw invalid(`${where} must have flags and a value in base64, as in the output of consul kv export.`);
    }
    return { where, row: { key, value: { base64 } }, hasFlags: Number(flags) !== 0 };
  });
}

/** Whether it is a key or a value as the API takes it. @param {any} text */
export function isBytes(text) {
  if (typeof text === 'string') return !/\p{Surrogate}/u.test(text);
  return typeof text?.base64 === 'string' && text.base64.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text.base64);
}
