// @ts-check
// Requests to the gateway. The session is a cookie that scripts can't read; the header below is the proof that a
// request was made by this page, which the gateway demands with the cookie.

import { ROOT } from './address.js';

export const UI_HEADERS = { 'Quorate-UI': '1' };

/**
 * The condition that something is as it was read. Only older gateways send no ETag, and the condition then fails.
 * @param {string | null} etag
 */
export const ifMatch = (etag) => ({ 'If-Match': etag ?? '""' });

/**
 * The same condition for what has no ETag during an upgrade, and must remain changeable.
 * @param {string | null | undefined} etag
 * @returns {Record<string, string>}
 */
export const ifMatchKnown = (etag) => (etag ? ifMatch(etag) : {});

/** A refusal or failure, with what a person needs to report it. */
export class ApiError extends Error {
  /**
   * @param {number} status 0 when there was no answer
   * @param {string} code
   * @param {string} detail
   * @param {string} requestId
   */
  constructor(status, code, detail, requestId) {
    super(detail);
    this.status = status;
    this.code = code;
    this.requestId = requestId;
  }
}

/** Anything else is a bug and must surface as one. @param {unknown} failure @returns {ApiError} */
export function asApiError(failure) {
  if (failure instanceof ApiError) return failure;
  throw failure;
}

/**
 * Whether the same request may succeed in a moment: a gateway restarts, or a group elects its leader.
 * @param {ApiError} problem
 */
export const isPassing = ({ status }) => status === 0 || status === 429 || status >= 500;

/** @type {(sentAt: number) => Promise<boolean>} */
let reauthenticate = async () => false;

/**
 * Sets what to do when the session has expired: ask for the password over the page.
 * @param {(sentAt: number) => Promise<boolean>} handler whether the request that was sent at this `performance.now()`
 *   is worth repeating
 */
export function onExpired(handler) {
  reauthenticate = handler;
}

let unconfirmed = 'none';

/** Says, once, which servers have not confirmed the last change of rights. It is empty if all have. */
export function takeRevocationWarning() {
  const servers = unconfirmed;
  unconfirmed = 'none';
  if (servers === 'none') return '';
  const cause =
    servers === 'unknown' ? 'It is unknown whether all servers have this change' : `Not confirmed by ${servers}`;
  return ` ${cause}, so earlier rights can still work for about a minute.`;
}

/**
 * One request; JSON in, JSON out. An expired session is renewed in place and the request sent again: a 401 says that
 * nothing was done.
 * @template {string} Method
 * @template {string} Address
 * @param {Method} method
 * @param {Address} path
 * @param {object} [body]
 * @param {Record<string, string>} [headers] such as conditions
 * @returns {Promise<Reply<Method, Address>>}
 */
export async function request(method, path, body, headers) {
  const once = () => send(method, path, body, { ...UI_HEADERS, ...headers });
  const sentAt = performance.now();
  let response = await once();
  const signsIn = path.startsWith('/ui/session') || path.startsWith('/v1/auth/');
  if (response.status === 401 && !signsIn && (await reauthenticate(sentAt))) {
    response = await once();
  }
  if (!response.ok) throw await errorOf(response);
  unconfirmed = response.headers.get('Quorate-Unconfirmed-Servers') ?? unconfirmed;
  return response
    .text()
    .then((text) => (text ? JSON.parse(text) : null))
    .catch(cutOff);
}

/**
 * One request whose body and response are bytes, or a stream. Also 404 and 412 are answers. `timeoutMs` replaces
 * the signal, and does not count the time in which the user signs in again.
 * @typedef {(method: string, path: string, more?: {headers?: Record<string, string>, body?: BodyInit, signal?:
 *   AbortSignal, timeoutMs?: number}) => Promise<Response>} Exchange
 */

/** By this page's session, which is renewed in place when it has expired. @type {Exchange} */
export async function exchange(method, path, more = {}) {
  const once = () => answer(method, path, { ...more, headers: { ...UI_HEADERS, ...more.headers } });
  const sentAt = performance.now();
  let response = await once();
  if (response.status === 401 && (await reauthenticate(sentAt))) response = await once();
  return accepted(response);
}

/**
 * By access tokens instead.
 * @param {() => Promise<string>} issue gives one, also when the last one has expired
 * @returns {Exchange}
 */
export function exchangeBy(issue) {
  let token = '';
  return async (method, path, more = {}) => {
    const once = async () => {
      token ||= await issue();
      return answer(method, path, {
        ...more,
        credentials: 'omit',
        headers: { Authorization: `Bearer ${token}`, ...more.headers },
      });
    };
    let response = await once();
    if (response.status === 401) {
      token = '';
      response = await once();
    }
    return accepted(response);
  };
}

/** Reads a whole file. @param {string} path @returns {Promise<Blob>} */
export async function requestFile(path) {
  const response = await exchange('GET', path);
  if (!response.ok) throw await errorOf(response);
  return response.blob().catch(cutOff);
}

/** The JSON of an answer that must be there. @param {Response} response @returns {Promise<unknown>} */
export async function jsonOf(response) {
  if (!response.ok) throw await errorOf(response);
  return response.json().catch(cutOff);
}

/** @param {string} method @param {string} path @param {RequestInit & {timeoutMs?: number}} init */
function answer(method, path, { timeoutMs, ...init }) {
  const signal = timeoutMs ? AbortSignal.timeout(timeoutMs) : init.signal;
  return fetch(ROOT + path, { method, cache: 'no-store', ...init, signal }).catch((failure) => {
    if (init.signal?.aborted) throw failure;
    throw new ApiError(0, 'no_answer', 'The gateway does not respond. Is it running, and is your network up?', '');
  });
}

/** @param {Response} response */
async function accepted(response) {
  if (!response.ok && ![304, 404, 412].includes(response.status)) throw await errorOf(response);
  return response;
}

/** The connection broke within the answer. @returns {never} */
function cutOff() {
  throw new ApiError(0, 'no_answer', 'The connection to the gateway broke. Try again.', '');
}

/**
 * @param {string} method
 * @param {string} path
 * @param {object | undefined} body
 * @param {Record<string, string>} headers
 */
function send(method, path, body, headers) {
  if (body) headers['Content-Type'] = 'application/json';
  const credentials = headers.Authorization ? 'omit' : 'same-origin';
  return answer(method, path, { headers, body: body && JSON.stringify(body), credentials });
}

/** @param {Response} response */
export async function errorOf(response) {
  const requestId = response.headers.get('Quorate-Request-Id') ?? '';
  const type = response.headers.get('Content-Type') ?? '';
  if (!type.includes('json')) {
    return new ApiError(response.status, `http_${response.status}`, response.statusText || 'Failed', requestId);
  }
  /** @type {Api['Problem']} */
  const problem = await response.json().catch(cutOff);
  return new ApiError(response.status, problem.code, problem.detail, problem.request_id ?? requestId);
}
