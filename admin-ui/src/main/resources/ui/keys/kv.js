// @ts-check
// The data API as the key browser uses it. Single keys go through batches, because browsers and proxies rewrite paths such as `..`.

import { ApiError, jsonOf } from '../api/api.js';

/**
 * @typedef {import('../api/api.js').Exchange} Exchange
 * @typedef {import('../api/bytes.js').Text} Text
 * @typedef {{key: Text, value: Text, mod_revision: number, create_revision: number, version: number, expires_in_ms?: number, lease?: string}} Row
 * @typedef {{items: Row[], folders?: {prefix: Text}[], count?: number, scanned?: number, next_page_token?: string}} ScanPage
 * @typedef {Row & {status: number, code?: string, detail?: string}} Result
 */

const BATCH_OPERATIONS = 500;
/** A character takes up to three bytes, and a request up to 4 MiB. */
const BATCH_CHARACTERS = 1_000_000;

/** @param {Exchange} exchange @param {string} query @param {string} [token] @returns {Promise<ScanPage>} */
export async function scanPage(exchange, query, token) {
  return jsonOf(await exchange('GET', `/v1/kv?${query}${token ? `&page_token=${token}` : ''}`));
}

/** @param {Exchange} exchange @param {string} query @returns {AsyncGenerator<ScanPage, void>} */
export async function* scanPages(exchange, query) {
  let token;
  do {
    const page = await scanPage(exchange, query, token);
    yield page;
    token = page.next_page_token;
  } while (token);
}

/** The results of operations, in their order. @param {Exchange} exchange @param {object[]} operations @returns {AsyncGenerator<Result, void>} */
export async function* batched(exchange, operations) {
  const texts = operations.map((operation) => JSON.stringify(operation));
  for (let from = 0, to = 0; from < texts.length; from = to) {
    let characters = texts[to++].length;
    while (to < texts.length && to - from < BATCH_OPERATIONS && characters + texts[to].length < BATCH_CHARACTERS) characters += texts[to++].length;
    const body = `{"operations":[${texts.slice(from, to).join()}]}`;
    yield* (await jsonOf(await exchange('POST', '/v1/batch', { headers: { 'Content-Type': 'application/json' }, body }))).results;
  }
}

/** Throws the error of a result, unless it has one of the expected codes. @param {Result} result @param {string[]} expected */
export function checked(result, ...expected) {
  if (result.code && !expected.includes(result.code)) throw new ApiError(result.status, result.code, result.detail ?? '', '');
  return result;
}

/** Runs one operation. @param {Exchange} exchange @param {object} operation @param {string[]} expected error codes that are results */
export async function single(exchange, operation, ...expected) {
  return checked(/** @type {Result} */ ((await batched(exchange, [operation]).next()).value), ...expected);
}

/** A key's remaining time as the TTL of a put. @param {{expires_in_ms?: number}} row */
export function ttlOf({ expires_in_ms: ms }) {
  return ms === undefined ? undefined : `${Math.max(1, Math.ceil(ms / 1000))}s`;
}
