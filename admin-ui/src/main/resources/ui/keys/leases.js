// @ts-check
// A tenant's locks and elections with their holders, and its leases with their keys.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { asApiError, request } from '../api/api.js';
import { bytesOf, escaped, label } from '../api/bytes.js';
import { plainAction } from '../components/actions.js';
import { count, dateTime, duration } from '../components/format.js';
import { Page } from '../components/page.js';
import { table } from '../components/parts.js';
import { authorText } from './author.js';
import { timeLeft } from './times.js';

/**
 * @typedef {Reply<'GET', '/v1/leases'>['items'][number]} Lease
 * @typedef {Api['QueuePlace'] & Partial<Pick<Api['ElectionLeader'], 'value'>>} Holder
 * @typedef {{kind: string, name: Api['QueueName'], holder: Holder, waiting: number}} Queue
 */

const REFRESH_MS = 5_000;
const SHOWN_QUEUES = 1_000;
const PAGE_ROWS = 100;
const SHOWN_KEYS = 20;

/** @returns {Promise<{queues: Queue[], isPartial: boolean}>} */
async function readQueues() {
  const [locks, elections] = await Promise.all([
    request('GET', `/v1/locks?limit=${SHOWN_QUEUES}`),
    request('GET', `/v1/elections?limit=${SHOWN_QUEUES}`),
  ]);
  return {
    queues: [
      ...locks.items.map((lock) => ({ kind: 'Lock', ...lock })),
      ...elections.items.map(({ name, leader, candidates }) => ({
        kind: 'Election',
        name,
        holder: leader,
        waiting: candidates - 1,
      })),
    ],
    isPartial: !!(locks.next_page_token || elections.next_page_token),
  };
}

/** @param {Holder} holder */
function holderCell({ user, api_key: apiKey, address, value, lease }) {
  const words = [
    user && authorText({ user, api_key: apiKey }),
    address && `from ${address}`,
    value && `as ${label(bytesOf(value)).slice(0, 100)}`,
  ];
  return html`${words.filter((word) => word).join(' ')} <small class="sub">lease ${lease}</small>`;
}

/** @param {Holder} holder */
function sinceCell({ since }) {
  if (!since) return '–';
  return html`${duration(Math.max(0, Date.now() - Date.parse(since)))}<small class="sub">${dateTime(since)}</small>`;
}

/** Opens a key beside the others of its folder. @param {Uint8Array} key */
function addressOf(key) {
  return `${ROOT}/ui/keys?prefix=${escaped(key.slice(0, key.lastIndexOf('/'.charCodeAt(0)) + 1))}&key=${escaped(key)}`;
}

/** @param {Lease} lease @param {Queue[]} queues */
function leaseCell({ id }, queues) {
  const held = queues.filter(({ holder }) => holder.lease === id);
  if (held.length === 0) return id;
  const { kind, name } = held[0];
  return html`${id}<small class="sub"
      >${kind === 'Lock' ? 'holds the lock' : 'leads the election'}
      ${label(bytesOf(name))}${held.length > 1 ? ` and ${count(held.length - 1)} more` : ''}</small
    >`;
}

class Leases extends Page {
  static properties = { ...Page.properties, read: { state: true }, attached: { state: true } };

  constructor() {
    super();
    /** @type {{queues: Queue[], isPartial: boolean, leases: Lease[], next?: string} | undefined} */
    this.read = undefined;
    /** The keys of one lease. @type {Pick<Reply<'GET', `/v1/leases/${string}`>, 'id' | 'keys'> | undefined} */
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
      const [queues, page] = await Promise.all([
        readQueues(),
        request('GET', `/v1/leases?limit=${PAGE_ROWS}${token && `&page_token=${token}`}`),
      ]);
      return { ...queues, leases: page.items, next: page.next_page_token };
    });
    if (token !== this.token) return;
    this.read = read;
    const shown = read?.leases.find(({ id }) => id === this.attached?.id);
    if (shown) await this.showKeys(shown.id, true);
  }

  /** @param {string} id @param {boolean} [isRefresh] */
  async showKeys(id, isRefresh) {
    const attached = await this.attempt(() =>
      request('GET', `/v1/leases/${id}?keys=true`).catch((failure) => {
        // A lease that has just ended has no keys, and leaves the list with the next refresh.
        if (asApiError(failure).status === 404) return { id, keys: [] };
        throw failure;
      }),
    );
    if (!isRefresh || this.attached?.id === id) this.attached = attached;
  }

  /** @param {string} id */
  revokeButton(id) {
    if (!this.session.mayChange(['owner', 'writer'])) return nothing;
    const effect =
      "All its keys are deleted, and its locks pass to the next waiter. The program that holds it may not notice at once. You can't undo this.";
    return html`<button
      class="small"
      aria-label="Revoke lease ${id}"
      @click=${() =>
        this.open(
          plainAction(`Revoke lease ${id}`, effect, 'DELETE', `/v1/leases/${id}`, `lease revoke ${id}`, {
            act: 'Revoke the lease',
            done: `Lease ${id} revoked`,
            word: 'revoke',
          }),
        )}
    >
      Revoke lease…
    </button>`;
  }

  /** @param {Lease} lease */
  keysOf({ id }) {
    if (this.attached?.id !== id) {
      return html`<button class="link" aria-label="Show keys of ${id}" @click=${() => this.showKeys(id)}>
        Show keys
      </button>`;
    }
    const keys = (this.attached.keys ?? []).map((key) => bytesOf(key));
    if (keys.length === 0) return 'None';
    return html`${keys
      .slice(0, SHOWN_KEYS)
      .map((key) => html`<div><a href=${addressOf(key)}>${label(key)}</a></div>`)}${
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
    const list = table(
      'locks',
      [
        ['Name', ({ name }) => label(bytesOf(name))],
        ['Kind', ({ kind }) => kind],
        ['Holder', ({ holder }) => holderCell(holder), 'whole'],
        ['Held for', ({ holder }) => sinceCell(holder)],
        ['Fencing token', ({ holder }) => holder.fencing_token, 'num'],
        ['Waiting', ({ waiting }) => count(waiting), 'num'],
        ['Actions', ({ holder }) => this.revokeButton(holder.lease), 'actions'],
      ],
      queues,
      { key: ({ kind, name, holder }) => JSON.stringify([kind, name, holder.lease]) },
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

  /** @param {{leases: Lease[], queues: Queue[], next?: string}} read */
  leases({ leases, queues, next }) {
    const list = table(
      'leases',
      [
        ['Lease', (lease) => leaseCell(lease, queues)],
        ['TTL', (lease) => duration(lease.ttl_ms), 'num'],
        ['Expires in', (lease) => timeLeft(lease.remaining_ms), 'num'],
        ['Keys', (lease) => this.keysOf(lease), 'whole'],
        ['Actions', ({ id }) => this.revokeButton(id), 'actions'],
      ],
      leases,
      { key: ({ id }) => id },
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
