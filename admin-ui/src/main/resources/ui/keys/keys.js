// @ts-check
// The key browser: a folder or the results of a search, and beside them the open key. The address has all three.

import { html, nothing } from '../vendor/lit/index.js';
import { repeat } from '../vendor/lit-html/directives/repeat.js';
import { ROOT, navigate } from '../api/address.js';
import { asApiError, exchange, exchangeBy, request } from '../api/api.js';
import { bytesOf, differs, escaped, folderOf, label, parameter, textOf } from '../api/bytes.js';
import { grantedParts, isGranted, ownGrants, rangeOf } from '../api/rights.js';
import { count, plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { crumbs } from '../components/parts.js';
import { LISTED_ROWS, listedPages } from './listing.js';
import './folder-dialogs.js';
import './key.js';
import './revert.js';
import './watch.js';

/** @typedef {'' | 'delete' | 'copy' | 'export' | 'import' | 'revert'} Task */

/** A search pauses after this time, so that a forgotten page does not read a whole tenant. */
const SEARCH_MS = 10_000;

class Keys extends Page {
  static properties = {
    ...Page.properties,
    query: { attribute: false },
    grants: { state: true },
    entries: { state: true },
    scanned: { state: true },
    isListing: { state: true },
    watching: { state: true },
    task: { state: true },
    deletion: { state: true },
  };

  constructor() {
    super();
    this.query = '';
    /** @type {Api['KeyGrant'][] | null} */
    this.grants = null;
    /** @type {import('./listing.js').Entry[] | null} */
    this.entries = null;
    /** The rest of the listing; null at its end. @type {ReturnType<typeof listedPages> | null} */
    this.rest = null;
    this.scanned = 0;
    this.isListing = false;
    this.pauseAt = 0;
    /** The address of what is listed. */
    this.listed = '';
    this.watching = false;
    /** The open dialog. @type {Task | 'undo'} */
    this.task = '';
    /** The last deletion of a folder. @type {import('./folder-dialogs.js').Deletion | null} */
    this.deletion = null;
    /** @type {import('../api/api.js').Exchange} */
    this.exchange = exchange;
    /** The tenant whose keys the cluster's staff reads; empty for the user's own. */
    this.tenant = '';
    /** Counts the changes of whole folders, after which the open key is read again. */
    this.changes = 0;
  }

  folder() {
    return parameter(this.query, 'prefix') ?? new Uint8Array();
  }

  search() {
    return new URLSearchParams(this.query).get('search') ?? '';
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (!changed.has('query')) return;
    const tenant = (this.session.isStaff() && new URLSearchParams(this.query).get('tenant')) || '';
    if (tenant !== this.tenant) {
      this.tenant = tenant;
      this.exchange = exchangeBy(
        async () => (await request('POST', `/admin/v1/tenants/${encodeURIComponent(tenant)}:read`)).access_token,
      );
    }
    if (this.listed === this.here()) return;
    this.listed = this.here();
    this.entries = null;
    // The browser's Back button works behind a dialog, which must not act on another folder than it has shown.
    this.task = '';
    this.load();
  }

  async load() {
    this.grants ??= (await this.attempt(() => ownGrants(this.session))) ?? null;
    if (!this.grants) return;
    this.rest = listedPages(this.exchange, this.grants, this.folder(), this.search());
    this.scanned = 0;
    await this.more([], Math.max(LISTED_ROWS, this.entries?.length ?? 0));
  }

  /**
   * @param {import('./listing.js').Entry[]} entries those listed so far
   * @param {number} wanted their number afterwards
   */
  async more(entries, wanted) {
    const { rest } = this;
    this.isListing = true;
    this.problem = null;
    this.pauseAt = performance.now() + SEARCH_MS;
    try {
      while (rest && this.rest && entries.length < wanted && performance.now() < this.pauseAt && this.isConnected) {
        const { value: page } = await rest.next();
        if (rest !== this.rest) return;
        this.entries = entries = [...entries, ...(page?.entries ?? [])];
        this.scanned += page?.scanned ?? 0;
        if (!page || page.isLast) this.rest = null;
      }
    } catch (failure) {
      if (rest !== this.rest) return; // Another listing has replaced this one.
      this.problem = asApiError(failure);
    }
    this.isListing = false;
  }

  /** @param {Uint8Array} prefix @param {string} [search] @param {Uint8Array} [key] */
  address(prefix, search, key) {
    return `${ROOT}/ui/keys?${this.tenant && `tenant=${encodeURIComponent(this.tenant)}&`}prefix=${escaped(prefix)}${
      search ? `&search=${escaped(bytesOf(search))}` : ''
    }${key ? `&key=${escaped(key)}` : ''}`;
  }

  /** The address of this listing. @param {Uint8Array} [key] to open beside it */
  here(key) {
    return this.address(this.folder(), this.search(), key);
  }

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  find(event) {
    event.preventDefault();
    const typed = String(new FormData(event.currentTarget).get('search'));
    // A pasted key begins with the folder, which a search leaves out.
    const folder = textOf(this.folder()) ?? '';
    const to = this.address(this.folder(), typed.startsWith(folder) ? typed.slice(folder.length) : typed);
    if (to === this.listed) this.load();
    else navigate(this, to);
  }

  /** @param {'read' | 'write'} verb @param {import('../api/rights.js').Range} range */
  may(verb, range) {
    return (verb === 'read' || !this.session.isReadOnly()) && isGranted(this.grants ?? [], verb, range);
  }

  mayCreate() {
    return !this.session.isReadOnly() && grantedParts(this.grants ?? [], 'write', rangeOf(this.folder())).length > 0;
  }

  render() {
    const prefix = this.folder();
    const key = parameter(this.query, 'key');
    const { tenant, deletion } = this;
    const mayRead = this.may('read', rangeOf(prefix));
    return html`<div class="section-head">
        <h1 id="keys">Keys of ${tenant || this.session.user?.tenant}</h1>
        <div class="maker">
          ${
            mayRead
              ? html`<button @click=${() => (this.watching = !this.watching)}>
                  ${icon(this.watching ? 'pause' : 'play')}${this.watching ? 'Stop watching' : 'Watch changes'}
                </button>`
              : nothing
          }
          ${this.mayCreate() ? html`<a class="button" href=${this.here(new Uint8Array())}>New key…</a>` : nothing}
        </div>
      </div>
      ${tenant ? html`<p class="facts-line">The tenant's audit log records that you have read its keys.</p>` : nothing}
      <div class="section-head folder-bar">
        ${this.path(prefix)}${mayRead && !this.search() ? this.tasks(prefix) : nothing}
      </div>
      ${this.notices()}
      <div role="status">
        ${
          deletion
            ? html`<p class="notice ok">
                ${icon('check')}<span>Deleted ${plural(deletion.keys, 'key')} of ${label(deletion.folder)}.</span>
                <button class="small" @click=${() => (this.task = 'undo')}>Undo…</button>
              </p>`
            : nothing
        }
      </div>
      ${this.watching && mayRead ? html`<q-watch .folder=${prefix} .exchange=${this.exchange}></q-watch>` : nothing}
      <div class="browser">
        <div class="listing">
          <form class="search" role="search" @submit=${this.find}>
            <label
              ><span class="sr">Search key names</span
              ><input
                name="search"
                type="search"
                maxlength="128"
                placeholder="Search key names${prefix.length > 0 ? ' in this folder' : ''}"
                autocomplete="off"
                autocapitalize="none"
                spellcheck="false"
                .value=${this.search()}
            /></label>
            <button>${icon('search')}Search</button>
          </form>
          ${this.entryList(prefix, key)} ${this.footer(prefix)}
        </div>
        ${
          key && this.grants
            ? repeat(
                [key],
                () => `${this.changes} ${this.here(key)}`,
                () =>
                  html`<q-key
                    .session=${this.session}
                    .exchange=${this.exchange}
                    .address=${this.here.bind(this)}
                    .key=${key}
                    .folder=${prefix}
                    @saved=${() => this.load()}
                    .mayWrite=${
                      key.length === 0
                        ? this.mayCreate()
                        : this.may('write', { start: key, end: Uint8Array.from([...key, 0]) })
                    }
                  ></q-key>`,
              )
            : nothing
        }
      </div>
      <div @closed=${() => (this.task = '')} @changed=${this.folderChanged}>${this.taskDialog(prefix)}</div>`;
  }

  /** @param {CustomEvent<import('./folder-dialogs.js').Deletion | null>} event */
  folderChanged({ detail }) {
    this.changes++;
    if (detail) this.deletion = detail;
    this.load();
  }

  /** @param {Uint8Array} prefix */
  tasks(prefix) {
    const button = (/** @type {Task} */ task, /** @type {string} */ words) =>
      html`<button class="small" @click=${() => (this.task = task)}>${words}…</button>`;
    const mayWrite = this.may('write', rangeOf(prefix));
    const mayCopy = !this.session.isReadOnly() && this.grants?.some((grant) => grant.verbs.includes('write'));
    return html`<div class="maker" role="group" aria-label="Folder">
      ${button('export', 'Export')}
      ${mayWrite ? html`${button('import', 'Import')}${button('revert', 'Revert')}` : nothing}
      ${mayCopy && prefix.length > 0 ? button('copy', 'Copy folder') : nothing}
      ${mayWrite && prefix.length > 0 ? button('delete', 'Delete folder') : nothing}
    </div>`;
  }

  /** @param {Uint8Array} prefix */
  taskDialog(prefix) {
    switch (this.task) {
      case 'delete':
        return html`<q-delete-folder .folder=${prefix} .exchange=${this.exchange}></q-delete-folder>`;
      case 'copy':
        return html`<q-copy-folder .folder=${prefix} .exchange=${this.exchange}></q-copy-folder>`;
      case 'export':
        return html`<q-export-folder .folder=${prefix} .exchange=${this.exchange}></q-export-folder>`;
      case 'import':
        return html`<q-import-folder .folder=${prefix} .exchange=${this.exchange}></q-import-folder>`;
      case 'revert':
        return html`<q-revert .folder=${prefix}></q-revert>`;
      case 'undo':
        return html`<q-revert
          .folder=${this.deletion?.folder}
          .undoes=${this.deletion?.position}
          @undone=${() => (this.deletion = null)}
        ></q-revert>`;
      default:
        return nothing;
    }
  }

  /** @param {Uint8Array} prefix */
  path(prefix) {
    /** @type {[string, string][]} */
    const all = this.tenant
      ? [
          [`${ROOT}/ui/tenants`, 'Tenants'],
          [`${ROOT}/ui/tenants/${encodeURIComponent(this.tenant)}`, this.tenant],
        ]
      : [];
    all.push([this.address(new Uint8Array()), 'All keys']);
    for (let from = 0; from < prefix.length;) {
      const folder = folderOf(prefix, from);
      all.push([
        this.address(folder ?? prefix),
        folder ? label(folder.slice(from, -1)) || '(empty)' : `${label(prefix.slice(from))}…`,
      ]);
      from = (folder ?? prefix).length;
    }
    return this.search() ? crumbs(all, 'Search') : crumbs(all.slice(0, -1), all[all.length - 1][1]);
  }

  /** @param {Uint8Array} prefix @param {Uint8Array | null} open */
  entryList(prefix, open) {
    const { entries } = this;
    if (!entries) return this.loading('Loading the keys');
    if (entries.length === 0) return this.rest ? nothing : html`<p class="empty">${this.whyEmpty(prefix)}</p>`;
    return html`<ul class="tree" aria-labelledby="keys">
      ${entries.map(
        ({ key, isFolder }) =>
          html`<li>
            <a
              href=${isFolder ? this.address(key) : this.here(key)}
              aria-current=${open && !isFolder && !differs(open, key) ? 'true' : nothing}
              >${icon(isFolder ? 'folder' : 'key')}<span>${label(key.slice(prefix.length)) || label(key)}</span></a
            >
          </li>`,
      )}
    </ul>`;
  }

  /** @param {Uint8Array} prefix */
  whyEmpty(prefix) {
    if (grantedParts(this.grants ?? [], 'read', rangeOf(prefix)).length === 0) {
      return 'Your roles allow you to read no keys here.';
    }
    if (this.search()) return 'No key name contains this text.';
    return prefix.length > 0 ? 'This folder is empty.' : 'This tenant has no keys yet.';
  }

  /** @param {Uint8Array} prefix */
  footer(prefix) {
    /** @type {import('./listing.js').Entry[]} */
    const entries = this.entries ?? [];
    const search = this.search();
    const typed = Uint8Array.from([...prefix, ...bytesOf(search)]);
    if (this.problem) return html`<button @click=${() => this.load()}>Try again</button>`;
    const proceed = () => (this.isListing ? (this.pauseAt = 0) : this.more(entries, entries.length + LISTED_ROWS));
    return html`<p role="status" class="facts-line">
        ${
          search && this.entries
            ? `Found ${count(entries.length)} among ${plural(this.scanned, 'key')}${this.rest ? ' so far' : ''}.`
            : ''
        }
      </p>
      ${
        this.rest && this.entries
          ? html`<button @click=${proceed}>${this.isListing ? 'Stop' : 'Show more'}</button>`
          : nothing
      }
      ${
        search
          ? html`<p class="facts-line">
              Open <code>${label(typed)}</code> <a href=${this.address(typed)}>as a prefix</a>, or
              <a href=${this.here(typed)}>as a key</a>, which may be deleted.
            </p>`
          : nothing
      }`;
  }
}

customElements.define('q-keys', Keys);
