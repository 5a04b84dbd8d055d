// @ts-check
// A change of the cluster: first its plan, as the gateway makes it, then the act. What destroys something asks for the
// name of what it destroys.

import { html, nothing } from '../vendor/lit/index.js';
import { ApiError, asApiError, request } from '../api/api.js';
import { curl } from '../api/commands.js';
import { formValues, membersOf } from './actions.js';
import { Dialog } from './dialog.js';
import { fieldInput } from './fields.js';
import { bytes } from './format.js';
import { icon } from './icons.js';
import { asCommands } from './parts.js';

/**
 * @typedef {Partial<Api['Job'] & Api['MembershipPlan'] & Api['MovePlan']> & import('./secrets.js').SecretReply} ActionReply
 *   the members that the response to an action may have
 * @typedef {CustomEvent<ActionReply | null>} DoneEvent
 * @typedef {Record<string, any>} Members the values of a form's fields
 */

/**
 * @typedef {object} Action
 * @property {string} title
 * @property {string} act the words on its button
 * @property {string | ((reply: any) => string)} [done] the outcome, such as "Schedule saved", without a full stop;
 *   a function gets the response, or the job that has ended
 * @property {(job: ActionReply) => string} [advice] a sentence that follows the outcome of a job that has succeeded
 * @property {(members: Members) => Partial<Pick<Action, 'title' | 'act' | 'effect'>>} [reword] the dialog's words that
 *   depend on the form
 * @property {string} method
 * @property {string} path
 * @property {(members: Members) => string} [pathOf] replaces a path that depends on the form
 * @property {Record<string, string>} [headers]
 * @property {object} [body]
 * @property {string} [effect] in words; without it, the dialog requests the plan of a change of members
 * @property {string | ((members: Members) => string)} [word] what the user must type to confirm
 * @property {{label: string, member?: string}} [input] what the user types: a member of the body, or the path's end
 * @property {Field[]} [fields]
 * @property {boolean} [sendsChanges] whether only the fields that the user has changed are members, so that an edit
 *   keeps what others have changed meanwhile; a cleared field is null
 * @property {(members: Members, typed: string) => object} [shape] turns the members into those of the body
 * @property {(members: Members) => Record<string, string>} [conditions] headers that depend on the form
 * @property {(members: Members) => string} [warning]
 * @property {(typed: string, members: Members) => string} [taken] explains a failed `If-None-Match`
 * @property {(members: Members, send: () => Promise<unknown>) => Promise<unknown>} [send] replaces or wraps the request
 * @property {Preview} [preview]
 * @property {(plan: Api['GroupPlan'][]) => unknown} [planNote] precedes the plan of a change of members; it can delay
 *   the action with the event `waiting`
 * @property {string | ((members: Members, typed: string) => string)} cli what does the same, after `quorate`; empty
 *   if the CLI can't do it
 * @property {(members: Members) => string} [curl] for an action whose `send` makes other requests
 */

/**
 * @typedef {object} Preview the request for the plan of what the form says now
 * @property {string} path
 * @property {(members: Members, typed: string) => object | null} body null while the form lacks something
 * @property {(plan: any) => unknown} show
 */

/**
 * @typedef {object} Field a member of the body, which is left out when it is empty
 * @property {string} label
 * @property {string} member a path such as `quota.max_bytes` names the member of an object
 * @property {string} [value]
 * @property {string} [hint]
 * @property {'text' | 'time' | 'lines' | 'rows' | 'number' | 'list' | 'password' | 'check' | 'size' | 'duration' | 'grants'} [kind]
 * @property {boolean} [required]
 * @property {boolean} [isFolded] whether it is among the options that follow the plan
 * @property {(members: Members) => boolean} [applies] whether it is shown and sent, given the other fields
 * @property {string[][]} [choices] pairs of a value and its words
 * @property {(value: string) => Field[] | Promise<Field[]>} [dependents] the fields that follow a value of this one
 */

/** @typedef {{value: string, fields: Field[] | null}} Dependents */

/** A plan counts keys, so it is requested only after a pause in typing. */
const PREVIEW_DELAY_MS = 300;

/**
 * Emits `done` with the answer in its detail, or `outdated` with the problem when a condition has failed, and `closed`.
 */
class ChangeDialog extends Dialog {
  static properties = {
    ...Dialog.properties,
    action: { attribute: false },
    plan: { state: true },
    foreseen: { state: true },
    previewing: { state: true },
    typed: { state: true },
    isWaiting: { state: true },
    members: { state: true },
    dependents: { state: true },
  };

  constructor() {
    super();
    /** @type {Action} */
    this.action;
    /** @type {Api['GroupPlan'][] | null} */
    this.plan = null;
    /** Of an action with a preview. @type {Partial<Api['RestorePlan'] & Api['MovePlan']> | null} */
    this.foreseen = null;
    /** Whether the plan of the form's current values is still to come. */
    this.previewing = false;
    /** The body of the last request for a plan, as JSON. */
    this.previewed = 'null';
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    this.previewTimer = undefined;
    /** Settles with the last request for a plan. @type {Promise<unknown>} */
    this.lastPreview = Promise.resolve();
    /** @type {string | null} */
    this.planId = null;
    this.typed = '';
    /** The values of the fields. @type {Record<string, any>} */
    this.members = {};
    /** The same, as the commands show them. @type {Members} */
    this.shown = {};
    /** By the member that they follow; null while they are loaded. @type {Record<string, Dependents>} */
    this.dependents = {};
    this.isWaiting = false;
    this.addEventListener('input', () => this.readFields());
    this.addEventListener('waiting', (event) => (this.isWaiting = /** @type {CustomEvent<boolean>} */ (event).detail));
  }

  firstUpdated() {
    super.firstUpdated();
    this.focusCancel();
    this.readFields();
    // The first values decide which fields are shown, and so the dialog's height.
    this.updateComplete.then(() => this.isConnected && this.focusCancel());
    if (!this.action.effect) this.ask();
  }

  /** @param {Map<string, unknown>} changed */
  updated(changed) {
    if (changed.has('dependents')) this.readFields();
    // In a long form, the problem could be out of sight.
    if (changed.has('problem')) this.querySelector('[role=alert]')?.scrollIntoView({ block: 'nearest' });
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    clearTimeout(this.previewTimer);
  }

  /** Replaces the plan when the form has changed: a plan of other values would describe another action. */
  foresee() {
    const { preview } = this.action;
    const body = preview?.body(this.members, this.typed) ?? null;
    const json = JSON.stringify(body);
    if (!preview || json === this.previewed) return;
    this.previewed = json;
    // The options below the plan must not move while the user types.
    const shown = /** @type {HTMLElement | null} */ (this.querySelector('.preview'));
    shown?.style.setProperty('--last-height', `${shown.offsetHeight}px`);
    this.foreseen = null;
    this.planId = null;
    this.problem = null;
    this.previewing = body !== null;
    clearTimeout(this.previewTimer);
    if (!body) return;
    this.previewTimer = setTimeout(async () => {
      // An outdated request would take the nodes' time from this one.
      await this.lastPreview;
      if (json !== this.previewed || !this.isConnected) return;
      const pending = request('POST', preview.path, body).then(
        (foreseen) => ({ foreseen: /** @type {ChangeDialog['foreseen']} */ (foreseen), problem: this.problem }),
        (failure) => ({ foreseen: null, problem: asApiError(failure) }),
      );
      this.lastPreview = pending;
      const outcome = await pending;
      if (json === this.previewed) {
        Object.assign(this, outcome, { previewing: false, planId: outcome.foreseen?.plan_id ?? null });
      }
    }, PREVIEW_DELAY_MS);
  }

  readFields() {
    const form = new FormData(/** @type {HTMLFormElement} */ (this.querySelector('form')));
    for (const field of this.action.fields ?? []) this.loadDependents(field, String(form.get(field.member) ?? ''));
    const text = (/** @type {Field} */ field) => form.getAll(field.member).join();
    const all = membersOf(this.fields(), text);
    // A field that has just begun to apply is not in the form yet.
    const { members, shown } = formValues(
      this.action,
      this.fields().filter((field) => field.applies?.(all) ?? true),
      (field) => (field.applies && !this.querySelector(`[name="${field.member}"]`) ? (field.value ?? '') : text(field)),
    );
    this.members = members;
    this.shown = shown;
    this.foresee();
  }

  fields() {
    return (this.action.fields ?? []).flatMap((field) => [field, ...(this.dependents[field.member]?.fields ?? [])]);
  }

  /** Replaces the fields that follow a field whose value has changed. @param {Field} field @param {string} value */
  async loadDependents({ member, dependents }, value) {
    if (!dependents || this.dependents[member]?.value === value) return;
    const pending = { value, fields: null };
    this.dependents = { ...this.dependents, [member]: pending };
    this.problem = null;
    try {
      // The update removes the previous fields, so that their values do not carry over.
      const [fields] = await Promise.all([dependents(value), this.updateComplete]);
      if (this.dependents[member] === pending) this.dependents = { ...this.dependents, [member]: { value, fields } };
    } catch (failure) {
      if (this.dependents[member] === pending) this.problem = asApiError(failure);
    }
  }

  async ask() {
    const { method, path, body } = this.action;
    try {
      const answer = /** @type {Api['MembershipPlan']} */ (await request(method, `${path}?dry_run=true`, body));
      this.plan = answer.groups;
      this.planId = answer.plan_id;
    } catch (failure) {
      this.problem = asApiError(failure);
    }
  }

  /** Shows the current plan beside the reason why the last one was rejected. */
  async planAgain() {
    if (!this.action.preview) return this.ask();
    const { problem } = this;
    this.previewed = 'null';
    this.foresee();
    this.problem = problem;
  }

  submit() {
    const { previewed } = this;
    this.readFields();
    // A field can change without an event, and the user has not seen the plan of its new value.
    if (this.previewed !== previewed) return;
    return this.attempt(async () => {
      try {
        const answer = await this.send();
        this.close();
        this.emit('done', answer);
      } catch (failure) {
        await this.rejected(asApiError(failure));
      }
    }, true);
  }

  send() {
    const send = () => request(...this.requestOf(this.members, this.typed));
    return this.action.send ? this.action.send(this.members, send) : send();
  }

  /**
   * The request of a form with these values. The dialog sends it, and shows it as curl.
   * @param {Members} values @param {string} typed
   * @returns {Parameters<typeof curl>}
   */
  requestOf(values, typed) {
    const { method, path, pathOf, headers, conditions, body, input, fields, shape } = this.action;
    const members = this.asPlanned(values);
    const end = input && !input.member ? encodeURIComponent(typed) : this.planId ? `?plan_id=${this.planId}` : '';
    const named = input?.member ? { [input.member]: typed } : null;
    return [
      method,
      (pathOf?.(members) ?? path) + end,
      named || fields ? { ...body, ...(shape?.(members, typed) ?? members), ...named } : body,
      { ...headers, ...conditions?.(members) },
    ];
  }

  /** An age would mean a later time now than in the plan. @param {Members} members */
  asPlanned(members) {
    return this.foreseen?.at ? { ...members, at: this.foreseen.at } : members;
  }

  commands() {
    const { cli } = this.action;
    const typed = this.typed || 'NAME';
    const words = typeof cli === 'function' ? cli(this.asPlanned(this.shown), typed) : cli;
    return {
      cli: words && `quorate ${words}`,
      curl: this.action.curl?.(this.shown) ?? curl(...this.requestOf(this.shown, typed)),
    };
  }

  /** @param {ApiError} problem */
  async rejected(problem) {
    const { taken } = this.action;
    this.problem = problem;
    if (problem.status === 412) {
      if (!taken) {
        this.close();
        this.emit('outdated', problem);
        return;
      }
      this.problem = new ApiError(412, problem.code, taken(this.typed, this.members), problem.requestId);
    }
    if (this.planId) await this.planAgain(); // The plan may be void, since the cluster has changed.
  }

  render() {
    const { title, act, input, effect } = { ...this.action, ...this.action.reword?.(this.members) };
    const word = this.word();
    const isPlanned = !this.previewing && !this.foreseen?.obstacle && (effect || (this.plan && this.plan.length > 0));
    const isTyped = (!word || this.typed === word) && (!input || this.typed);
    const isChanged = !this.action.sendsChanges || Object.keys(this.members).length > 0;
    const isLoaded = Object.values(this.dependents).every(({ fields }) => fields);
    const note = this.plan?.length ? this.action.planNote?.(this.plan) : nothing;
    return this.frame(
      title,
      html`<div role="status">${effect ? html`<div class="plan">${effect}</div>` : [note, this.plans()]}</div>`,
      html`<button
        class="primary"
        ?disabled=${this.busy || this.isWaiting || !isPlanned || !isTyped || !isLoaded || !isChanged}
      >
        ${act}
      </button>`,
      () => this.submit(),
      this.form(),
      word && !input && !this.foreseen?.obstacle
        ? html`<div @focusin=${this.revealPlan}>${this.typedField(`Type ${word} to confirm`)}</div>`
        : nothing,
    );
  }

  /** The confirmation is always in sight, but what it confirms may be scrolled away. */
  revealPlan() {
    this.querySelector('.preview')?.scrollIntoView({ block: 'nearest' });
  }

  warnings() {
    const { foreseen } = this;
    const groups = this.plan ?? [];
    return [
      this.action.warning?.(this.members) ?? '',
      foreseen?.warning ? `Warning: ${foreseen.warning}.` : '',
      ...(foreseen?.warnings ?? []),
      ...groups.flatMap(({ group_id: id, warnings }) =>
        warnings.map((warning) => (groups.length > 1 ? `${id}: ${warning}` : warning)),
      ),
    ].filter((warning) => warning);
  }

  word() {
    const { word } = this.action;
    return typeof word === 'function' ? word(this.members) : word;
  }

  /** @param {string} label */
  typedField(label) {
    const type = (/** @type {Event & {currentTarget: HTMLInputElement}} */ event) =>
      (this.typed = event.currentTarget.value);
    return html`<label
      >${label}
      <input
        name="word"
        autocomplete="off"
        autocapitalize="none"
        spellcheck="false"
        .value=${this.typed}
        @input=${type}
      />
    </label>`;
  }

  form() {
    const { input, fields = [] } = this.action;
    const folded = fields.filter((field) => field.isFolded);
    const shown = (/** @type {Field} */ field) =>
      (field.applies?.(this.members) ?? true) ? fieldInput(field) : nothing;
    return html`${input ? this.typedField(input.label) : nothing}
      ${fields.filter((field) => !field.isFolded).map((field) => [field, ...(this.dependents[field.member]?.fields ?? [])].map(shown))}
      <div role="status">${this.preview()}</div>
      ${
        folded.length > 0
          ? html`<details class="options">
              <summary>More options</summary>
              ${folded.map(shown)}
            </details>`
          : nothing
      }
      ${asCommands(this.commands())}`;
  }

  preview() {
    if (!this.foreseen && !this.previewing) return nothing;
    return html`<div class="plan preview" aria-busy=${this.previewing}>
      ${this.foreseen ? this.action.preview?.show(this.foreseen) : 'Planning…'}
    </div>`;
  }

  plans() {
    if (!this.plan) return this.problem ? nothing : html`<p>Planning…</p>`;
    if (this.plan.length === 0) {
      return html`<p class="notice off">${icon('check')}<span>There is nothing to change.</span></p>`;
    }
    return this.plan.map(
      (group) =>
        html`<div class="plan">
          <div class="plan-step"><strong>${group.group_id}</strong> ${memberChange(group)}</div>
          <ul>
            <li>
              Node failures tolerated: ${group.failures_tolerated_before} now, ${group.failures_tolerated} afterwards.
            </li>
            ${
              group.copy_bytes > 0
                ? html`<li>${bytes(group.copy_bytes)} are copied. Reads and writes continue.</li>`
                : nothing
            }
          </ul>
        </div>`,
    );
  }
}

/** A voter that takes the place of another is told as a move. @param {Api['GroupPlan']} plan */
function memberChange({ voters, voters_before: before = [], learners }) {
  const left = before.filter((node) => !voters.includes(node));
  const joined = voters.filter((node) => !before.includes(node));
  if (left.length === 1 && joined.length === 1 && learners.length === 0) return `moves from ${left[0]} to ${joined[0]}`;
  return `will have the voters ${voters.join(', ')}${learners.length > 0 ? `, and the learners ${learners.join(', ')}` : ''}`;
}

customElements.define('q-change', ChangeDialog);
