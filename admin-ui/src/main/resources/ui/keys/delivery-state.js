// @ts-check
// Reads deliveries in stages from their keys below `deliveries/{PREFIX}/`. The CLI's package `delivery` defines the
// format of these keys, and the rules that this module repeats.

import { bytesOf, hexOf } from '../api/bytes.js';
import { grantedParts, isGranted, rangeOf } from '../api/rights.js';
import { batched, checked, scanPages } from './kv.js';
import { rangeQuery } from './listing.js';

/**
 * @typedef {import('../api/api.js').Exchange} Exchange
 * @typedef {import('../api/rights.js').Grant} Grant
 * @typedef {import('./kv.js').Row} Row
 * @typedef {{instance: string, name: string, state: string, failure: string}} Turn
 * @typedef {{name: string, state: string, problem: string}} Report
 * @typedef {{prefix: string, record: {passed: string[], turns: Turn[]}, revision: Row['mod_revision'],
 *   reports: Map<string, Report>}} Delivery
 * @typedef {{id: string, name: string, status: string, reason: string}} Instance
 */

const FORMAT = 1;
const MAX_KEYS = 5_000;
/** In characters of JSON. */
const MAX_SIZE = 16 * 2 ** 20;
const MAX_PREFIXES = 20;
const LOST = 'it has stopped or lost its connection during its turn';

/** @param {string} prefix */
export const deliveryFolder = (prefix) => `deliveries/{${prefix}}/`;

/** @param {Api['Key']} bytes */
const decoded = (bytes) => (typeof bytes === 'string' ? bytes : new TextDecoder().decode(bytesOf(bytes)));

/** @param {Grant[]} grants @param {string} prefix */
const mayRead = (grants, prefix) =>
  [prefix, deliveryFolder(prefix)].every((keys) => isGranted(grants, 'read', rangeOf(bytesOf(keys))));

/** @param {Exchange} exchange @param {string[]} queries */
async function scan(exchange, queries) {
  /** @type {Row[]} */
  const rows = [];
  let size = 0;
  for (const query of queries) {
    for await (const page of scanPages(exchange, `${query}&limit=1000`)) {
      rows.push(...page.items);
      size += JSON.stringify(page.items).length;
      if (rows.length > MAX_KEYS || size > MAX_SIZE) return { rows, isPartial: true };
    }
  }
  return { rows, isPartial: false };
}

/** Null for a value that is damaged or has a later format; the instances report such a key. @param {Row} row */
function parsed(row) {
  try {
    const value = JSON.parse(decoded(row.value));
    return value?.format === FORMAT ? value : null;
  } catch {
    return null;
  }
}

/** The record is a folder's last key, so a folder that a limit has cut is left out. @param {Row[]} rows */
function deliveriesOf(rows) {
  /** @type {Delivery[]} */
  const deliveries = [];
  /** @type {Map<string, Map<string, Report>>} */
  const reportsOf = new Map();
  for (const row of rows) {
    const [, prefix, id] = /^deliveries\/\{([^}]+)\}\/(?:record|instances\/(.+))$/s.exec(decoded(row.key)) ?? [];
    const value = prefix && parsed(row);
    if (!value) continue;
    const reports = reportsOf.get(prefix) ?? new Map();
    reportsOf.set(prefix, reports);
    if (id) reports.set(id, value);
    else if (Array.isArray(value.turns) && Array.isArray(value.passed))
      deliveries.push({ prefix, record: value, revision: row.mod_revision, reports });
  }
  return deliveries;
}

/** The deliveries of the prefixes that a key or a folder begins with. @param {Exchange} exchange @param {Grant[]} grants @param {string} path */
export async function deliveriesAbove(exchange, grants, path) {
  const prefixes = [...path.matchAll(/[/:.]/g)]
    .map(({ index }) => path.slice(0, index + 1))
    .filter((prefix) => !/^deliveries\/|\}/.test(prefix) && mayRead(grants, prefix))
    .slice(0, MAX_PREFIXES);
  const gets = prefixes.map((prefix) => ({ get: { key: `${deliveryFolder(prefix)}record`, keys_only: true } }));
  const queries = [];
  for await (const result of batched(exchange, gets)) {
    const folder = deliveryFolder(prefixes.shift() ?? '');
    if (!checked(result, 'not_found').code) queries.push(rangeQuery(rangeOf(bytesOf(folder))));
  }
  return deliveriesOf((await scan(exchange, queries)).rows);
}

/** The deliveries that have a halt, which can be that of replaced values. @param {Exchange} exchange @param {Grant[]} grants */
export async function deliveriesWithHalts(exchange, grants) {
  const parts = grantedParts(grants, 'read', rangeOf(bytesOf('deliveries/{')));
  const { rows, isPartial } = await scan(exchange, parts.map(rangeQuery));
  const found = deliveriesOf(rows).filter((one) => halts(one).length > 0 && mayRead(grants, one.prefix));
  return { deliveries: found.slice(0, MAX_PREFIXES), isPartial: isPartial || found.length > MAX_PREFIXES };
}

/** The turns that have failed, or have lost their instance. @param {Delivery} delivery */
export function halts({ record, reports }) {
  return record.turns.filter((turn) => turn.failure || !reports.has(turn.instance));
}

/** The place of each instance in the delivery of a state, failures first. @param {Delivery} delivery @param {string} state */
export function instancesOf(delivery, state) {
  /** @type {Map<string, Instance>} */
  const rows = new Map();
  for (const { instance: id, name, failure } of halts(delivery).filter((turn) => turn.state === state)) {
    rows.set(id, { id, name, status: 'failed', reason: failure || LOST });
  }
  for (const [id, { name, state: running, problem }] of delivery.reports) {
    const hasTurn = delivery.record.turns.some((turn) => turn.instance === id && !turn.failure);
    const status = hasTurn ? 'checking' : running !== state ? 'waiting' : problem ? 'unhealthy' : 'current';
    if (!rows.has(id)) rows.set(id, { id, name, status, reason: problem });
  }
  return [...rows.values()];
}

/** @param {Uint8Array} bytes */
const sha256 = async (bytes) => new Uint8Array(await crypto.subtle.digest('SHA-256', Uint8Array.from(bytes)));

/** The digests of prefixes' current values. It downloads the values again only if a key has changed. */
export class Digests {
  /** @type {Map<string, {revisions: string, digest: string | null}>} */
  known = new Map();

  /** @param {Exchange} exchange @param {Delivery} delivery */
  async of(exchange, { prefix, record }) {
    const query = rangeQuery(rangeOf(bytesOf(prefix)));
    const { rows: keys, isPartial } = await scan(exchange, [`${query}&keys_only=true`]);
    // For a prefix that is too large to download, the newest state that the record names stands in.
    const newest = record.turns.at(-1)?.state ?? record.passed[0];
    if (isPartial) return newest;
    const revisions = JSON.stringify(keys.map((row) => [row.key, row.mod_revision]));
    const known = this.known.get(prefix);
    if (known?.revisions === revisions) return known.digest ?? newest;
    const scanned = await scan(exchange, [query]);
    if (scanned.isPartial) {
      this.known.set(prefix, { revisions, digest: null });
      return newest;
    }
    const values = scanned.rows
      .map((row) => ({ name: decoded(row.key).slice(prefix.length), key: decoded(row.key), value: bytesOf(row.value) }))
      .filter(({ key, value }) => value.length > 0 || !key.endsWith('/'))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
    const hashes = await Promise.all(values.flatMap(({ name, value }) => [sha256(bytesOf(name)), sha256(value)]));
    const digest = hexOf((await sha256(Uint8Array.from(hashes.flatMap((hash) => [...hash])))).subarray(0, 16));
    this.known.set(prefix, { revisions, digest });
    return digest;
  }
}
