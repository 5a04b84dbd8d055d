// @ts-check
// Who did what. The filters stand in the address.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT, navigate } from '../api/address.js';
import { exchange, request } from '../api/api.js';
import { withName } from '../api/names.js';
import { download } from '../components/download.js';
import { count, dateTime, zonedTime } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { table } from '../components/parts.js';
import { auditDetails } from './audit-details.js';
import { ACTIONS, actionText } from './audit-text.js';

const FILTERS = /** @type {const} */ ([
  ['actor', 'User', 'tenant/user'],
  ['action', 'Action', 'backup.*'],
  ['target', 'Target', 'tenant/acme'],
  ['result', 'Result', 'Succeeded'],
  ['since', 'Since', '2h'],
  ['until', 'Until', '2026-12-31 14:05'],
]);
/** Any other result is an error's code. @type {Record<string, {tone: string, words: string}>} */
const RESULTS = {
  ok: { tone: 'ok', words: 'Succeeded' },
  begun: { tone: 'off', words: 'Started' },
  failed: { tone: 'bad', words: 'Failed' },
  cancelled: { tone: 'off', words: 'Cancelled' },
};
/** What the cluster logs by itself while it runs a job. */
const JOB_STEPS = 'job.advance,job.end';
const SIGN_INS = 'session.start,session.end,session.switch';
/** The entries that are hidden until requested: the name in the address, the label, and the actions. */
const SWITCHES = [
  ['sessions', 'Show sign-ins', SIGN_INS],
  ['steps', 'Show job steps', JOB_STEPS],
];
const PAGE_ROWS = 100;

/** The API reads a + as a plus sign. @param {URLSearchParams} query */
const encoded = (query) => query.toString().replaceAll('+', '%20');

/** The API's name of a result that is given in the words of the table. @param {string} text */
function resultCode(text) {
  return Object.keys(RESULTS).find((code) => RESULTS[code].words.toLowerCase() === text.toLowerCase()) ?? text;
}

/** @param {string} code */
const resultText = (code) => RESULTS[code]?.words ?? code;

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

  /** A filter for an action, a job or a failure shows everything that it matches. @param {string} name of a switch */
  needs(name) {
    const filters = this.filters();
    if (filters.has('action')) return true;
    return name === 'steps' ? !!filters.get('target')?.startsWith('job/') : (filters.get('result') ?? 'ok') !== 'ok';
  }

  /** @param {string} name of a switch */
  shows(name) {
    return this.needs(name) || new URLSearchParams(this.query).has(name);
  }

  /** @param {URLSearchParams} filters @param {string} [toggled] the switch that changes */
  show(filters, toggled) {
    const present = new URLSearchParams(this.query);
    for (const [name] of SWITCHES) {
      if (present.has(name) !== (name === toggled)) filters.set(name, 'true');
    }
    navigate(this, `${ROOT}/ui/audit${filters.size > 0 ? `?${filters}` : ''}`);
  }

  async load() {
    this.entries = null;
    this.next = '';
    await this.more('');
    if (this.problem) return;
    this.head = (await this.attempt(() => request('GET', '/admin/v1/audit/head'))) ?? null;
  }

  /** @param {string} token */
  async more(token) {
    const turn = ++this.turn;
    const query = this.filters();
    query.set('limit', String(PAGE_ROWS));
    const hidden = SWITCHES.filter(([name]) => !this.shows(name)).map(([, , actions]) => actions);
    if (hidden.length > 0) query.set('exclude_actions', hidden.join(','));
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
      (name === 'since' || name === 'until' ? zonedTime : name === 'result' ? resultCode : String)(
        String(form.get(name)),
      );
    const query = new URLSearchParams(FILTERS.map(([name]) => [name, typed(name)]).filter(([, text]) => text));
    this.show(query);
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
                list=${name === 'action' || name === 'result' ? `${name}s` : nothing}
                placeholder=${hint}
                autocomplete="off"
                autocapitalize="none"
                spellcheck="false"
                .value=${(name === 'result' ? resultText : String)(given.get(name) ?? '')}
            /></label>`,
        )}
        <button class="primary">${icon('search')}Filter</button>
        <datalist id="actions">
          ${Object.keys(ACTIONS)
            .sort()
            .map((action) => html`<option value=${action}></option>`)}
        </datalist>
        <datalist id="results">
          ${[...Object.keys(RESULTS), 'unauthenticated', 'permission_denied'].map((result) => html`<option value=${resultText(result)}></option>`)}
        </datalist>
      </form>
      <div class="maker">
        ${SWITCHES.map(([name, label]) => html`<label class="check"><input type="checkbox" .checked=${this.shows(name)} ?disabled=${this.needs(name)} @change=${() => this.show(this.filters(), name)} /> ${label}</label>`)}
      </div>
      ${this.notices()} ${this.list()}
      ${this.next ? html`<button @click=${() => this.more(this.next)}>Show older entries</button>` : nothing}
      ${
        this.head
          ? html`<p class="facts-line">
              Entries are chained by hashes, so <code>quorate audit verify</code> detects tampering. The latest is entry
              ${count(this.head.sequence)}, with the hash <code>${this.head.digest.slice(0, 16)}…</code>
            </p>`
          : nothing
      }`;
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
          'User',
          ({ actor }) =>
            html`<span class="name"
              >${actor.subject ? withName(`${actor.tenant}/${actor.subject}`, actor.display_name) : (actor.address ?? 'unknown')}</span
            >`,
        ],
        [
          'Action',
          ({ action, target, details }) =>
            html`${actionText(action, target, details)}<small class="sub">${action} ${target}</small>`,
          'whole',
        ],
        [
          'Result',
          ({ result }) => html`<span class="badge ${RESULTS[result]?.tone ?? 'bad'}">${resultText(result)}</span>`,
        ],
        ['Details', ({ action, details }) => auditDetails(action, details ?? {}), 'whole'],
      ],
      this.entries,
    );
  }
}

customElements.define('q-audit', Audit);
