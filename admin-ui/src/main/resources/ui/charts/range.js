// @ts-check
// The time range of a page's charts. It stands in the address, so that a link shows the same range.

import { html } from '../vendor/lit/index.js';

/** @type {Record<string, number>} */
const SECONDS = { '15m': 900, '1h': 3_600, '2h': 7_200, '24h': 86_400 };

export const DEFAULT_RANGE = '15m';

export function currentRange() {
  const given = new URLSearchParams(location.search).get('range') ?? '';
  return Object.hasOwn(SECONDS, given) ? given : DEFAULT_RANGE;
}

/** @param {string} range */
export function rangeSeconds(range) {
  return SECONDS[range];
}

/** @param {() => void} changed */
export function rangeSwitch(changed) {
  const choose = (/** @type {string} */ range) => {
    const address = new URL(location.href);
    address.searchParams.set('range', range);
    history.replaceState(history.state, '', address);
    changed();
  };
  return html`<div class="ranges" role="group" aria-label="Time range">
    ${Object.keys(SECONDS).map(
      (range) => html`<button aria-pressed=${range === currentRange()} @click=${() => choose(range)}>${range}</button>`,
    )}
  </div>`;
}
