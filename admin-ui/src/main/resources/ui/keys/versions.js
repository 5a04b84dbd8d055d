// @ts-check
// The history of one key. A version is compared with the current value, or with the version before it, and restored.

import { html, nothing } from '../vendor/lit/index.js';
import { jsonOf } from '../api/api.js';
import { argument, bytesOf, encodedText, escaped, label, textOf } from '../api/bytes.js';
import { plainAction } from '../components/actions.js';
import { dateTime, plural } from '../components/format.js';
import { Page } from '../components/page.js';
import { skeleton } from '../components/parts.js';
import { byAuthor } from './author.js';
import { ttlOf } from './kv.js';
import { difference, syntaxOf, valueView } from './values.js';
import { keysText, readRules, ruleFor, setRuleAction } from './version-rules.js';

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
    comparesBefore: { state: true },
    rules: { state: true },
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
    /** The index of the version that is shown in full. Revisions can repeat in a restored tenant. */
    this.opened = -1;
    /** Whether that version is compared with the one before it, instead of the current value. */
    this.comparesBefore = false;
    /** Only owners can read them. @type {import('./version-rules.js').Rule[] | undefined} */
    this.rules = undefined;
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('current')) this.load();
  }

  tenant() {
    return this.session.user?.tenant ?? '';
  }

  async load() {
    await this.more('');
    if (this.session.isOwner() && !this.problem) this.rules = await this.attempt(() => readRules(this.tenant()));
  }

  /** @param {string} token */
  async more(token) {
    const { current } = this;
    const path = `/v1/history?key=${escaped(this.key)}${token && `&page_token=${token}`}`;
    const page = await this.attempt(
      async () => /** @type {History} */ (await jsonOf(await this.exchange('GET', path))),
    );
    if (!page || current !== this.current || (token && token !== this.next)) return;
    const open = this.versions?.[this.opened];
    this.versions = [...((token && this.versions) || []), .../** @type {Version[]} */ (page.items)];
    this.next = page.next_page_token ?? '';
    if (token) return;
    // The version that the user looks at stays open when the key changes.
    const same = this.versions.findIndex(({ revision, kept }) => revision === open?.revision && kept === open.kept);
    if (current && same >= 0) this.opened = same;
    else this.show(current ? -1 : this.versions.findIndex((version) => version.record));
  }

  /** @param {number} index */
  show(index) {
    this.opened = index;
    this.comparesBefore = false;
    // The version before the last one is on the next page.
    if (this.next && index + 1 === this.versions?.length) this.more(this.next);
  }

  askToPurge() {
    this.open(
      plainAction(
        `Purge the earlier versions of ${label(this.key)}`,
        "They are deleted permanently; a current value stays. Other keys keep their history, if all servers are upgraded. Each existing backup, and the change archive, may still have the key's earlier values.",
        'POST',
        '/v1/compact',
        `kv purge ${argument(this.key)}`,
        {
          act: 'Purge the versions',
          done: 'Earlier versions purged',
          word: 'purge',
          body: { key: encodedText(this.key) },
          fields: [],
        },
      ),
    );
  }

  render() {
    const { versions } = this;
    if (!versions) return this.problem ? this.notices() : skeleton('Loading the history', 1);
    const current = versions.findIndex(({ revision, kept }) => !kept && revision === this.current?.mod_revision);
    const mayPurge = this.session.mayOwn() && versions.some(({ record }, index) => record && index !== current);
    return html`<div class="section-head">
        <h3>History</h3>
        ${
          mayPurge
            ? html`<button class="small" @click=${() => this.askToPurge()}>Purge earlier versions…</button>`
            : nothing
        }
      </div>
      ${this.notices()}
      ${
        versions.length === 0
          ? html`<p>The history has no version of this key. A backup may have one.</p>`
          : html`<ol class="versions">
              ${versions.map((version, index) => this.entry(version, index, index === current))}
            </ol>`
      }
      ${
        this.next
          ? html`<button class="small" @click=${() => this.more(this.next)}>Show older versions</button>`
          : this.retention()
      }
      ${this.dialog()}`;
  }

  /** Says why the history ends, and offers a rule for the key's folder if none covers the key. */
  retention() {
    if (!this.rules) return nothing;
    const rule = ruleFor(this.rules, this.key);
    if (rule) {
      return html`<p class="facts-line">
        A rule keeps ${plural(rule.versions, 'version')} of ${keysText(rule.prefix)}.
      </p>`;
    }
    const prefix = this.key.slice(0, this.key.lastIndexOf('/'.charCodeAt(0)) + 1 || undefined);
    const offer = () => this.open(setRuleAction(this.tenant(), prefix));
    return html`<p class="facts-line">
      Earlier values are gone after the history window.
      ${
        this.session.mayOwn()
          ? html`<button class="link" @click=${offer}>Keep versions of ${label(prefix)}…</button>`
          : nothing
      }
    </p>`;
  }

  /** @param {Version} version @param {number} index @param {boolean} isCurrent */
  entry(
    { revision, time, modified_at: at = time, modified_by: author, kept, gap_after: hasGap, record },
    index,
    isCurrent,
  ) {
    const isOpen = index === this.opened;
    // A restore from a backup creates a key again, after its kept versions.
    const before = this.versions?.[index + 1]?.record;
    return html`<li>
      ${hasGap ? html`<p class="facts-line">Gap: the changes here were not kept.</p>` : nothing}
      <div class="version">
        <strong>${!record ? 'Deleted' : record.version === 1 && !before ? 'Created' : 'Changed'}</strong>
        <span
          >${at ? dateTime(at) : 'before the history window'}${byAuthor(author)}
          <small
            >revision ${revision}${kept ? ', kept' : ''}${record?.expires_in_ms === 0 ? ', ended' : ''}</small
          ></span
        >
        ${isCurrent ? html`<span class="badge off">Current</span>` : nothing}
        ${
          record &&
          html`<button
            class="small"
            aria-expanded=${isOpen}
            aria-label="Show revision ${revision}"
            @click=${() => this.show(isOpen ? -1 : index)}
          >
            Show
          </button>`
        }
      </div>
      ${isOpen && record ? this.details(record, before, isCurrent) : nothing}
    </li>`;
  }

  /** @param {Row} record @param {Row | undefined} before @param {boolean} isCurrent */
  details(record, before, isCurrent) {
    const value = bytesOf(record.value);
    const whole = valueView(value, syntaxOf(label(this.key), textOf(value)));
    const current = isCurrent ? null : this.current;
    const base = current && !(before && this.comparesBefore) ? current : before;
    const restored = isCurrent ? this.lastDifferent(record) : record;
    return html`${current && before ? this.comparisons() : nothing}
    ${
      base
        ? html`<p>
              <small
                >Changes from ${base === current ? 'the current value' : `revision ${base.mod_revision}`} to this
                version:</small
              >
            </p>
            ${difference(bytesOf(base.value), value)}
            <details class="commands">
              <summary>Show the whole value</summary>
              ${whole}
            </details>`
        : whole
    }
    ${this.mayRestore && restored ? this.restoreButton(restored) : nothing}`;
  }

  /** The value before the current one, unless a gap hides it. @param {Row} current */
  lastDifferent(current) {
    const lasts = (/** @type {Row} */ row) => !row.lease && row.expires_in_ms === undefined;
    const value = JSON.stringify(current.value);
    for (const { record, gap_after: hasGap } of this.versions?.slice(this.opened + 1) ?? []) {
      if (hasGap) break;
      if (!record) continue;
      if (JSON.stringify(record.value) !== value || (lasts(record) && !lasts(current))) {
        // It may have ended only because it is kept without its TTL, so an older value is no substitute.
        return record.expires_in_ms === 0 ? undefined : record;
      }
    }
    return undefined;
  }

  comparisons() {
    const button = (/** @type {string} */ words, /** @type {boolean} */ isBefore) =>
      html`<button
        class="small"
        aria-pressed=${this.comparesBefore === isBefore}
        @click=${() => (this.comparesBefore = isBefore)}
      >
        ${words}
      </button>`;
    return html`<div class="segments" role="group" aria-label="Compare">
      ${button('With the current value', false)}${button('With the version before', true)}
    </div>`;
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
