// @ts-check
// The deliveries in stages that cover a folder or a key: their instances, and a halt with its two remedies.

import { html, nothing } from '../vendor/lit/index.js';
import { jsonOf } from '../api/api.js';
import { bytesOf, escaped, label, prefixOption } from '../api/bytes.js';
import { isGranted, rangeOf } from '../api/rights.js';
import { plainAction } from '../components/actions.js';
import { count, plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { badge, table } from '../components/parts.js';
import { Digests, deliveriesAbove, deliveryFolder, halts, instancesOf } from './delivery-state.js';
import { POLL_MS } from './follower.js';
import { single, withDeadline } from './kv.js';
import './revert.js';

/**
 * @typedef {import('./delivery-state.js').Delivery} Delivery
 * @typedef {import('./delivery-state.js').Instance} Instance
 */

const SHOWN_INSTANCES = 100;
/** A longer list would push the keys out of sight. */
const UNFOLDED_INSTANCES = 5;

/** It polls only while it shows a delivery. */
class Deliveries extends Page {
  static properties = {
    ...Page.properties,
    path: { attribute: false },
    shown: { state: true },
    reverted: { state: true },
  };

  constructor() {
    super();
    /** The open key, or else the folder. */
    this.path = '';
    /** @type {Api['KeyGrant'][]} */
    this.grants = [];
    /** @type {import('../api/api.js').Exchange} */
    this.exchange;
    /** Whether the page has stopped following its keys. */
    this.isPaused = false;
    /** @type {{delivery: Delivery, instances: Instance[]}[]} */
    this.shown = [];
    /** What the open dialog reverts. @type {{folder: Uint8Array, before: string} | null} */
    this.reverted = null;
    this.digests = new Digests();
    this.refreshMs = POLL_MS;
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (!changed.has('path')) return;
    this.shown = this.shown.filter(({ delivery }) => this.path.startsWith(delivery.prefix));
    this.reverted = this.action = this.problem = null;
    this.outcome = '';
    this.load();
  }

  async refresh() {
    if (!this.isPaused && (this.shown.length > 0 || this.problem)) await super.refresh();
  }

  async load() {
    const { path } = this;
    const exchange = withDeadline(this.exchange);
    const shown = await this.attempt(async () =>
      Promise.all(
        (await deliveriesAbove(exchange, this.grants, path)).map(async (delivery) => ({
          delivery,
          instances: instancesOf(delivery, await this.digests.of(exchange, delivery)),
        })),
      ),
    );
    if (shown && path === this.path) this.shown = shown;
  }

  /** @param {Uint8Array} folder */
  async revertLastChange(folder) {
    const changes = await this.attempt(
      async () =>
        /** @type {Reply<'GET', '/v1/changes'>} */ (
          await jsonOf(await this.exchange('GET', `/v1/changes?prefix=${escaped(folder)}&limit=1`))
        ),
    );
    if (changes) this.reverted = { folder, before: changes.items[0]?.modified_at ?? '' };
  }

  /** @param {Delivery} delivery */
  askToRetry(delivery) {
    const { prefix, record, revision } = delivery;
    const key = `${deliveryFolder(prefix)}record`;
    const halted = halts(delivery);
    const resumed = { ...record, turns: record.turns.filter((turn) => !halted.includes(turn)) };
    this.open(
      plainAction(
        `Retry the delivery of ${label(bytesOf(prefix))}`,
        'One instance tries the current values again. If its check passes, the others follow.',
        'PUT',
        `/v1/kv/${escaped(bytesOf(key))}`,
        `kv delivery ${prefixOption(bytesOf(prefix))} --retry`,
        {
          done: 'The delivery is resumed',
          body: resumed,
          headers: { 'If-Match': `"${revision}"` },
          send: () => single(this.exchange, { put: { key, value: JSON.stringify(resumed), if_match: [revision] } }),
        },
      ),
    );
  }

  /** @param {string} prefix */
  mayWrite(prefix) {
    return !this.session.isReadOnly() && isGranted(this.grants, 'write', rangeOf(bytesOf(prefix)));
  }

  render() {
    // The key browser reports an outage itself.
    if (this.shown.length === 0) return nothing;
    return html`${this.notices()}
    ${this.shown.map(({ delivery, instances }, index) => this.section(delivery, instances, `delivery-${index}`))}
    ${this.dialog()}
    ${
      this.reverted
        ? html`<q-revert
            .folder=${this.reverted.folder}
            .proposedTime=${this.reverted.before}
            @changed=${() => this.load()}
            @closed=${() => (this.reverted = null)}
          ></q-revert>`
        : nothing
    }`;
  }

  /** @param {Delivery} delivery @param {Instance[]} instances @param {string} id */
  section(delivery, instances, id) {
    if (instances.length === 0) return nothing;
    const failed = instances.find(({ status }) => status === 'failed');
    const current = instances.filter(({ status }) => status === 'current').length;
    return html`<div class="delivery">
      <div role="status">${failed ? this.halt(delivery, failed) : nothing}</div>
      <details ?open=${!!failed && instances.length <= UNFOLDED_INSTANCES}>
        <summary id=${id}>
          Delivery of ${label(bytesOf(delivery.prefix))} in stages: ${count(current)} of
          ${plural(instances.length, 'instance')} current
        </summary>
        ${table(
          id,
          [
            ['Instance', (instance) => instance.name],
            ['Status', (instance) => badge(instance.status)],
            ['Reason', (instance) => instance.reason || '–', 'whole'],
          ],
          instances.slice(0, SHOWN_INSTANCES),
          { key: (instance) => instance.id },
        )}
        ${instances.length > SHOWN_INSTANCES ? html`<p class="facts-line">Only the first ${SHOWN_INSTANCES} are listed.</p>` : nothing}
      </details>
    </div>`;
  }

  /** @param {Delivery} delivery @param {Instance} failed */
  halt(delivery, failed) {
    const { prefix } = delivery;
    return html`<p class="notice bad">
      ${icon('stop')}<span
        >The delivery of ${label(bytesOf(prefix))} is halted, because it has failed on ${failed.name}: ${failed.reason}.
        No further instance takes the values that are shown here.</span
      >
      ${this.mayWrite(prefix) ? html`<button class="small" @click=${() => this.revertLastChange(bytesOf(prefix))}>Revert the last change…</button>` : nothing}
      ${this.mayWrite(deliveryFolder(prefix)) ? html`<button class="small" @click=${() => this.askToRetry(delivery)}>Retry…</button>` : nothing}
    </p>`;
  }
}

customElements.define('q-deliveries', Deliveries);
