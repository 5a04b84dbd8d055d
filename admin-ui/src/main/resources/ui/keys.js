// @ts-check
// The keys of a tenant as a tree: slashes make folders. The server pages; a folder is skipped as a whole, however many
// keys it has.

import { html, nothing } from './vendor/lit/index.js';
import { exchange, exchangeBy, jsonOf, request } from './api.js';
import { bytesOf, differs, endOf, escaped, folderOf, label, parameter } from './bytes.js';
import { icon } from './icons.js';
import { Page } from './page.js';
import { crumbs, skeleton } from './parts.js';
import './key.js';
import './revert.js';
import './watch.js';

/** @typedef {{key: Uint8Array, isFolder: boolean}} Entry */

const SHOWN = 200;
const PAGE_ROWS = 500;

class Keys extends Page {
  static properties = { ...Page.properties, query: { attribute: false }, entries: { state: true }, next: { state: true }, watching: { state: true }, reverting: { state: true } };

  constructor() {
    super();
    /** Of the address: the prefix, and the key that is open. */
    this.query = '';
    /** @type {Entry[] | null} */
    this.entries = null;
    /** Where the list goes on. @type {Uint8Array | null} */
    this.next = null;
    this.watching = false;
    this.reverting = false;
    this.loaded = '';
    /** How this page reads. @type {import('./api.js').Exchange} */
    this.exchange = exchange;
    /** The tenant whose keys the cluster's staff reads; empty: the user's own. */
    this.tenant = '';
    /** Counts requests: only the newest one's answer is shown. */
    this.turn = 0;
  }

  folder() {
    return parameter(this.query, 'prefix') ?? new Uint8Array();
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (!changed.has('query')) return;
    const tenant = (this.session.isStaff() && new URLSearchParams(this.query).get('tenant')) || '';
    if (tenant !== this.tenant) {
      this.tenant = tenant;
      this.exchange = exchangeBy(async () => (await request('POST', `/admin/v1/tenants/${encodeURIComponent(tenant)}:read`)).access_token);
      this.entries = null;
    }
    if (this.loaded !== escaped(this.folder()) || !this.entries) this.load();
  }

  async load() {
    this.loaded = escaped(this.folder());
    this.entries = null;
    this.next = null;
    await this.more(this.folder());
  }

  /** Lists on from a key. @param {Uint8Array} start */
  async more(start) {
    const turn = ++this.turn;
    const prefix = this.folder();
    const end = endOf(prefix);
    /** @type {Entry[]} */
    const found = [];
    /** @type {Uint8Array | null} */
    let from = start;
    const isListed = await this.attempt(async () => {
      while (from && found.length < SHOWN && turn === this.turn) {
        const range = `start=${escaped(from)}${end ? `&end=${escaped(end)}` : ''}`;
        const page = await jsonOf(await this.exchange('GET', `/v1/kv?${range}&keys_only=true&limit=${PAGE_ROWS}`));
        /** @type {Uint8Array | null} */
        let last = null;
        let folder = null;
        for (const item of page.items) {
          last = bytesOf(item.key);
          folder = folderOf(last, prefix.length);
          const entry = folder ?? last;
          if (!folder || differs(entry, found[found.length - 1]?.key)) found.push({ key: entry, isFolder: !!folder });
        }
        // Behind the whole folder, or right behind the last key.
        from = !page.next_page_token || !last ? null : folder ? endOf(folder) : Uint8Array.from([...last, 0]);
      }
      return true;
    });
    if (!isListed || turn !== this.turn) return;
    this.entries = [...(this.entries ?? []), ...found];
    this.next = from;
  }

  /** @param {Uint8Array} prefix @param {Uint8Array} [key] */
  address(prefix, key) {
    return `/ui/keys?${this.tenant && `tenant=${encodeURIComponent(this.tenant)}&`}prefix=${escaped(prefix)}${key ? `&key=${escaped(key)}` : ''}`;
  }

  /** @param {string} to */
  go(to) {
    this.dispatchEvent(new CustomEvent('go', { detail: to, bubbles: true }));
  }

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  find(event) {
    event.preventDefault();
    const text = String(new FormData(event.currentTarget).get('prefix'));
    this.go(this.address(new TextEncoder().encode(text)));
  }

  /** Lists the keys again, and closes the open key, whose value may be outdated. @param {Uint8Array} prefix */
  reverted(prefix) {
    if (parameter(this.query, 'key')) this.go(this.address(prefix));
    this.load();
  }

  render() {
    const prefix = this.folder();
    const key = parameter(this.query, 'key');
    const { tenant } = this;
    return html`<div class="section-head"><h1 id="keys">Keys of ${tenant || this.session.user?.tenant}</h1>
        <div class="maker"><button @click=${() => (this.watching = !this.watching)}>${icon(this.watching ? 'pause' : 'play')}${
            this.watching ? 'Stop watching' : 'Watch changes'}</button>
          ${this.session.mayWriteKeys() ? html`<button @click=${() => (this.reverting = true)}>Revert…</button>
            <a class="button" href=${this.address(prefix, new Uint8Array())}>New key…</a>` : nothing}</div></div>
      ${tenant ? html`<p>The tenant's audit log says that you have read its keys.</p>` : nothing}
      ${this.path(prefix)}
      <form class="inline" @submit=${this.find}>
        <label>Keys that begin with <input name="prefix" autocomplete="off" autocapitalize="none" spellcheck="false" .value=${label(prefix)}></label>
        <button>${icon('search')}Show</button>
      </form>
      ${this.notices()}
      ${this.watching ? html`<q-watch .folder=${prefix} .exchange=${this.exchange}></q-watch>` : nothing}
      ${this.reverting ? html`<q-revert .folder=${prefix} @closed=${() => (this.reverting = false)} @reverted=${() => this.reverted(prefix)}></q-revert>` : nothing}
      <div class="split">
        <div>${this.list(prefix, key)}</div>
        ${key ? html`<q-key .session=${this.session} .exchange=${this.exchange} .address=${this.address.bind(this)} .key=${key} .folder=${prefix} @saved=${() => this.load()}></q-key>` : nothing}
      </div>`;
  }

  /** @param {Uint8Array} prefix */
  path(prefix) {
    /** @type {[string, string][]} */
    const above = this.tenant ? [['/ui/tenants', 'Tenants'], [`/ui/tenants/${encodeURIComponent(this.tenant)}`, this.tenant]] : [];
    if (prefix.length > 0) above.push([this.address(new Uint8Array()), 'All keys']);
    for (let folder = folderOf(prefix, 0); folder && folder.length < prefix.length; folder = folderOf(prefix, folder.length)) {
      above.push([this.address(folder), label(folder)]);
    }
    return above.length > 0 ? crumbs(above, label(prefix) || 'All keys') : nothing;
  }

  /** @param {Uint8Array} prefix @param {Uint8Array | null} open */
  list(prefix, open) {
    const { entries, next } = this;
    if (!entries) {
      return this.problem ? html`<p>${this.problem.status === 403 ? 'You can see some keys only: type how they begin.' : ''}
        <button @click=${() => this.load()}>Try again</button></p>` : skeleton('Loading the keys');
    }
    if (entries.length === 0) {
      return html`<p class="empty">${prefix.length > 0 ? `No key begins with ${label(prefix)}.` : 'This tenant has no keys yet.'}</p>`;
    }
    const isOpen = (/** @type {Entry} */ entry) => open && escaped(open) === escaped(entry.key);
    return html`<ul class="tree" aria-labelledby="keys">${entries.map((entry) => html`<li>
        <a href=${entry.isFolder ? this.address(entry.key) : this.address(prefix, entry.key)} aria-current=${isOpen(entry) ? 'true' : nothing}>${
          icon(entry.isFolder ? 'folder' : 'key')}<span>${label(entry.key.slice(prefix.length)) || label(entry.key)}</span></a></li>`)}</ul>
      ${next ? html`<button @click=${() => this.more(next)}>Show more</button>` : nothing}`;
  }
}

customElements.define('q-keys', Keys);
