// @ts-check
// The entries of a folder or of a search, within the ranges that the user may read.

import { bytesOf, escaped } from '../api/bytes.js';
import { grantedParts, isSameRange, rangeOf } from '../api/rights.js';
import { scanPages } from './kv.js';

/**
 * @typedef {{key: Uint8Array, isFolder: boolean}} Entry
 * @typedef {{entries: Entry[], scanned: number, isLast: boolean}} ListedPage
 */

export const LISTED_ROWS = 200;

/** @param {import('./kv.js').ScanPage} page @returns {Entry[]} */
export function entriesOf({ items, folders = [] }) {
  return [
    ...folders.map(({ prefix }) => ({ key: bytesOf(prefix), isFolder: true })),
    ...items.map(({ key }) => ({ key: bytesOf(key), isFolder: false })),
  ];
}

/**
 * A granted prefix below the folder is listed as a folder, and any other granted range by its keys.
 * @param {import('../api/api.js').Exchange} exchange @param {Api['KeyGrant'][]} grants @param {Uint8Array} prefix
 * @param {string} search empty to list one level @returns {AsyncGenerator<ListedPage, void>}
 */
export async function* listedPages(exchange, grants, prefix, search) {
  const parts = grantedParts(grants, 'read', rangeOf(prefix));
  for (const part of parts) {
    const isLast = part === parts.at(-1);
    const isWhole = isSameRange(part, rangeOf(prefix));
    if (!search && !isWhole && isSameRange(part, rangeOf(part.start))) {
      yield { entries: [{ key: part.start, isFolder: true }], scanned: 0, isLast };
      continue;
    }
    const range = isWhole
      ? `prefix=${escaped(prefix)}`
      : `start=${escaped(part.start)}&end=${part.end ? escaped(part.end) : ''}`;
    const form = search ? `&contains=${escaped(bytesOf(search))}` : isWhole ? '&delimiter=/' : '';
    for await (const page of scanPages(exchange, `${range}${form}&keys_only=true&limit=${LISTED_ROWS}`)) {
      // The scan of a range also searches the folder's own name.
      const entries = entriesOf(page).filter(
        ({ key }) =>
          isWhole || new TextDecoder().decode(key.slice(prefix.length)).toLowerCase().includes(search.toLowerCase()),
      );
      yield { entries, scanned: page.scanned ?? 0, isLast: isLast && !page.next_page_token };
    }
  }
}
