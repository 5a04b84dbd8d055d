// @ts-check
// The charts that pages show, and the time series that each of them draws.

import { bytes, count, latency } from '../components/format.js';

/**
 * @typedef {object} ChartKind
 * @property {string} heading
 * @property {import('./chart.js').Scale} scale
 * @property {Record<string, string>} lines the label of each series, by its name in the API. An empty label stands for
 *   one line for each node.
 * @property {[label: string, name: string]} [limit] a series that is drawn as a limit, if it has values
 */

/** 1, 2, 5, 10, 20 and so on, from a power of ten. @param {number} lowest */
const decimal = (lowest) =>
  Array.from({ length: 48 }, (_, i) => Number(`${[1, 2, 5][i % 3]}e${lowest + Math.floor(i / 3)}`));

/** @type {Record<string, import('./chart.js').Scale>} */
const { RATE, COUNT, LATENCY, BYTES, PERCENT } = {
  RATE: { format: (n) => count(n < 10 ? Math.round(10 * n) / 10 : Math.round(n)), ticks: decimal(-1) },
  COUNT: { format: (n) => count(Math.round(n)), ticks: decimal(0) },
  LATENCY: { format: latency, ticks: decimal(-1) },
  BYTES: { format: bytes, ticks: Array.from({ length: 50 }, (_, power) => 2 ** power) },
  PERCENT: { format: (share) => `${Math.round(100 * share)} %`, ticks: decimal(-2) },
};

/**
 * The charts of one tenant, or of all tenants.
 * @type {Record<'requests' | 'latency' | 'size' | 'keys' | 'data', ChartKind>}
 */
export const TENANT = {
  requests: {
    heading: 'Requests a second',
    scale: { ...RATE, isFilled: true },
    lines: { requests: 'All requests', errors: 'Server errors', rejected: 'Rate-limited' },
    limit: ['Rate limit', 'max_requests'],
  },
  latency: {
    heading: 'Latency',
    scale: LATENCY,
    lines: { read_p50_ms: 'Read p50', read_p99_ms: 'Read p99', write_p50_ms: 'Write p50', write_p99_ms: 'Write p99' },
  },
  size: {
    heading: 'Stored data',
    scale: { ...BYTES, isLevel: true, isFilled: true },
    lines: { bytes: 'Keys and values' },
    limit: ['Quota', 'max_bytes'],
  },
  keys: {
    heading: 'Stored keys',
    scale: { ...COUNT, isLevel: true, isFilled: true },
    lines: { keys: 'Keys' },
    limit: ['Quota', 'max_keys'],
  },
  data: { heading: 'Data a second', scale: BYTES, lines: { bytes_per_second: 'Received and sent' } },
};

/** @type {ChartKind[]} */
export const ONE_NODE = [
  { heading: 'Operations a second', scale: RATE, lines: { reads: 'Reads', writes: 'Writes' } },
  {
    heading: 'Latency, p99',
    scale: LATENCY,
    lines: { read_p99_ms: 'Reads', write_p99_ms: 'Writes', sync_p99_ms: 'Disk syncs' },
  },
  { heading: 'Lag of its slowest follower', scale: COUNT, lines: { lag: 'Log entries' } },
  { heading: 'CPU', scale: PERCENT, lines: { cpu: 'Of all cores' } },
  { heading: 'Heap', scale: BYTES, lines: { heap_bytes: 'In use' } },
  { heading: 'Free disk space', scale: { ...BYTES, isLowBad: true }, lines: { disk_free_bytes: 'Free' } },
];

/** @type {ChartKind[]} */
export const ONE_GROUP = [
  {
    heading: 'Leader changes',
    scale: { ...COUNT, isLevel: true },
    lines: { term: 'Term, which each election raises' },
  },
  {
    heading: 'Size of the log',
    scale: { ...BYTES, isLevel: true, isFilled: true },
    lines: { log_bytes: 'At the leader' },
  },
  { heading: 'Lag of the slowest follower', scale: COUNT, lines: { lag: 'Log entries' } },
  { heading: 'Voters', scale: COUNT, lines: { voters: 'All', voters_down: 'Not replying' } },
];

/** @type {ChartKind[]} */
export const ALL_NODES = [
  { heading: 'Writes a second', scale: RATE, lines: { writes: '' } },
  { heading: 'Reads a second', scale: RATE, lines: { reads: '' } },
  { heading: 'Write latency, p99', scale: LATENCY, lines: { write_p99_ms: '' } },
  { heading: 'Disk sync latency, p99', scale: LATENCY, lines: { sync_p99_ms: '' } },
  { heading: "Lag of each leader's slowest follower", scale: COUNT, lines: { lag: '' } },
  { heading: 'Leaders', scale: COUNT, lines: { leaders: '' } },
  { heading: 'CPU', scale: PERCENT, lines: { cpu: '' } },
  { heading: 'Heap', scale: BYTES, lines: { heap_bytes: '' } },
  { heading: 'Free disk space', scale: { ...BYTES, isLowBad: true }, lines: { disk_free_bytes: '' } },
];
