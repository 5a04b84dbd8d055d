// @ts-check
// The entries of a folder or of a search, within the ranges that the user may read.

import { bytesOf, escaped } from '../api/bytes.js';
import { grantedParts, isSameRange, rangeOf } from '../api/rights.js';
import { scanPages, withDeadline } from './kv.js';
import { expiryOf } from './times.js';

/**
 * @typedef {object} Entry
 * @property {Uint8Array} key
 * @property {boolean} isFolder
 * @property {number} [count] the keys of a folder
 * @property {boolean} [more] whether the folder may have more keys
 * @property {Api['Record']} [record]
 * @property {number} [expiresAt]
 */

/**
 * @typedef {{entries: Entry[], scanned: number, isLast: boolean}} ListedPage
 */

export const LISTED_ROWS = 200;
/** A search pauses after this time, so that a forgotten page does not read a whole tenant. */
const SEARCH_MS = 10_000;
/** A listing with more rows, or a search of more keys, is read again only on request. */
const FOLLOWED_ROWS = 1_000;
const FOLLOWED_SEARCH_KEYS = 4_000;

/** @param {import('../api/rights.js').Range} range */
export function rangeQuery({ start, end }) {
  return `start=${escaped(start)}&end=${end ? escaped(end) : ''}`;
}

/** @param {import('./kv.js').ScanPage} page @returns {Entry[]} */
export function entriesOf({ items, folders = [] }) {
  return [
    ...folders.map(({ prefix, count, more }) => ({ key: bytesOf(prefix), isFolder: true, count, more })),
    ...items.map((record) => ({ key: bytesOf(record.key), isFolder: false, record, expiresAt: expiryOf(record) })),
  ];
}

/**
 * A granted prefix below the folder is listed as a folder, and any other granted range by its keys.
 * @param {import('../api/api.js').Exchange} exchange @param {Api['KeyGrant'][]} grants @param {Uint8Array} prefix
 * @param {string} search empty to list one level @returns {AsyncGenerator<ListedPage, void>}
 */
async function* listedPages(exchange, grants, prefix, search) {
  const parts = grantedParts(grants, 'read', rangeOf(prefix));
  for (const part of parts) {
    const isLast = part === parts.at(-1);
    const isWhole = isSameRange(part, rangeOf(prefix));
    if (!search && !isWhole && isSameRange(part, rangeOf(part.start))) {
      yield { entries: [{ key: part.start, isFolder: true }], scanned: 0, isLast };
      continue;
    }
    const range = isWhole ? `prefix=${escaped(prefix)}` : rangeQuery(part);
    const form = search ? `&contains=${escaped(bytesOf(search))}` : isWhole ? '&delimiter=/' : '';
    for await (const page of scanPages(withDeadline(exchange), `${range}${form}&details=true&limit=${LISTED_ROWS}`)) {
      // The scan of a range also searches the folder's own name.
      const entries = entriesOf(page).filter(
        ({ key }) =>
          isWhole || new TextDecoder().decode(key.slice(prefix.length)).toLowerCase().includes(search.toLowerCase()),
      );
      yield { entries, scanned: page.scanned ?? 0, isLast: isLast && !page.next_page_token };
    }
  }
}

/** The entries that one scan has listed so far. */
export class Listing {
  /** @param {Parameters<typeof listedPages>} what */
  constructor(...what) {
    /** Null at the end. @type {ReturnType<typeof listedPages> | null} */
    this.rest = listedPages(...what);
    /** Null until the first page has arrived. @type {Entry[] | null} */
    this.entries = null;
    this.wanted = LISTED_ROWS;
    this.scanned = 0;
    this.readAt = new Date();
    this.isReading = false;
    this.pauseAt = 0;
  }

  /** Reads until it has the wanted number of entries, or pauses. @param {() => void} onPage */
  async read(onPage) {
    this.isReading = true;
    this.pauseAt = performance.now() + SEARCH_MS;
    try {
      while (this.rest && (this.entries?.length ?? 0) < this.wanted && performance.now() < this.pauseAt) {
        const { value: page } = await this.rest.next();
        this.entries = [...(this.entries ?? []), ...(page?.entries ?? [])];
        this.scanned += page?.scanned ?? 0;
        if (!page || page.isLast) this.rest = null;
        onPage();
      }
    } finally {
      this.isReading = false;
    }
  }

  pause() {
    this.pauseAt = 0;
  }

  isTooLargeToFollow() {
    return this.wanted > FOLLOWED_ROWS || this.scanned > FOLLOWED_SEARCH_KEYS;
  }
}
