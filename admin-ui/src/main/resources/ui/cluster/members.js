// @ts-check
// The form under a group's replicas that changes its members: what, which nodes, and for a replacement by which.

import { html, nothing } from '../vendor/lit/index.js';
import { repeat } from '../vendor/lit-html/directives/repeat.js';
import { Page } from '../components/page.js';
import { addMembersAction, memberAction } from './actions.js';
import './add-node.js';

/** @typedef {Api['Group']} Group */

const KINDS = {
  add: 'Add voters',
  learner: 'Add learners',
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
    added: { state: true },
    isAddingNode: { state: true },
  };

  constructor() {
    super();
    /** @type {Group} */
    this.group;
    /** @type {Api['Node'][]} */
    this.nodes = [];
    /** @type {keyof typeof KINDS | ''} */
    this.kind = '';
    this.node = '';
    this.spare = '';
    /** The nodes that are chosen as new members. @type {string[]} */
    this.added = [];
    this.isAddingNode = false;
  }

  /** Those that the change can be about; what is broken comes first. */
  candidates() {
    const { members } = this.group;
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
    this.added = this.outside().filter((id) => this.added.includes(id));
    const candidates = this.candidates();
    if (!candidates.includes(this.node)) this.node = candidates[0] ?? '';
    if (!this.outside().includes(this.spare)) this.spare = '';
  }

  /** @param {SubmitEvent} event */
  plan(event) {
    event.preventDefault();
    const { kind, group } = this;
    if (!kind) return;
    this.open(
      kind === 'add' || kind === 'learner'
        ? addMembersAction(group.group_id, this.added, kind === 'learner')
        : memberAction(kind, group.group_id, this.node, this.spare),
    );
  }

  /** The fields of the chosen change. */
  fields() {
    const adds = this.kind === 'add' || this.kind === 'learner';
    if ((adds || this.kind === 'replace') && this.outside().length === 0) {
      return html`<p>Every node that is up is a member already.</p>
        <button type="button" @click=${() => (this.isAddingNode = true)}>Add node…</button>`;
    }
    return adds ? this.newMembers() : this.member();
  }

  newMembers() {
    const toggle = (/** @type {string} */ id) =>
      (this.added = this.added.includes(id) ? this.added.filter((other) => other !== id) : [...this.added, id]);
    return html`<fieldset>
        <legend>Nodes</legend>
        ${repeat(
          this.outside(),
          (id) => id,
          (id) =>
            html`<label class="check"
              ><input type="checkbox" .checked=${this.added.includes(id)} @change=${() => toggle(id)} />${id}</label
            >`,
        )}
      </fieldset>
      <button ?disabled=${this.added.length === 0}>Review the change…</button>`;
  }

  member() {
    return html`${choice(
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
      } <button ?disabled=${!this.node}>Review the change…</button>`;
  }

  render() {
    return html`<form class="inline" @submit=${this.plan}>
        ${choice(
          'Change members',
          [['', 'Choose a change'], ...Object.entries(KINDS)],
          this.kind,
          (value) => (this.kind = /** @type {keyof typeof KINDS | ''} */ (value)),
        )}
        ${this.kind ? this.fields() : nothing}
      </form>
      ${this.notices()}${this.dialog()}${this.isAddingNode ? html`<q-add-node .overview=${this.overview} @closed=${() => (this.isAddingNode = false)}></q-add-node>` : nothing}`;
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
