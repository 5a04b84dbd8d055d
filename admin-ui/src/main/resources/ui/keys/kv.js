// @ts-check
// The data API as the key browser uses it. Single keys go through batches, because browsers and proxies rewrite paths
// such as `..`.

import { ApiError, jsonOf } from '../api/api.js';

/**
 * @typedef {import('../api/api.js').Exchange} Exchange
 * @typedef {Api['Page']['items'][number] & Required<Pick<Api['Record'], 'value'>>} Row a record that was read with its
 *   value
 * @typedef {Omit<Api['Page'], 'items'> & {items: Row[]}} ScanPage
 * @typedef {Extract<Api['BatchResult'], {code: unknown}>} Failure
 * @typedef {Omit<Extract<Api['BatchResult'], {key: unknown}>, 'status'> & Pick<Row, 'value'> & {code?: undefined} | Failure} Result of a
 *   get; of a write, only `code` and a put's `mod_revision` are used
 */

const BATCH_OPERATIONS = 500;
/** A character takes up to three bytes, and a request up to 4 MiB. */
const BATCH_CHARACTERS = 1_000_000;
const READ_MS = 15_000;

/** For the reads of what the page shows, which must fail when the gateway hangs. @param {Exchange} exchange @returns {Exchange} */
export function withDeadline(exchange) {
  return (method, path, more) => exchange(method, path, { ...more, timeoutMs: READ_MS });
}

/** @param {Exchange} exchange @param {string} query @param {string} [token] */
export async function scanPage(exchange, query, token) {
  const response = await exchange('GET', `/v1/kv?${query}${token ? `&page_token=${token}` : ''}`);
  return /** @type {ScanPage} */ (await jsonOf(response));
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

/**
 * The results of operations, in their order.
 * @param {Exchange} exchange
 * @param {object[]} operations
 * @returns {AsyncGenerator<Result, void>}
 */
export async function* batched(exchange, operations) {
  const texts = operations.map((operation) => JSON.stringify(operation));
  for (let from = 0, to = 0; from < texts.length; from = to) {
    let characters = texts[to++].length;
    while (to < texts.length && to - from < BATCH_OPERATIONS && characters + texts[to].length < BATCH_CHARACTERS)
      characters += texts[to++].length;
    const body = `{"operations":[${texts.slice(from, to).join()}]}`;
    const response = await exchange('POST', '/v1/batch', { headers: { 'Content-Type': 'application/json' }, body });
    const { results } = /** @type {Reply<'POST', '/v1/batch'>} */ (await jsonOf(response));
    yield* /** @type {Result[]} */ (results);
  }
}

/**
 * Throws the error of a result, unless it has one of the expected codes.
 * @param {Result} result
 * @param {string[]} expected
 */
export function checked(result, ...expected) {
  if (result.code && !expected.includes(result.code)) throw new ApiError(result.status, result.code, result.detail, '');
  return result;
}

/**
 * Runs one operation.
 * @param {Exchange} exchange
 * @param {object} operation
 * @param {string[]} expected error codes that are results
 */
export async function single(exchange, operation, ...expected) {
  return checked(/** @type {Result} */ ((await batched(exchange, [operation]).next()).value), ...expected);
}

/** A key's remaining time as the TTL of a put. @param {Pick<Row, 'expires_in_ms'>} row */
export function ttlOf({ expires_in_ms: ms }) {
  return ms === undefined ? undefined : `${Math.max(1, Math.ceil(ms / 1000))}s`;
}

/** The TTL of a put that leaves a key's expiry as it is. @param {{expiresAt?: number} | null | undefined} stored */
export function remainingTtl(stored) {
  return stored?.expiresAt === undefined ? undefined : ttlOf({ expires_in_ms: stored.expiresAt - Date.now() });
}
