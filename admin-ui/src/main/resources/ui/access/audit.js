// @ts-check
// Who did what. The filters stand in the address.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT, navigate } from '../api/address.js';
import { exchange, request } from '../api/api.js';
import { download } from '../components/download.js';
import { count, dateTime, zonedTime } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { table } from '../components/parts.js';
import { auditDetails } from './audit-details.js';
import { ACTIONS, actionText } from './audit-text.js';

const FILTERS = /** @type {const} */ ([
  ['actor', 'Who', 'tenant/user'],
  ['action', 'Action', 'backup.*'],
  ['target', 'Target', 'tenant/acme'],
  ['result', 'Result', 'ok'],
  ['since', 'Since', '2h'],
  ['until', 'Until', '2026-12-31 14:05'],
]);
/** Any other result is an error's code. @type {Record<string, string>} */
const TONES = { ok: 'ok', begun: 'off' };
const PAGE_ROWS = 100;

/** The API reads a + as a plus sign. @param {URLSearchParams} query */
const encoded = (query) => query.toString().replaceAll('+', '%20');

class Audit extends Page {
  static properties = {
    ...Page.properties,
    query: { attribute: false },
    entries: { state: true },
    next: { state: true },
    head: { state: true },
  };

  constructor() {
    super();
    this.query = '';
    /** @type {Api['AuditLine'][] | null} */
    this.entries = null;
    this.next = '';
    /** @type {Api['AuditHead'] | null} */
    this.head = null;
    /** Counts requests: only the newest one's answer is shown. */
    this.turn = 0;
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('query')) this.load();
  }

  /** The filters that are set, as the API has them. */
  filters() {
    const given = new URLSearchParams(this.query);
    return new URLSearchParams(FILTERS.map(([name]) => [name, given.get(name) ?? '']).filter(([, text]) => text));
  }

  async load() {
    this.entries = null;
    await this.more('');
    if (this.problem) return;
    this.head = (await this.attempt(() => request('GET', '/admin/v1/audit/head'))) ?? null;
  }

  /** @param {string} token */
  async more(token) {
    const turn = ++this.turn;
    const query = this.filters();
    query.set('limit', String(PAGE_ROWS));
    if (token) query.set('page_token', token);
    const page = await this.attempt(() => request('GET', `/admin/v1/audit?${encoded(query)}`));
    if (!page || turn !== this.turn) return;
    this.entries = [...(token ? (this.entries ?? []) : []), ...page.items];
    this.next = page.next_page_token ?? '';
  }

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  filter(event) {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const typed = (/** @type {string} */ name) =>
      (name === 'since' || name === 'until' ? zonedTime : String)(String(form.get(name)));
    const query = new URLSearchParams(FILTERS.map(([name]) => [name, typed(name)]).filter(([, text]) => text));
    navigate(this, `${ROOT}/ui/audit${query.size > 0 ? `?${query}` : ''}`);
  }

  /** The lines as they are stored, each with the checksum of the one before. */
  async save() {
    await this.attempt(async () => {
      const query = this.filters();
      const response = await exchange('GET', `/admin/v1/audit?${encoded(query)}`, {
        headers: { Accept: 'application/x-ndjson' },
      });
      download('audit.ndjson', await response.blob());
    });
  }

  render() {
    const given = this.filters();
    return html`<div class="section-head">
        <h1 id="audit">Audit log</h1>
        <button @click=${() => this.save()}>Download</button>
      </div>
      <form class="inline filters" @submit=${this.filter}>
        ${FILTERS.map(
          ([name, label, hint]) =>
            html`<label
              >${label}
              <input
                name=${name}
                list=${name === 'action' ? 'actions' : nothing}
                placeholder=${hint}
                autocomplete="off"
                autocapitalize="none"
                spellcheck="false"
                .value=${given.get(name) ?? ''}
            /></label>`,
        )}
        <button>${icon('search')}Filter</button>
        <datalist id="actions">
          ${Object.keys(ACTIONS).map((action) => html`<option value=${action}></option>`)}
        </datalist>
      </form>
      ${this.notices()}
      ${
        this.head
          ? html`<p class="facts-line">
              ${count(this.head.sequence)} lines, each with the checksum of the one before. The last one's is
              <code>${this.head.digest.slice(0, 16)}…</code>: <code>quorate audit verify</code> checks the chain.
            </p>`
          : nothing
      }
      ${this.list()}
      ${this.next ? html`<button @click=${() => this.more(this.next)}>Show older entries</button>` : nothing}`;
  }

  list() {
    if (!this.entries) return this.loading('Loading the audit log');
    if (this.entries.length === 0) {
      return html`<p class="empty">
        ${this.next ? 'None of the newest entries matches the filter.' : 'No entry matches the filter.'}
      </p>`;
    }
    return table(
      'audit',
      [
        ['Time', (entry) => dateTime(entry.time, true)],
        [
          'Who',
          ({ actor }) =>
            html`<span class="name"
              >${actor.subject ? `${actor.tenant}/${actor.subject}` : (actor.address ?? 'unknown')}</span
            >`,
        ],
        [
          'Request',
          ({ action, target }) => html`${actionText(action, target)}<small class="sub">${action} ${target}</small>`,
          'whole',
        ],
        ['Result', ({ result }) => html`<span class="badge ${TONES[result] ?? 'bad'}">${result}</span>`],
        ['Details', ({ details }) => auditDetails(details ?? {}), 'whole'],
      ],
      this.entries,
    );
  }
}

customElements.define('q-audit', Audit);
