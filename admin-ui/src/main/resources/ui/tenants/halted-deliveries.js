// @ts-check
// Warnings of the tenant's halted deliveries, for the prefixes that the user may read.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { exchange } from '../api/api.js';
import { bytesOf, escaped, label } from '../api/bytes.js';
import { ownGrants } from '../api/rights.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { Digests, deliveriesWithHalts, instancesOf } from '../keys/delivery-state.js';
import { withDeadline } from '../keys/kv.js';

const REFRESH_MS = 30_000;

class HaltedDeliveries extends Page {
  static properties = { ...Page.properties, found: { state: true } };

  constructor() {
    super();
    /** @type {{halts: {prefix: Uint8Array, name: string, reason: string}[], isPartial: boolean} | undefined} */
    this.found = undefined;
    this.digests = new Digests();
    this.refreshMs = REFRESH_MS;
  }

  firstUpdated() {
    this.load();
  }

  async load() {
    this.found = await this.attempt(async () => {
      const send = withDeadline(exchange);
      const { deliveries, isPartial } = await deliveriesWithHalts(send, await ownGrants(this.session));
      const halts = [];
      for (const delivery of deliveries) {
        const [first] = instancesOf(delivery, await this.digests.of(send, delivery));
        if (first?.status === 'failed') halts.push({ ...first, prefix: bytesOf(delivery.prefix) });
      }
      return { halts, isPartial };
    });
  }

  render() {
    if (this.problem) return html`<p class="facts-line">Deliveries in stages could not be checked.</p>`;
    return html`${this.found?.halts.map(
      ({ prefix, name, reason }) =>
        html`<p class="notice bad">
          ${icon('stop')}<span
            >The delivery of <a href="${ROOT}/ui/keys?prefix=${escaped(prefix)}">${label(prefix)}</a> is halted, because
            it has failed on ${name}: ${reason}.</span
          >
        </p>`,
    )}
    ${this.found?.isPartial ? html`<p class="facts-line">Only the first deliveries were checked, so others can be halted.</p>` : nothing}`;
  }
}

customElements.define('q-halted-deliveries', HaltedDeliveries);
