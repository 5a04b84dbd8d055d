// @ts-check
// The form under a group's replicas that changes its members: what, which node, and for a replacement by which.

import { html, nothing } from '../vendor/lit/index.js';
import { Page } from '../components/page.js';
import { memberAction } from './actions.js';

/** @typedef {Api['Group']} Group */

const KINDS = {
  add: 'Add a voter',
  learner: 'Add a learner',
  replace: 'Replace',
  remove: 'Remove',
  promote: 'Promote to voter',
  demote: 'Demote to learner',
  repair: 'Repair',
};

class MembersForm extends Page {
  static properties = {
    ...Page.properties,
    group: { attribute: false },
    nodes: { attribute: false },
    kind: { state: true },
    node: { state: true },
    spare: { state: true },
  };

  constructor() {
    super();
    /** @type {Group} */
    this.group;
    /** @type {Api['Node'][]} */
    this.nodes = [];
    /** @type {keyof typeof KINDS} */
    this.kind = 'replace';
    this.node = '';
    this.spare = '';
  }

  /** Those that the change can be about; what is broken comes first. */
  candidates() {
    const { members } = this.group;
    if (this.kind === 'add' || this.kind === 'learner') return this.outside();
    return members
      .filter((member) => (this.kind === 'promote' ? member.learner : this.kind === 'demote' ? !member.learner : true))
      .sort((a, b) => Number(a.state === 'up') - Number(b.state === 'up'))
      .map((member) => member.node_id);
  }

  outside() {
    return this.nodes
      .filter(
        (node) => node.state !== 'unreachable' && !this.group.members.some((member) => member.node_id === node.node_id),
      )
      .map((node) => node.node_id);
  }

  willUpdate() {
    const candidates = this.candidates();
    if (!candidates.includes(this.node)) this.node = candidates[0] ?? '';
    if (!this.outside().includes(this.spare)) this.spare = '';
  }

  /** @param {SubmitEvent} event */
  plan(event) {
    event.preventDefault();
    this.open(memberAction(this.kind, this.group.group_id, this.node, this.spare));
  }

  render() {
    return html`<form class="inline" @submit=${this.plan}>
        ${choice(
          'Change members',
          Object.entries(KINDS),
          this.kind,
          (value) => (this.kind = /** @type {keyof typeof KINDS} */ (value)),
        )}
        ${choice(
          'Node',
          this.candidates().map((id) => [id, id]),
          this.node,
          (value) => (this.node = value),
        )}
        ${
          this.kind === 'replace'
            ? choice(
                'Replace with',
                [['', 'Choose automatically'], ...this.outside().map((id) => [id, id])],
                this.spare,
                (value) => (this.spare = value),
              )
            : nothing
        }
        <button ?disabled=${!this.node}>Review the change…</button>
      </form>
      ${this.notices()}${this.dialog()}`;
  }
}

/** @param {string} label @param {string[][]} options @param {string} value @param {(value: string) => void} chosen */
function choice(label, options, value, chosen) {
  return html`<label
    >${label}<select
      @change=${(/** @type {Event & {currentTarget: HTMLSelectElement}} */ event) => chosen(event.currentTarget.value)}
    >
      ${options.map(([id, words]) => html`<option value=${id} .selected=${id === value}>${words}</option>`)}
    </select></label
  >`;
}

customElements.define('q-members', MembersForm);
