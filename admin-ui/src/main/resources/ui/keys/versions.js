// @ts-check
// The history of one key. A version is compared with the current value before it is restored.

import { html, nothing } from '../vendor/lit/index.js';
import { jsonOf } from '../api/api.js';
import { bytesOf, escaped, label, textOf } from '../api/bytes.js';
import { dateTime } from '../components/format.js';
import { Page } from '../components/page.js';
import { skeleton } from '../components/parts.js';
import { ttlOf } from './kv.js';
import { difference, syntaxOf, valueView } from './values.js';

/** @typedef {import('./kv.js').Row} Row */
/** @typedef {Reply<'GET', '/v1/history'>} History */
/**
 * @typedef {Omit<History['items'][number], 'record'> & {record?: History['items'][number]['record'] & Row}} Version
 *   without a record: a deletion
 */

/** Emits `restore` with a record in its detail. */
class Versions extends Page {
  static properties = {
    ...Page.properties,
    current: { attribute: false },
    mayRestore: { attribute: false },
    versions: { state: true },
    opened: { state: true },
  };

  constructor() {
    super();
    /** @type {Uint8Array} */
    this.key;
    /** @type {import('../api/api.js').Exchange} */
    this.exchange;
    /** @type {Row | null} */
    this.current = null;
    this.mayRestore = false;
    /** @type {Version[] | null} */
    this.versions = null;
    this.next = '';
    /** The revision that is shown in full. */
    this.opened = 0;
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('current')) this.more('');
  }

  /** @param {string} token */
  async more(token) {
    const { current } = this;
    const path = `/v1/history?key=${escaped(this.key)}${token && `&page_token=${token}`}`;
    const page = await this.attempt(
      async () => /** @type {History} */ (await jsonOf(await this.exchange('GET', path))),
    );
    if (!page || current !== this.current || (token && token !== this.next)) return;
    this.versions = [...((token && this.versions) || []), .../** @type {Version[]} */ (page.items)];
    this.next = page.next_page_token ?? '';
    if (!token) this.opened = current ? 0 : (this.versions.find((version) => version.record)?.revision ?? 0);
  }

  render() {
    const { versions } = this;
    if (!versions) return this.problem ? this.notices() : skeleton('Loading the history', 1);
    if (versions.length === 0) return html`<p>The history has no version of this key. A backup may have one.</p>`;
    return html`<h3>History</h3>
      ${this.notices()}
      <ol class="versions">
        ${versions.map((version) => this.entry(version))}
      </ol>
      ${
        this.next
          ? html`<button class="small" @click=${() => this.more(this.next)}>Show older versions</button>`
          : nothing
      }`;
  }

  /** @param {Version} version */
  entry({ revision, time, record }) {
    const isCurrent = revision === this.current?.mod_revision;
    const isOpen = revision === this.opened;
    return html`<li>
      <div class="version">
        <strong>${!record ? 'Deleted' : record.version === 1 ? 'Created' : 'Changed'}</strong>
        <span>${time ? dateTime(time) : 'before the history window'} <small>revision ${revision}</small></span>
        ${
          isCurrent
            ? html`<span class="badge off">Current</span>`
            : record &&
              html`<button
                class="small"
                aria-expanded=${isOpen}
                aria-label="Show revision ${revision}"
                @click=${() => (this.opened = isOpen ? 0 : revision)}
              >
                Show
              </button>`
        }
      </div>
      ${isOpen && record ? this.details(record) : nothing}
    </li>`;
  }

  /** @param {Row} record */
  details(record) {
    const value = bytesOf(record.value);
    const whole = valueView(value, syntaxOf(label(this.key), textOf(value)));
    return html`${
      this.current
        ? html`<p><small>Changes from the current value to this version:</small></p>
            ${difference(bytesOf(this.current.value), value)}
            <details class="commands">
              <summary>Show the whole value</summary>
              ${whole}
            </details>`
        : whole
    }
    ${this.mayRestore ? this.restoreButton(record) : nothing}`;
  }

  /** @param {Row} record */
  restoreButton(record) {
    if (!this.current && (record.lease || ttlOf(record))) {
      return html`<p>This version had a TTL or a lease, so it is not restored.</p>`;
    }
    const restore = () => this.dispatchEvent(new CustomEvent('restore', { detail: record }));
    return html`<div class="buttons"><button @click=${restore}>Restore revision ${record.mod_revision}</button></div>`;
  }
}

customElements.define('q-versions', Versions);
