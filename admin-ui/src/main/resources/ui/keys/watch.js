// @ts-check
// Changes of keys as they happen, the last ones first.

import { LitElement, html, nothing } from '../vendor/lit/index.js';
import { ApiError } from '../api/api.js';
import { bytesOf, escaped, label } from '../api/bytes.js';
import { nameViews } from '../api/names.js';
import { clock, count } from '../components/format.js';
import { refusal } from '../components/parts.js';
import { byAuthor } from './author.js';

/** @typedef {Api['Change'] & {at: Date}} Change */

const SHOWN = 50;
const RETRY_MS = 1_000;
const MAX_EVENT = 8 << 20;

/** @param {string} event */
function changesOf(event) {
  /** @type {Extract<Api['WatchEvent'], {event: 'change'}>['data']} */
  const data = JSON.parse(/^data: (.*)$/m.exec(event)?.[1] ?? '{"changes":[]}');
  return data.changes;
}

/** Emits `changed` when it has connected, and after each change. */
class Watch extends LitElement {
  static properties = {
    folder: { attribute: false },
    exchange: { attribute: false },
    changes: { state: true },
    problem: { state: true },
    hasBegun: { state: true },
  };

  constructor() {
    super();
    this.folder = new Uint8Array();
    /** @type {import('../api/api.js').Exchange} */
    this.exchange;
    /** @type {Change[]} */
    this.changes = [];
    /** @type {import('../api/api.js').ApiError | null} */
    this.problem = null;
    /** @type {AbortController | null} */
    this.reading = null;
    /** @type {string | null} */
    this.watched = null;
    this.hasBegun = false;
  }

  createRenderRoot() {
    return this;
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (this.watched === escaped(this.folder) && !changed.has('exchange')) return;
    this.watched = escaped(this.folder);
    this.start();
  }

  connectedCallback() {
    super.connectedCallback();
    nameViews.add(this);
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    nameViews.delete(this);
    this.reading?.abort();
  }

  async start() {
    this.reading?.abort();
    const reading = new AbortController();
    this.reading = reading;
    this.changes = [];
    this.hasBegun = false;
    this.problem = null;
    const position = { id: '' };
    while (!reading.signal.aborted) {
      try {
        await this.read(reading.signal, position);
      } catch (failure) {
        if (reading.signal.aborted) return;
        // A connection that breaks midway is a TypeError.
        this.problem =
          failure instanceof ApiError
            ? failure
            : new ApiError(0, 'no_answer', 'The gateway does not respond. Trying again…', '');
        if (this.problem.code === 'revision_compacted') position.id = '';
        else if ([401, 403].includes(this.problem.status)) return;
      }
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }

  /**
   * Reads until the stream ends, as it does with the access token.
   * @param {AbortSignal} signal
   * @param {{id: string}} position advanced with each event
   */
  async read(signal, position) {
    /** @type {Record<string, string>} */
    const headers = position.id ? { 'Last-Event-ID': position.id } : {};
    const response = await this.exchange('GET', `/v1/watch?prefix=${escaped(this.folder)}`, { signal, headers });
    this.problem = null;
    this.hasBegun = true;
    this.dispatchEvent(new Event('changed'));
    const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    while (reader) {
      const { value, done } = await reader.read();
      if (done || rest.length > MAX_EVENT) break;
      const events = (rest + value).split('\n\n');
      rest = events.pop() ?? '';
      for (const event of events) position.id = /^id: (.*)$/m.exec(event)?.[1] ?? position.id;
      const fresh = events
        .filter((event) => /^event: change$/m.test(event))
        .flatMap((event) => changesOf(event))
        .map((change) => ({ at: new Date(change.modified_at ?? Date.now()), ...change }));
      if (fresh.length === 0) continue;
      this.changes = [...fresh.reverse(), ...this.changes].slice(0, SHOWN);
      this.dispatchEvent(new Event('changed'));
    }
  }

  render() {
    return html`<section aria-labelledby="watch">
      <h2 id="watch">Changes${this.folder.length > 0 ? ` of keys that begin with ${label(this.folder)}` : ''}</h2>
      ${this.problem ? refusal(this.problem) : nothing}
      ${
        this.changes.length === 0
          ? html`<p class="empty">${this.hasBegun ? 'None since you began to watch.' : 'Connecting…'}</p>`
          : html`<ol class="changes">
              ${this.changes.map(
                (change) =>
                  html`<li>
                    <time>${clock(change.at)}</time><span>${change.type === 'put' ? 'written' : 'deleted'}</span>
                    <code>${label(bytesOf(change.key))}</code
                    ><small>revision ${count(change.mod_revision)}${byAuthor(change.modified_by)}</small>
                  </li>`,
              )}
            </ol>`
      }
    </section>`;
  }
}

customElements.define('q-watch', Watch);
