// @ts-check
// The recent changes of a folder, newest first, each with a revert to the state before it.

import { html, nothing } from '../vendor/lit/index.js';
import { jsonOf } from '../api/api.js';
import { bytesOf, escaped, label } from '../api/bytes.js';
import { dateTime, plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { table } from '../components/parts.js';
import { authorText } from './author.js';
import './revert.js';

/**
 * @typedef {Reply<'GET', '/v1/changes'>} Changes
 * @typedef {Changes['items'][number]} Change
 */

const PAGE_KEYS = 100;
const SHOWN_KEYS = 5;

/** @param {Change} change */
const identity = (change) => JSON.stringify([change.modified_at, change.modified_by]);

/** Appends a page, whose first changes can continue those before it. @param {Changes} shown @param {Changes} page */
function joined(shown, page) {
  /** @type {Map<string, Change>} */
  const items = new Map(shown.items.map((change) => [identity(change), { ...change, continues: undefined }]));
  for (const change of page.items) {
    items.set(identity(change), { ...change, keys: [...(items.get(identity(change))?.keys ?? []), ...change.keys] });
  }
  return { ...page, partial: shown.partial || page.partial, items: [...items.values()] };
}

class RecentChanges extends Page {
  static properties = {
    ...Page.properties,
    mayRevert: { attribute: false },
    shown: { state: true },
    reverts: { state: true },
  };

  constructor() {
    super();
    /** @type {Uint8Array} */
    this.folder;
    /** @type {import('../api/api.js').Exchange} */
    this.exchange;
    /** @type {(key: Uint8Array) => string} */
    this.address;
    this.mayRevert = false;
    this.onlyDeletions = false;
    /** @type {Changes | null} */
    this.shown = null;
    /** The time to which the open dialog reverts; empty while it is closed. */
    this.reverts = '';
    /** Counts the requests, so that only the latest is shown. */
    this.requests = 0;
  }

  firstUpdated() {
    this.load();
  }

  /** @param {string} [token] of the page to append */
  async load(token) {
    const request = ++this.requests;
    const path = `/v1/changes?prefix=${escaped(this.folder)}&deleted=${this.onlyDeletions}&limit=${PAGE_KEYS}${token ? `&page_token=${token}` : ''}`;
    const page = await this.attempt(
      async () => /** @type {Changes} */ (await jsonOf(await this.exchange('GET', path))),
    );
    if (page && request === this.requests) this.shown = token && this.shown ? joined(this.shown, page) : page;
  }

  switchDeletions() {
    this.onlyDeletions = !this.onlyDeletions;
    this.shown = null;
    this.load();
  }

  render() {
    return html`<section aria-labelledby="recent-changes">
      <div class="section-head">
        <h2 id="recent-changes">Recent changes</h2>
        <div class="maker">
          <label class="check"><input type="checkbox" @change=${() => this.switchDeletions()} /> Only deletions</label>
          <button class="small quiet" @click=${() => this.load()}>Refresh</button>
        </div>
      </div>
      ${this.notices()} ${this.shown ? this.list(this.shown) : this.loading('Loading the changes')}
      ${this.reverts ? html`<q-revert .folder=${this.folder} .proposedTime=${this.reverts} @changed=${() => this.load()} @closed=${() => (this.reverts = '')}></q-revert>` : nothing}
    </section>`;
  }

  /** @param {Changes} shown */
  list({ items, partial, complete_since: since, next_page_token: token }) {
    const rows = table(
      'recent-changes',
      [
        ['Time', (change) => dateTime(change.modified_at, true)],
        ['Author', (change) => (change.modified_by ? authorText(change.modified_by) : '–'), 'whole'],
        ['Keys', (change) => this.keyList(change), 'whole'],
        ['Actions', (change) => this.revertButton(change), 'actions'],
      ],
      items,
      { key: identity },
    );
    return html`${partial ? html`<p class="notice warn">${icon('warn')}<span>The search ended early, so changes can be missing. Open a smaller folder.</span></p>` : nothing}
      ${items.length > 0 ? rows : html`<p class="empty">No changes were found.</p>`}
      <p class="facts-line">Before ${dateTime(since)}, only current and kept versions are known.</p>
      ${token ? html`<button @click=${() => this.load(token)}>Show older changes</button>` : nothing}`;
  }

  /** @param {Change} change */
  keyList({ keys, continues }) {
    const lines = keys.map(
      ({ key, version }) =>
        html`<div>
          ${['Deleted', 'Created'][version] ?? 'Changed'}
          <a class="name" href=${this.address(bytesOf(key))}>${label(bytesOf(key))}</a>
        </div>`,
    );
    const rest = lines.splice(SHOWN_KEYS);
    return html`${lines}${
      rest.length > 0
        ? html`<details>
            <summary>${continues ? 'At least ' : ''}${plural(rest.length, 'more key')}</summary>
            ${rest}
          </details>`
        : nothing
    }`;
  }

  /** @param {Change} change */
  revertButton({ modified_at: time }) {
    return this.mayRevert
      ? html`<button
          class="small"
          aria-label="Revert to before this change of ${dateTime(time, true)}"
          @click=${() => (this.reverts = time)}
        >
          Revert to before this…
        </button>`
      : nothing;
  }
}

customElements.define('q-recent-changes', RecentChanges);
