// @ts-check
// The gateways, and how many more connections and watches each admits.

import { html, nothing } from '../vendor/lit/index.js';
import { byName, count, duration } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { badge, findingList, meter, table } from '../components/parts.js';

/**
 * @typedef {Api['GatewayList']['items'][number]} Gateway
 * @typedef {import('../api/live.js').Overview} Overview
 */

/** @param {Gateway['connections']} usage */
function used(usage) {
  return usage
    ? html`${meter(usage.open, usage.limit, count)}<small class="sub">room for ${count(usage.room)}</small>`
    : '–';
}

/** Says why a gateway has no figures. @param {Gateway} gateway */
function note({ silent_ms: silentMs, connections }) {
  if (typeof silentMs === 'number') return `Its last report was ${duration(silentMs)} ago.`;
  return connections ? '' : 'It runs an earlier release, which reports no figures.';
}

/** @param {Gateway[]} gateways */
function gatewayTable(gateways) {
  return table(
    'gateways',
    [
      ['Gateway', (gateway) => gateway.name],
      ['State', (gateway) => badge(gateway.state)],
      ['Version', (gateway) => gateway.version ?? '–'],
      ['Connections', (gateway) => html`<div>${used(gateway.connections)}</div>`],
      ['Watches', (gateway) => html`<div>${used(gateway.watches)}</div>`],
    ],
    gateways.toSorted((a, b) => byName(a.name, b.name)),
    { isDim: (gateway) => typeof gateway.silent_ms === 'number', note },
  );
}

class Gateways extends Page {
  render() {
    const { gateways, health } = /** @type {Overview} */ (this.overview);
    // During an upgrade, the live stream can come from a gateway of an earlier release.
    const { items, warnings } = gateways ?? {
      items: [],
      warnings: ['This gateway runs an earlier release, which lists no gateways.'],
    };
    const findings = health.findings.filter(({ code }) => code === 'gateway_nearly_full');
    return html`<div class="section-head"><h1 id="gateways">Gateways</h1></div>
      ${warnings.map((warning) => html`<p class="notice warn">${icon('warn')}<span>${warning}</span></p>`)}
      ${items.length > 0 ? gatewayTable(items) : nothing}
      ${
        findings.length > 0
          ? html`<section aria-labelledby="findings">
              <h2 id="findings">Needs attention <span class="number">${findings.length}</span></h2>
              ${findingList(findings)}
            </section>`
          : nothing
      }`;
  }
}

customElements.define('q-gateways', Gateways);
