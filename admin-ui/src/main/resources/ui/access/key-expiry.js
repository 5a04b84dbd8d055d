// @ts-check
// Warnings of API keys that expire soon.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { request } from '../api/api.js';
import { dateTime, duration, plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';

const WARNING_MS = 14 * 86_400_000;
/** The most that a tenant can have. */
const MAX_KEYS = 1_000;

/** @param {Api['ApiKey']} key */
const leftMs = (key) => (key.expires_at ? Date.parse(key.expires_at) - Date.now() : Infinity);

/** @param {Api['ApiKey']} key */
export function expiryCell(key) {
  if (!key.expires_at) return 'never';
  const left = leftMs(key);
  const mark =
    left > 0
      ? html`<span class="badge warn">${icon('warn')}Expires in ${duration(left)}</span>`
      : html`<span class="badge bad">${icon('stop')}Expired</span>`;
  return left < WARNING_MS
    ? html`${mark}<small class="sub">${dateTime(key.expires_at)}</small>`
    : dateTime(key.expires_at);
}

/** For owners. */
class ExpiringKeys extends Page {
  static properties = { ...Page.properties, keys: { state: true } };

  constructor() {
    super();
    /** @type {Api['ApiKey'][]} */
    this.keys = [];
  }

  async firstUpdated() {
    this.keys = (await this.attempt(() => request('GET', `/admin/v1/api-keys?limit=${MAX_KEYS}`)))?.items ?? [];
  }

  render() {
    if (this.problem) return html`<p class="facts-line">The expiry of API keys could not be checked.</p>`;
    const [first, ...others] = this.keys
      .filter((key) => leftMs(key) > 0 && leftMs(key) < WARNING_MS)
      .sort((a, b) => leftMs(a) - leftMs(b));
    if (!first) return nothing;
    const more = others.length > 0 ? `, and ${plural(others.length, 'other')} within 14 days` : '';
    const text = `The API key ${first.name} of ${first.username} expires in ${duration(leftMs(first))}${more}.`;
    return html`<p class="notice warn">
      ${icon('warn')}<span>${text} <a href="${ROOT}/ui/access">Replace it</a></span>
    </p>`;
  }
}

customElements.define('q-expiring-keys', ExpiringKeys);
