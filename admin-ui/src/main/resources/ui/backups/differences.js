// @ts-check
// The keys of two tenants side by side: reads both in the order of their keys, a page at a time, and says where they
// differ.

import { bytesOf, compareBytes, differs, escaped } from '../api/bytes.js';
import { scanPages } from '../keys/kv.js';
import { plannedWrite, writeRecords } from '../keys/records.js';

/**
 * @typedef {Api['Key']} Text
 * @typedef {import('../keys/kv.js').Row} Row
 * @typedef {import('../api/api.js').Exchange} Exchange
 * @typedef {{key: Text, here: Row | null, there: Row | null}} Difference
 */

const PAGE_ROWS = 1000;
const MAX_PENDING_BYTES = 1 << 20;

/**
 * All rows of a prefix in the order of their keys.
 * @param {Exchange} send
 * @param {string} prefix
 * @returns {AsyncGenerator<Row, void>}
 */
async function* rows(send, prefix) {
  for await (const page of scanPages(send, `prefix=${escaped(bytesOf(prefix))}&limit=${PAGE_ROWS}`)) yield* page.items;
}

/** @param {Exchange} here @param {Exchange} there @param {string} prefix @returns {AsyncGenerator<Difference, void>} */
export async function* differences(here, there, prefix) {
  const left = rows(here, prefix);
  const right = rows(there, prefix);
  let a = await left.next();
  let b = await right.next();
  while (!a.done || !b.done) {
    const order = a.done ? 1 : b.done ? -1 : compareBytes(bytesOf(a.value.key), bytesOf(b.value.key));
    const mine = order <= 0 && a.value ? a.value : null;
    const other = order >= 0 && b.value ? b.value : null;
    // A key with a lease belongs to the lease's holder, and a copy would outlive that lease.
    const isLeased = mine?.lease || other?.lease;
    if (!isLeased && (!mine || !other || differs(bytesOf(mine.value), bytesOf(other.value)))) {
      yield { key: (mine ?? other)?.key ?? '', here: mine, there: other };
    }
    if (order <= 0) a = await left.next();
    if (order >= 0) b = await right.next();
  }
}

/**
 * Writes what is missing here as it is there, unless it was written meanwhile. What is only here stays.
 * @param {Exchange} here @param {Exchange} there @param {string} prefix
 * @param {boolean} replaces whether values that differ are written, too
 * @returns {Promise<{copied: number, refused: number}>}
 */
export async function copyOver(here, there, prefix, replaces) {
  const done = { copied: 0, refused: 0 };
  /** @type {import('../keys/records.js').PlannedWrite[]} */
  const pending = [];
  let bytes = 0;
  const send = async () => {
    for await (const result of writeRecords(here, pending.splice(0))) done[result.code ? 'refused' : 'copied']++;
    bytes = 0;
  };
  for await (const { here: mine, there: other } of differences(here, there, prefix)) {
    if (!other || (mine && !replaces)) continue;
    pending.push(plannedWrite(other, mine));
    bytes += bytesOf(other.key).length + bytesOf(other.value).length;
    if (pending.length >= PAGE_ROWS || bytes >= MAX_PENDING_BYTES) await send();
  }
  await send();
  return done;
}
