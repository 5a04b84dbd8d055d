// @ts-check
// A tenant's locks and elections with their holders, and its leases with their keys.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { exchange, request } from '../api/api.js';
import { bytesOf, differs, escaped, label, textOf } from '../api/bytes.js';
import { plainAction } from '../components/actions.js';
import { count, duration } from '../components/format.js';
import { Page } from '../components/page.js';
import { table } from '../components/parts.js';
import { scanPage } from './kv.js';

/**
 * @typedef {import('./kv.js').Row} Row
 * @typedef {Reply<'GET', '/v1/leases'>['items'][number]} Lease
 * @typedef {{kind: string, name: Uint8Array, places: Row[]}} Queue the first place holds it
 */

const REFRESH_MS = 5_000;
const MAX_PLACES = 2_000;
const PAGE_ROWS = 100;
const SHOWN_KEYS = 20;
/** The bytes of `}/` and a lease's 16 digits, with which the key of a place ends. */
const PLACE_END = 18;

/** @param {string} kind @param {string} prefix @returns {Promise<{queues: Queue[], isPartial: boolean}>} */
async function readQueues(kind, prefix) {
  const page = await scanPage(exchange, `prefix=${escaped(bytesOf(prefix))}&limit=${MAX_PLACES}`);
  /** @type {Queue[]} */
  const queues = [];
  for (const row of page.items) {
    const key = bytesOf(row.key);
    if (!/^\}\/[0-9a-f]{16}$/.test(textOf(key.slice(-PLACE_END)) ?? '')) continue;
    const name = key.slice(prefix.length, -PLACE_END);
    if (differs(name, queues.at(-1)?.name)) queues.push({ kind, name, places: [] });
    queues.at(-1)?.places.push(row);
  }
  // The holder of the last queue may be on the next page.
  if (page.next_page_token) queues.pop();
  queues.forEach(({ places }) => places.sort((a, b) => a.create_revision - b.create_revision));
  return { queues, isPartial: !!page.next_page_token };
}

class Leases extends Page {
  static properties = { ...Page.properties, read: { state: true }, attached: { state: true } };

  constructor() {
    super();
    /** @type {{queues: Queue[], isPartial: boolean, leases: Lease[], next?: string} | undefined} */
    this.read = undefined;
    /** The keys of one lease. @type {Reply<'GET', `/v1/leases/${string}`> | undefined} */
    this.attached = undefined;
    this.token = '';
    this.refreshMs = REFRESH_MS;
  }

  firstUpdated() {
    this.load();
  }

  async load(token = this.token) {
    this.token = token;
    const read = await this.attempt(async () => {
      const [locks, elections, page] = await Promise.all([
        readQueues('Lock', 'locks/{'),
        readQueues('Election', 'elections/{'),
        request('GET', `/v1/leases?limit=${PAGE_ROWS}${token && `&page_token=${token}`}`),
      ]);
      return {
        queues: [...locks.queues, ...elections.queues],
        isPartial: locks.isPartial || elections.isPartial,
        leases: page.items,
        next: page.next_page_token,
      };
    });
    if (token === this.token) this.read = read;
  }

  /** @param {string | undefined} id */
  revokeButton(id) {
    if (!id || !this.session.mayChange(['owner', 'writer'])) return nothing;
    const effect =
      "All its keys are deleted, and its locks pass to the next waiter. The program that holds it may not notice at once. You can't undo this.";
    return html`<button
      class="small"
      aria-label="Revoke lease ${id}"
      @click=${() =>
        this.open(
          plainAction(`Revoke lease ${id}`, effect, 'DELETE', `/v1/leases/${id}`, `lease revoke ${id}`, {
            act: 'Revoke the lease',
            word: 'revoke',
          }),
        )}
    >
      Revoke lease…
    </button>`;
  }

  /** @param {Lease} lease */
  keysOf({ id }) {
    const show = async () => (this.attached = await this.attempt(() => request('GET', `/v1/leases/${id}?keys=true`)));
    if (this.attached?.id !== id) {
      return html`<button class="link" aria-label="Show keys of ${id}" @click=${show}>Show keys</button>`;
    }
    const keys = (this.attached.keys ?? []).map((key) => bytesOf(key));
    if (keys.length === 0) return 'None';
    return html`${keys
      .slice(0, SHOWN_KEYS)
      .map((key) => html`<div><a href="${ROOT}/ui/keys?key=${escaped(key)}">${label(key)}</a></div>`)}${
      keys.length > SHOWN_KEYS ? 'and more' : ''
    }`;
  }

  render() {
    const { read } = this;
    return html`<h1>Locks and leases</h1>
      ${this.notices()}
      ${read ? html`${this.locks(read)} ${this.leases(read)}` : this.loading('Loading the locks and leases')}
      ${this.dialog()}`;
  }

  /** @param {{queues: Queue[], isPartial: boolean}} read */
  locks({ queues, isPartial }) {
    const holder = (/** @type {Row} */ { lease, value }) =>
      html`${label(bytesOf(value)).slice(0, 100)} <small>lease ${lease ?? '–'}</small>`;
    const list = table(
      'locks',
      [
        ['Name', ({ name }) => label(name)],
        ['Kind', ({ kind }) => kind],
        ['Holder', ({ places }) => holder(places[0]), 'whole'],
        ['Fencing token', ({ places }) => places[0].create_revision, 'num'],
        ['Waiting', ({ places }) => count(places.length - 1), 'num'],
        ['Actions', ({ places }) => this.revokeButton(places[0].lease), 'actions'],
      ],
      queues,
    );
    const none = isPartial
      ? nothing
      : html`<p class="empty">No lock is held. The locks of etcd's clients are among the keys of their leases.</p>`;
    return html`<section>
      <h2 id="locks">Locks and elections</h2>
      ${
        isPartial
          ? html`<p class="notice off">
              Only the first ones are shown. <a href="${ROOT}/ui/keys">The key browser</a> has all.
            </p>`
          : nothing
      }
      ${queues.length > 0 ? list : none}
    </section>`;
  }

  /** @param {{leases: Lease[], next?: string}} read */
  leases({ leases, next }) {
    const list = table(
      'leases',
      [
        ['Lease', ({ id }) => id],
        ['TTL', (lease) => duration(lease.ttl_ms), 'num'],
        ['Expires in', (lease) => duration(lease.remaining_ms), 'num'],
        ['Keys', (lease) => this.keysOf(lease), 'whole'],
        ['Actions', ({ id }) => this.revokeButton(id), 'actions'],
      ],
      leases,
    );
    return html`<section>
      <div class="section-head">
        <h2 id="leases">Leases</h2>
        <div class="maker">
          ${this.token ? html`<button class="small" @click=${() => this.load('')}>First page</button>` : nothing}
          ${next ? html`<button class="small" @click=${() => this.load(next)}>Next page</button>` : nothing}
        </div>
      </div>
      ${leases.length > 0 ? list : html`<p class="empty">There are no leases.</p>`}
    </section>`;
  }
}

customElements.define('q-leases', Leases);
