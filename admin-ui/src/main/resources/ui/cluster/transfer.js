// @ts-check
// Moving a group's leadership: first the plan, with what it changes and what it does not, then the act.

import { html, nothing } from '../vendor/lit/index.js';
import { request } from '../api/api.js';
import { Dialog } from '../components/dialog.js';
import { plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { asCommands } from '../components/parts.js';
import { transferCommands } from './actions.js';

/** @typedef {Api['Group']} Group */
/** @typedef {Api['Member']} Member */

/** Emits `done` with the new leader's node id in its detail, and `closed`. */
class TransferDialog extends Dialog {
  static properties = { ...Dialog.properties, group: { attribute: false }, target: { state: true } };

  constructor() {
    super();
    /** @type {Group} */
    this.group;
    this.target = '';
  }

  /** Voters that could lead, the most caught-up first. */
  candidates() {
    return this.group.members
      .filter((member) => member.state === 'up' && !member.learner && member.node_id !== this.group.leader)
      .sort((a, b) => a.lag_entries - b.lag_entries || a.node_id.localeCompare(b.node_id));
  }

  willUpdate() {
    if (!this.target) this.target = this.candidates()[0]?.node_id ?? '';
  }

  firstUpdated() {
    super.firstUpdated();
    this.focusCancel();
  }

  async transfer() {
    const group = encodeURIComponent(this.group.group_id);
    const answer = await request('POST', `/admin/v1/groups/${group}/leader:transfer`, { target: this.target });
    this.close();
    this.emit('done', answer.leader);
  }

  render() {
    const { group_id: id, leader } = this.group;
    const candidates = this.candidates();
    const chosen = candidates.find((member) => member.node_id === this.target);
    const content = html`<fieldset>
        <legend>New leader</legend>
        ${candidates.map((member) => this.choice(member))}
      </fieldset>
      ${
        chosen ? this.plan(chosen) : html`<p class="notice warn">${icon('warn')}<span>No other voter is up.</span></p>`
      }`;
    const button = html`<button class="primary" ?disabled=${this.busy || !chosen || !leader}>
      ${this.busy ? 'Transferring…' : `Transfer leadership to ${this.target}`}
    </button>`;
    return this.frame(
      `Transfer leadership of ${id}`,
      content,
      button,
      () => this.attempt(() => this.transfer()),
      chosen ? asCommands(transferCommands(id, chosen.node_id)) : nothing,
    );
  }

  /** @param {Member} member */
  choice(member) {
    const lag = member.lag_entries === 0 ? 'caught up' : `${plural(member.lag_entries, 'entry', 'entries')} behind`;
    return html`<label class="choice">
      <input
        type="radio"
        name="target"
        .value=${member.node_id}
        .checked=${member.node_id === this.target}
        @change=${() => (this.target = member.node_id)}
      />
      <span>${member.node_id}</span><small>${lag}</small>
    </label>`;
  }

  /** @param {Member} target */
  plan(target) {
    const voters = this.group.members.filter((member) => !member.learner).length;
    return html`<div class="plan">
      <div class="plan-step"><span>Now</span><strong>${icon('leader')}${this.group.leader}</strong> leads</div>
      <div class="plan-step">
        <span>Then</span><strong>${icon('leader')}${target.node_id}</strong> leads, ${this.group.leader} follows
      </div>
      <ul>
        <li>Writes wait for a moment while ${target.node_id} takes over.</li>
        <li>Voters stay the same (${voters}), and so does what may be lost (${this.group.failures_tolerated}).</li>
        ${
          target.lag_entries > 0
            ? html`<li class="warn">
                ${target.node_id} must first catch up ${plural(target.lag_entries, 'entry', 'entries')}.
              </li>`
            : nothing
        }
      </ul>
    </div>`;
  }
}

customElements.define('q-transfer', TransferDialog);
