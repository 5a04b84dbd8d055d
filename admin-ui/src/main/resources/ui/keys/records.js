// @ts-check
// Many keys at once, in the format of `quorate kv export`. They are held in memory, so their size is limited.

import { bytesOf, differs, encodedText, escaped, label, startsWith } from '../api/bytes.js';
import { bytes, count } from '../components/format.js';
import { invalid, isBytes, rowsOf } from './import-formats.js';
import { batched, checked, remainingTtl, scanPages, single, ttlOf } from './kv.js';
import { expiryOf } from './times.js';

/**
 * @typedef {import('../api/api.js').Exchange} Exchange
 * @typedef {{key: Api['Key'], value: Api['Key'], expires_in_ms?: number, expires_at?: string}} KeyRecord
 * @typedef {{records: KeyRecord[], leased: number, expired?: number, flagged?: number}} Records keys with a lease or a
 *   past deadline are only counted, and so are the flags of Consul
 * @typedef {{record: KeyRecord, revision: number, lease?: string, expiresAt?: number}} PlannedWrite with the revision
 *   that it replaces, or 0 for a new key, and with the lease and the expiry that the key keeps
 */

const MEMBERS = [
  'key',
  'value',
  'expires_in_ms',
  'expires_at',
  'lease',
  'mod_revision',
  'create_revision',
  'version',
  'modified_at',
  'modified_by',
];
const MAX_RECORDS = 10_000;
const MAX_BYTES = 16 << 20;

/** @param {number} records @param {number} size */
function requireSmall(records, size) {
  if (records > MAX_RECORDS || size > MAX_BYTES) {
    throw invalid(
      `The web UI handles up to ${count(MAX_RECORDS)} keys and ${bytes(MAX_BYTES)}. For more, use quorate kv export and quorate kv import.`,
    );
  }
}

/** @param {Exchange} exchange @param {Uint8Array} folder @returns {Promise<Records>} */
export async function readFolder(exchange, folder) {
  /** @type {Records} */
  const read = { records: [], leased: 0 };
  let size = 0;
  for await (const page of scanPages(exchange, `prefix=${escaped(folder)}&limit=1000`)) {
    for (const { key, value, expires_in_ms: ms, lease } of page.items) {
      const deadline = ms === undefined ? undefined : new Date(Date.now() + ms).toISOString();
      const record = { key, value, expires_in_ms: ms === 0 ? 1 : ms, expires_at: deadline };
      if (lease) read.leased++;
      else read.records.push(record);
      size += bytesOf(JSON.stringify(record)).length + 1;
    }
    requireSmall(read.records.length + read.leased, size);
  }
  return read;
}

/**
 * A key's last record wins. If no key begins with the folder, all keys are relative to it.
 * @param {File} file @param {Uint8Array} folder @returns {Promise<Records>}
 */
export async function readFile(file, folder) {
  requireSmall(0, file.size);
  const rows = await rowsOf(file);
  const isRelative = !rows.some(({ row }) => isBytes(row?.key) && startsWith(bytesOf(row.key), folder));
  /** @type {Map<string, KeyRecord>} */
  const byKey = new Map();
  let leased = 0;
  let expired = 0;
  for (const { where, row } of rows) {
    if (!row?.key || !isBytes(row.key) || !isBytes(row.value)) {
      throw invalid(
        `${where} must have the form {"key":"a","value":"text"}. The value is a string, even if it contains JSON.`,
      );
    }
    const unknown = Object.keys(row).find((name) => !MEMBERS.includes(name));
    if (unknown !== undefined) {
      throw invalid(
        `${where} has the unknown member "${unknown}". A TTL is expires_in_ms. For other formats, use quorate kv import.`,
      );
    }
    const { value, expires_in_ms: ms } = row;
    const key = isRelative ? encodedText(Uint8Array.from([...folder, ...bytesOf(row.key)])) : row.key;
    if (ms !== undefined && !(Number.isSafeInteger(ms) && ms >= 0)) {
      throw invalid(`${where} must have a whole number as expires_in_ms.`);
    }
    if (!startsWith(bytesOf(key), folder)) {
      throw invalid(
        `${where} has the key ${label(bytesOf(key))}, which is outside this folder, unlike other keys of the file. Begin all keys or none with ${label(folder)}, or import in a folder above.`,
      );
    }
    const leftMs = row.expires_at ? Math.min(Date.parse(row.expires_at) - Date.now(), ms ?? Infinity) : ms;
    if (Number.isNaN(leftMs)) throw invalid(`${where} must have a time such as 2026-12-31T14:05:00Z as expires_at.`);
    if (row.lease) leased++;
    else if (row.expires_at && leftMs <= 0) expired++;
    else byKey.set(escaped(bytesOf(key)), { key, value, expires_in_ms: leftMs });
    requireSmall(byKey.size, 0);
  }
  return { records: [...byKey.values()], leased, expired, flagged: rows.filter(({ hasFlags }) => hasFlags).length };
}

/**
 * The write of a record over a key that was just read. The key keeps its lease, and its TTL unless the record has one.
 * @param {KeyRecord} record
 * @param {{mod_revision: number, lease?: string, expires_in_ms?: number} | null} current null if there is no such key
 * @returns {PlannedWrite}
 */
export function plannedWrite(record, current) {
  if (!current) return { record, revision: 0 };
  const expiresAt = record.expires_in_ms === undefined ? expiryOf(current) : undefined;
  return { record, revision: current.mod_revision, lease: current.lease, expiresAt };
}

/** The records whose keys are missing or have other values. @param {Exchange} exchange @param {KeyRecord[]} records */
export async function planWrites(exchange, records) {
  /** @type {PlannedWrite[]} */
  const writes = [];
  let index = 0;
  for await (const result of batched(
    exchange,
    records.map(({ key }) => ({ get: { key } })),
  )) {
    const record = records[index++];
    // A response has room for only some large values.
    const current =
      result.code === 'overloaded'
        ? await single(exchange, { get: { key: record.key } }, 'not_found')
        : checked(result, 'not_found');
    if (current.code) writes.push(plannedWrite(record, null));
    else if (differs(bytesOf(current.value), bytesOf(record.value))) writes.push(plannedWrite(record, current));
  }
  return { writes, same: records.length - writes.length };
}

/** Writes each key only if it is still as it was planned. @param {Exchange} exchange @param {PlannedWrite[]} writes */
export function writeRecords(exchange, writes) {
  return batched(
    exchange,
    writes.map(({ record, revision, lease, expiresAt }) => ({
      put: {
        key: record.key,
        value: record.value,
        ttl: ttlOf(record) ?? remainingTtl({ expiresAt }),
        lease,
        ...(revision ? { if_match: [revision] } : { if_absent: true }),
      },
    })),
  );
}
