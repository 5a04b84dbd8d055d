// @ts-check
// The keys that the signed-in user may read or write. The gateway enforces them; the UI only avoids offering what would
// fail.

import { request } from './api.js';
import { bytesOf, compareBytes, differs, endOf, label } from './bytes.js';

/**
 * @typedef {Api['KeyGrant']} Grant
 * @typedef {Grant['verbs'][number]} Verb
 * @typedef {{start: Uint8Array, end: Uint8Array | null}} Range
 */

/** @param {import('./session.js').Session} session @returns {Promise<Grant[]>} */
export async function ownGrants(session) {
  if (session.isStaff()) return [{ verbs: ['read'], prefix: '' }];
  if (session.has(['owner', 'writer'])) return [{ verbs: ['read', 'write'], prefix: '' }];
  return (
    (await request('GET', '/v1/auth/whoami')).grants ??
    (session.has(['reader']) ? [{ verbs: ['read'], prefix: '' }] : [])
  );
}

/** @param {Uint8Array} prefix @returns {Range} */
export function rangeOf(prefix) {
  return { start: prefix, end: endOf(prefix) };
}

/**
 * The granted parts of a range, in order.
 * @param {Grant[]} grants disjoint for each verb
 * @param {Verb} verb
 * @param {Range} range
 * @returns {Range[]}
 */
export function grantedParts(grants, verb, range) {
  return grants
    .filter((grant) => grant.verbs.includes(verb))
    .map(({ prefix, start = '', end }) =>
      prefix === undefined ? { start: bytesOf(start), end: end ? bytesOf(end) : null } : rangeOf(bytesOf(prefix)),
    )
    .map(({ start, end }) => ({
      start: compareBytes(start, range.start) > 0 ? start : range.start,
      end: end && (!range.end || compareBytes(end, range.end) < 0) ? end : range.end,
    }))
    .filter(({ start, end }) => !end || compareBytes(start, end) < 0);
}

/** @param {Range} one @param {Range} other */
export function isSameRange(one, other) {
  return !differs(one.start, other.start) && String(one.end) === String(other.end);
}

/** @param {Grant[]} grants @param {Verb} verb @param {Range} range */
export function isGranted(grants, verb, range) {
  return grantedParts(grants, verb, range).some((part) => isSameRange(part, range));
}

/** @param {Grant} grant */
export function grantText({ verbs, prefix, start = '', end }) {
  const keys =
    prefix === ''
      ? 'all keys'
      : prefix
        ? `keys that begin with ${label(bytesOf(prefix))}`
        : `keys from ${label(bytesOf(start)) || 'the first'}${end ? ` to before ${label(bytesOf(end))}` : ' on'}`;
  return `${verbs.join(' and ')} ${keys}`;
}
