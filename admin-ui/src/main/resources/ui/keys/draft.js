// @ts-check
// An edit of a key that is not saved yet, and the bytes that it would store.

import { bytesOf, textOf } from '../api/bytes.js';
import { bytes, typedDuration } from '../components/format.js';
import { remainingTtl } from './kv.js';
import { timeLeft } from './times.js';
import { LAYOUTS, formatted, syntaxError } from './values.js';

/** @typedef {import('./kv.js').Row & {expiresAt?: number}} Stored a record, with its expiry by the browser's clock */

const MAX_EDITED = 256 << 10;
const MAX_DRAFTS = 20;

/** The drafts with changes, so that they outlast a visit to another page. @type {Map<string, Draft>} */
export const drafts = new Map();

window.addEventListener('signed-out', () => drafts.clear());
window.addEventListener('beforeunload', (event) => {
  if (drafts.size > 0) event.preventDefault();
});

/** Why the editor can't handle a value; empty if it can. @param {Uint8Array} value */
export function whyNotEditable(value) {
  const text = textOf(value);
  if (text === null) return 'it is binary';
  if (value.length > MAX_EDITED) return `it is larger than ${bytes(MAX_EDITED)}`;
  if (/\r(?!\n)/.test(text)) return 'it has carriage returns without line feeds, which the editor would change';
  return text.includes('\r') && /(^|[^\r])\n/.test(text) ? 'it has mixed line ends, which the editor would change' : '';
}

/** @param {Stored | null} stored */
function ttlText(stored) {
  return stored?.expiresAt === undefined ? '' : timeLeft(stored.expiresAt - Date.now());
}

export class Draft {
  /**
   * @param {string} place identifies the key and the user
   * @param {Stored | null} stored null for a new key
   * @param {import('./values.js').Syntax | null} syntax as the value was shown; null to detect it
   */
  constructor(place, stored, syntax) {
    this.place = place;
    /** @type {import('./values.js').Syntax | null} */
    this.syntax = syntax === 'Hex' ? 'Text' : syntax;
    /** The version that saving replaces. The user can accept a later one. */
    this.base = stored;
    this.original = stored ? (textOf(bytesOf(stored.value)) ?? '') : '';
    // The editor has no carriage returns.
    const plain = this.original.replaceAll('\r\n', '\n');
    const isJson = syntax === 'JSON' && !syntaxError(plain, 'JSON');
    this.start = isJson ? formatted(plain) : plain;
    this.text = this.start;
    /** Whether the editor shows other white space than is stored. */
    this.isReformatted = this.start !== plain.trimEnd() && this.start !== plain;
    /** The stored JSON's layout, if it is a usual one. */
    this.layout = this.isReformatted
      ? LAYOUTS.find((layout) => formatted(plain, layout) === plain.trimEnd())
      : undefined;
    this.keepsLayout = true;
    /** The white space after the stored JSON. */
    this.ending = isJson ? plain.slice(plain.trimEnd().length) : '';
    /** The time to live with which the key is created again if it is gone. */
    this.startTtl = ttlText(stored);
    /** Null until the user types one. @type {string | null} */
    this.ttl = null;
    /** Of a new key; null until the user types one. @type {string | null} */
    this.name = null;
  }

  /** @param {Partial<Pick<Draft, 'name' | 'text' | 'ttl' | 'syntax' | 'base' | 'keepsLayout'>>} change */
  change(change) {
    Object.assign(this, change);
    if (change.base) this.startTtl = ttlText(change.base);
    this.discard();
    if (this.text !== this.start || this.ttl !== null || this.name !== null) drafts.set(this.place, this);
    if (drafts.size > MAX_DRAFTS) drafts.delete(/** @type {string} */ (drafts.keys().next().value));
  }

  discard() {
    drafts.delete(this.place);
  }

  value() {
    if (this.text === this.start && this.keepsLayout) return bytesOf(this.original);
    const laidOut = this.layout && this.keepsLayout ? formatted(this.text, this.layout) : this.text;
    const text = laidOut.endsWith(this.ending) ? laidOut : laidOut + this.ending;
    return bytesOf(this.original.includes('\r\n') ? text.replaceAll('\n', '\r\n') : text);
  }

  shownTtl() {
    return this.ttl ?? (this.base ? ttlText(this.base) : this.startTtl);
  }

  /** The TTL to save with. An untouched field keeps the expiry, unless the key is gone. */
  savedTtl() {
    if (this.base && (this.base.lease || this.ttl === null)) return remainingTtl(this.base);
    return typedDuration(this.shownTtl()) || undefined;
  }
}
