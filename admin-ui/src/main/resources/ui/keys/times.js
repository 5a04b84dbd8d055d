// @ts-check
// Ages and remaining times that advance while they are shown.

import { LitElement } from '../vendor/lit/index.js';
import { dateTime, duration } from '../components/format.js';

/** @type {Set<RelativeTime>} */
const shown = new Set();

setInterval(() => document.hidden || shown.forEach((time) => time.requestUpdate()), 1_000);

/** Rounds up to the last unit that is shown, so that a new TTL of two hours reads "2 h". @param {number} ms */
export function timeLeft(ms) {
  const unit = ms > 86_400_000 ? 3_600_000 : ms > 60_000 ? 60_000 : 1_000;
  return duration(Math.ceil(Math.max(0, ms) / unit) * unit);
}

/** When a key that was just read expires, by the browser's clock. @param {{expires_in_ms?: number}} row */
export function expiryOf({ expires_in_ms: ms }) {
  return ms === undefined ? undefined : Date.now() + ms;
}

/** "3 min ago", or with the attribute `left`, "2 h". */
class RelativeTime extends LitElement {
  static properties = { at: { attribute: false } };

  constructor() {
    super();
    /** Unix time in milliseconds. */
    this.at = 0;
  }

  createRenderRoot() {
    return this;
  }

  connectedCallback() {
    super.connectedCallback();
    shown.add(this);
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    shown.delete(this);
  }

  /** @param {Map<string, unknown>} changed */
  updated(changed) {
    if (changed.has('at')) this.title = dateTime(new Date(this.at).toISOString());
  }

  render() {
    const age = Date.now() - this.at;
    if (this.hasAttribute('left')) return timeLeft(-age);
    return age < 60_000 ? 'just now' : `${duration(age)} ago`;
  }
}

customElements.define('q-relative-time', RelativeTime);
