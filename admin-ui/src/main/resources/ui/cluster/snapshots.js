// @ts-check
// A group's snapshots on all its nodes: the list and its actions. Loaded when the page opens and after each change;
// snapshots are not part of the live overview.

import { html, nothing } from '../vendor/lit/index.js';
import { asApiError, request } from '../api/api.js';
import { bytes, count, dateTime, list } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { asCommands, table } from '../components/parts.js';
import { rowMenu } from '../components/row-menu.js';
import { snapshotCommands, truncateLogAction } from './actions.js';
import { snapshotActions } from './snapshot-actions.js';

/** @typedef {Api['Group']} Group */

class Snapshots extends Page {
  static properties = {
    ...Page.properties,
    group: { attribute: false },
    items: { state: true },
    unanswered: { state: true },
    busy: { state: true },
    node: { state: true },
  };

  constructor() {
    super();
    /** @type {Group} */
    this.group;
    /** @type {Api['Snapshot'][] | null} */
    this.items = null;
    /** @type {string[]} */
    this.unanswered = [];
    this.busy = false;
    this.node = '';
  }

  connectedCallback() {
    super.connectedCallback();
    this.load();
  }

  path() {
    return /** @type {const} */ (`/admin/v1/groups/${encodeURIComponent(this.group.group_id)}/snapshots`);
  }

  async load() {
    try {
      const answer = await request('GET', this.path());
      this.items = answer.items;
      this.unanswered = answer.unanswered ?? [];
      this.problem = null;
    } catch (failure) {
      this.problem = asApiError(failure);
    }
  }

  /** @param {string} node */
  async create(node) {
    this.busy = true;
    this.outcome = '';
    try {
      const made = await request('POST', this.path(), { node });
      this.outcome = `Snapshot ${made.snapshot_id} is on ${made.node_id}: ${count(made.keys)} keys, ${bytes(made.size_bytes)}.`;
      await this.load();
    } catch (failure) {
      this.problem = asApiError(failure);
    } finally {
      this.busy = false;
    }
  }

  render() {
    const up = this.group.members.filter((member) => member.state === 'up');
    const node = up.some((member) => member.node_id === this.node)
      ? this.node
      : (this.group.leader ?? up[0]?.node_id ?? '');
    return html` <div class="section-head">
        <h2 id="snapshots">
          Snapshots ${this.items ? html`<span class="number">${this.items.length}</span>` : nothing}
        </h2>
        ${
          this.session.maySnapshot() && node
            ? this.maker(
                node,
                up.map((member) => member.node_id),
              )
            : nothing
        }
      </div>
      ${this.session.maySnapshot() && node ? asCommands(snapshotCommands(this.group.group_id, node)) : nothing}
      ${this.notices()}
      ${this.problem && !this.items ? html`<button class="small" @click=${() => this.load()}>Try again</button>` : nothing}
      ${
        this.unanswered.length > 0
          ? html`<p class="notice off">
              ${icon('unknown')}<span
                >${list(this.unanswered)} did not answer; snapshots kept there are not shown.</span
              >
            </p>`
          : nothing
      }
      ${this.list()}${this.dialog()}`;
  }

  /** @param {string} node @param {string[]} nodes */
  maker(node, nodes) {
    return html`<div class="maker">
      <label
        ><span class="sr">Node that makes the snapshot</span>
        <select
          @change=${(/** @type {Event & {target: HTMLSelectElement}} */ event) => (this.node = event.target.value)}
        >
          ${nodes.map(
            (id) =>
              html`<option value=${id} ?selected=${id === node}>
                on ${id}${id === this.group.leader ? ' (leader)' : ''}
              </option>`,
          )}
        </select>
      </label>
      <button aria-disabled=${this.busy} @click=${() => this.busy || this.create(node)}>
        ${icon('camera')}${this.busy ? 'Creating…' : 'Create snapshot'}
      </button>
      ${
        this.session.mayOperate()
          ? html`<button @click=${() => this.open(truncateLogAction(this.group.group_id))}>Truncate the logs…</button>`
          : nothing
      }
    </div>`;
  }

  /** @param {Api['Snapshot']} snapshot */
  menu(snapshot) {
    const { session } = this;
    const actions = snapshotActions(snapshot);
    return rowMenu(`${snapshot.snapshot_id} on ${snapshot.node_id}`, [
      ...(session.maySnapshot() ? [{ label: 'Verify…', choose: () => this.open(actions.verify) }] : []),
      ...(session.has(['admin']) ? [{ label: 'Download…', choose: () => this.open(actions.download) }] : []),
      ...(session.mayOperate() ? [{ label: 'Delete…', destroys: true, choose: () => this.open(actions.delete) }] : []),
    ]);
  }

  list() {
    if (!this.items) return this.loading('Loading the snapshots', 2);
    if (this.items.length === 0) {
      return html`<p class="empty">No snapshot yet. Each replica makes its own when its log has grown.</p>`;
    }
    return table(
      'snapshots',
      [
        ['Snapshot', (item) => item.snapshot_id],
        ['Node', (item) => item.node_id],
        ['Created', (item) => dateTime(item.created_at)],
        ['Term', (item) => count(item.term), 'num'],
        ['Revision', (item) => count(item.revision), 'num'],
        ['Keys', (item) => count(item.keys), 'num'],
        ['Size', (item) => bytes(item.size_bytes), 'num'],
        ['Checksum', (item) => html`<code title=${item.checksum}>${item.checksum.slice(0, 8)}</code>`],
        ['Actions', (item) => this.menu(item), 'actions'],
      ],
      this.items,
      { key: (item) => `${item.snapshot_id} ${item.node_id}` },
    );
  }
}

customElements.define('q-snapshots', Snapshots);
