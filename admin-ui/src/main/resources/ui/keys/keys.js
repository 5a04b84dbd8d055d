// @ts-check
// The key browser: a folder or the results of a search, and beside them the open key. The address has all three.

import { html, nothing } from '../vendor/lit/index.js';
import { repeat } from '../vendor/lit-html/directives/repeat.js';
import { ROOT, navigate } from '../api/address.js';
import { asApiError, exchange, exchangeBy, request } from '../api/api.js';
import { bytesOf, escaped, folderOf, label, parameter, startsWith, textOf } from '../api/bytes.js';
import { grantedParts, isGranted, ownGrants, rangeOf } from '../api/rights.js';
import { count, plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { crumbs } from '../components/parts.js';
import { entryTable } from './entry-table.js';
import { Follower } from './follower.js';
import { liveMark, staleNotice } from './freshness.js';
import { LISTED_ROWS, Listing, rangeQuery } from './listing.js';
import './delivery.js';
import './folder-dialogs.js';
import './key.js';
import './recent-changes.js';
import './revert.js';
import './watch.js';

/** @typedef {'' | 'delete' | 'copy' | 'export' | 'import' | 'revert'} Task */

const HIDES_VALUES_KEY = 'quorate.hides-values';

/** Whether this browser leaves the values out of lists, as for a shared screen. */
const hidesValues = () => localStorage.getItem(HIDES_VALUES_KEY) === 'yes';

class Keys extends Page {
  static properties = {
    ...Page.properties,
    query: { attribute: false },
    grants: { state: true },
    listing: { state: true },
    isEditing: { state: true },
    watching: { state: true },
    showsChanges: { state: true },
    task: { state: true },
    deletion: { state: true },
  };

  constructor() {
    super();
    this.query = '';
    /** @type {Api['KeyGrant'][] | null} */
    this.grants = null;
    /** @type {Listing | null} */
    this.listing = null;
    /** @type {Follower | null} */
    this.follower = null;
    /** The query of the follower's last watch. */
    this.watchedLast = '';
    /** Whether the open key's editor is shown, which then has the primary button. */
    this.isEditing = false;
    /** The address of what is listed. */
    this.listed = '';
    this.watching = false;
    this.showsChanges = false;
    /** The open dialog. @type {Task | 'undo'} */
    this.task = '';
    /** The last deletion of a folder. @type {import('./folder-dialogs.js').Deletion | null} */
    this.deletion = null;
    /** @type {import('../api/api.js').Exchange} */
    this.exchange = exchange;
    /** The tenant whose keys the cluster's staff reads; empty for the user's own. */
    this.tenant = '';
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    this.follower?.stop();
    this.listing?.pause();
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
    this.showsChanges = false; // The list would hide the key or folder that was opened.
    const tenant = (this.session.isStaff() && new URLSearchParams(this.query).get('tenant')) || '';
    if (tenant !== this.tenant) {
      this.tenant = tenant;
      this.exchange = exchangeBy(
        async () => (await request('POST', `/admin/v1/tenants/${encodeURIComponent(tenant)}:read`)).access_token,
      );
    }
    if (this.listed === this.here()) {
      if (this.watched() !== this.watchedLast) this.follower?.readNow();
      return;
    }
    this.listed = this.here();
    // The browser's Back button works behind a dialog, which must not act on another folder than it has shown.
    this.task = '';
    this.load();
  }

  async load() {
    this.listing?.pause();
    this.listing = null;
    this.follower?.stop();
    this.grants ??= (await this.attempt(() => ownGrants(this.session))) ?? null;
    const { grants } = this;
    if (!grants || !this.isConnected) return;
    this.follower?.stop(); // Another call may have started one meanwhile.
    this.follower = new Follower({
      exchange: this.exchange,
      watched: () => (this.watchedLast = this.watched()),
      read: () => Promise.all([this.readList(grants), this.openKey()?.catchUp()]),
      onStatus: () => this.requestUpdate(),
    });
  }

  openKey() {
    return /** @type {import('./key.js').Key | null} */ (this.querySelector('q-key'));
  }

  /** A tab has at most one watch. The page polls if the feed has it, or if one would not cover all that is shown. */
  watched() {
    const parts = grantedParts(this.grants ?? [], 'read', rangeOf(this.folder()));
    const key = parameter(this.query, 'key');
    const isKeyOutside = key && key.length > 0 && !startsWith(key, this.folder());
    return parts.length !== 1 || isKeyOutside || this.hasFeed() ? '' : rangeQuery(parts[0]);
  }

  hasFeed() {
    return this.watching && this.may('read', rangeOf(this.folder()));
  }

  switchFeed() {
    this.watching = !this.watching;
    this.follower?.readNow();
  }

  /** Shows the first listing page by page, and later ones only when they are complete. @param {Api['KeyGrant'][]} grants */
  async readList(grants) {
    const shown = this.listing;
    const fresh = new Listing(this.exchange, grants, this.folder(), this.search());
    if (!shown) {
      this.listing = fresh;
      this.more(fresh); // A long search must not hold up the open key.
      return;
    }
    if (shown.isTooLargeToFollow()) return;
    fresh.wanted = shown.wanted;
    await fresh.read(() => {
      fresh.wanted = shown.wanted;
      if (this.listing !== shown || !this.isConnected || (fresh.scanned > 0 && fresh.isTooLargeToFollow()))
        fresh.pause();
    });
    if (this.listing !== shown) return;
    shown.pause();
    this.listing = fresh;
    this.problem = null;
  }

  /** After the user's own change, even a large list is read again. */
  refreshList() {
    if (this.listing?.isTooLargeToFollow()) this.readAgain();
    else this.follower?.readNow();
  }

  readAgain() {
    const wanted = this.listing?.wanted ?? LISTED_ROWS;
    this.listing?.pause();
    this.listing = new Listing(this.exchange, this.grants ?? [], this.folder(), this.search());
    this.listing.wanted = wanted;
    this.more(this.listing);
  }

  /** @param {Listing} listing */
  async more(listing) {
    this.problem = null;
    this.requestUpdate();
    try {
      await listing.read(() => this.requestUpdate());
    } catch (failure) {
      const problem = asApiError(failure);
      if (listing === this.listing) this.problem = problem;
    }
    this.requestUpdate();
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
    const follower = this.problem ? null : this.follower;
    const mayRead = this.may('read', rangeOf(prefix));
    return html`<div class="section-head">
        <div class="title">
          <h1 id="keys">Keys of ${tenant || this.session.user?.tenant}</h1>
          ${follower ? liveMark(follower, this.listing, this.hasFeed()) : nothing}
        </div>
        <div class="maker">
          ${
            mayRead
              ? html`<button @click=${() => this.switchFeed()}>
                  ${icon(this.watching ? 'pause' : 'play')}${this.watching ? 'Stop watching' : 'Watch changes'}
                </button>`
              : nothing
          }
          ${this.mayCreate() ? html`<a class="button ${key && this.isEditing ? '' : 'primary'}" href=${this.here(new Uint8Array())}>New key…</a>` : nothing}
        </div>
      </div>
      ${tenant ? html`<p class="facts-line">The tenant's audit log records that you have read its keys.</p>` : nothing}
      <div class="section-head folder-bar">
        ${this.path(prefix)}
        <div class="maker" role="group" aria-label="Folder">
          <button class="small quiet" @click=${() => this.switchValues()}>
            ${hidesValues() ? 'Show' : 'Hide'} values
          </button>
          ${mayRead ? html`<button class="small quiet" aria-expanded=${this.showsChanges} @click=${() => (this.showsChanges = !this.showsChanges)}>Recent changes</button>` : nothing}
          ${mayRead && !this.search() ? this.tasks(prefix) : nothing}
        </div>
      </div>
      ${this.notices()}
      <div role="status">
        ${follower ? staleNotice(follower, this.listing, () => this.readAgain()) : nothing}
        ${
          deletion
            ? html`<p class="notice ok">
                ${icon('check')}<span>Deleted ${plural(deletion.keys, 'key')} of ${label(deletion.folder)}.</span>
                <button class="small" @click=${() => (this.task = 'undo')}>Undo…</button>
              </p>`
            : nothing
        }
      </div>
      ${this.deliveries(key?.length ? key : prefix)}
      ${this.hasFeed() ? html`<q-watch .folder=${prefix} .exchange=${this.exchange} @changed=${() => this.follower?.readSoon()}></q-watch>` : nothing}
      ${this.showsChanges && mayRead ? this.recentChanges(prefix) : nothing}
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
                () => this.here(key),
                () =>
                  html`<q-key
                    .session=${this.session}
                    .exchange=${this.exchange}
                    .address=${this.here.bind(this)}
                    .key=${key}
                    @editing=${(/** @type {CustomEvent<boolean>} */ event) => (this.isEditing = event.detail)}
                    .folder=${prefix}
                    @saved=${() => this.refreshList()}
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
    if (detail) this.deletion = detail;
    this.refreshList();
  }

  /** @param {Uint8Array} path */
  deliveries(path) {
    if (!this.grants) return nothing;
    return repeat(
      [this.tenant],
      (tenant) => tenant,
      () =>
        html`<q-deliveries
          .session=${this.session}
          .exchange=${this.exchange}
          .grants=${this.grants}
          .isPaused=${this.follower?.status === 'paused'}
          .path=${textOf(path) ?? ''}
          @changed=${() => this.refreshList()}
        ></q-deliveries>`,
    );
  }

  /** @param {Uint8Array} prefix */
  recentChanges(prefix) {
    return html`<q-recent-changes
      .folder=${prefix}
      .exchange=${this.exchange}
      .address=${this.here.bind(this)}
      .mayRevert=${this.may('write', rangeOf(prefix))}
      @changed=${() => this.refreshList()}
    ></q-recent-changes>`;
  }

  /** @param {Uint8Array} prefix */
  tasks(prefix) {
    const button = (/** @type {Task} */ task, /** @type {string} */ words) =>
      html`<button class="small quiet" @click=${() => (this.task = task)}>${words}…</button>`;
    const mayWrite = this.may('write', rangeOf(prefix));
    const mayCopy = !this.session.isReadOnly() && this.grants?.some((grant) => grant.verbs.includes('write'));
    return html`${button('export', 'Export')}
    ${mayWrite ? html`${button('import', 'Import')}${button('revert', 'Revert')}` : nothing}
    ${mayCopy && prefix.length > 0 ? button('copy', 'Copy folder') : nothing}
    ${mayWrite && prefix.length > 0 ? button('delete', 'Delete folder') : nothing}`;
  }

  /** @param {Uint8Array} prefix */
  taskDialog(prefix) {
    switch (this.task) {
      case 'delete':
        return html`<q-delete-folder
          .session=${this.session}
          .folder=${prefix}
          .exchange=${this.exchange}
        ></q-delete-folder>`;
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
    const entries = this.listing?.entries;
    if (!entries) return this.loading('Loading the keys');
    if (entries.length === 0) return this.listing?.rest ? nothing : html`<p class="empty">${this.whyEmpty(prefix)}</p>`;
    return entryTable(entries, {
      folder: prefix,
      open,
      showsValues: !hidesValues(),
      address: ({ key, isFolder }) => (isFolder ? this.address(key) : this.here(key)),
    });
  }

  switchValues() {
    localStorage.setItem(HIDES_VALUES_KEY, hidesValues() ? 'no' : 'yes');
    this.requestUpdate();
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
    const { listing } = this;
    const search = this.search();
    const typed = Uint8Array.from([...prefix, ...bytesOf(search)]);
    if (this.problem) return html`<button @click=${() => this.load()}>Try again</button>`;
    const proceed = () => {
      if (!listing || listing.isReading) return listing?.pause();
      listing.wanted = (listing.entries?.length ?? 0) + LISTED_ROWS;
      return this.more(listing);
    };
    return html`<p role="status" class="facts-line">
        ${
          search && listing?.entries
            ? `Found ${count(listing.entries.length)} among ${plural(listing.scanned, 'key')}${listing.rest ? ' so far' : ''}.`
            : ''
        }
      </p>
      ${
        listing?.rest && listing.entries
          ? html`<button @click=${proceed}>${listing.isReading ? 'Stop' : 'Show more'}</button>`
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
