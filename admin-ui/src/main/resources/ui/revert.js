// @ts-check
// The dialog that reverts the keys with a prefix: it lists the keys that would change, starts the job, and shows its result.

import { LitElement, html, nothing } from './vendor/lit/index.js';
import { isPassing, request } from './api.js';
import { bytesOf, label, textOf } from './bytes.js';
import { curl, quoted } from './commands.js';
import { count, dateTime, plural, timeHint, zonedTime } from './format.js';
import { icon } from './icons.js';
import { asCommands, refusal } from './parts.js';
import { asApiError } from './session.js';

/**
 * @typedef {import('./bytes.js').Text} Text
 * @typedef {{as_of: string | null, position: string, items: {key: Text, effect: string}[], next_start: Text | null}} Preview
 * @typedef {{job: {job_id: string, state: string, ended_at: string | null, progress: string | null, error: string | null,
 *   warning: string | null}, restored: number, deleted: number, skipped: number, undo_position: string}} Revert
 */

const PATH = '/admin/v1/reverts';
const FOLLOW_MS = 500;
/** Nothing holds the history until the job starts, so a preview must be short. */
const PREVIEW_MS = 10_000;
const PAGE_KEYS = 5_000;
const LISTED_KEYS = 10;
const EFFECTS = [['undelete', 'Brought back'], ['overwrite', 'Given the earlier value'], ['delete', 'Deleted, because created later'],
  ['skip', 'Skipped, because of a TTL or a lease']];

/** Emits `reverted` when the job has ended, and `closed`. */
class RevertDialog extends LitElement {
  static properties = { folder: { attribute: false }, plan: { state: true }, revert: { state: true }, problem: { state: true }, busy: { state: true } };

  constructor() {
    super();
    /** @type {Uint8Array} */
    this.folder;
    /** The preview of the form's current values. @type {{asOf: string | null, position: string, onlyDeleted: boolean,
     *   isPartial: boolean, effects: Map<string, {keys: number, first: Text[]}>} | null} */
    this.plan = null;
    /** @type {Revert | null} */
    this.revert = null;
    /** @type {import('./api.js').ApiError | null} */
    this.problem = null;
    this.busy = false;
  }

  createRenderRoot() {
    return this;
  }

  firstUpdated() {
    this.querySelector('dialog')?.showModal();
  }

  /** @param {string} before @param {boolean} onlyDeleted */
  body(before, onlyDeleted) {
    return { prefix: textOf(this.folder) ?? { base64: btoa(String.fromCharCode(...this.folder)) }, before, only_deleted: onlyDeleted };
  }

  /** @param {() => Promise<void>} work */
  async attempt(work) {
    this.busy = true;
    this.problem = null;
    try {
      await work();
    } catch (failure) {
      this.problem = asApiError(failure);
    } finally {
      this.busy = false;
    }
  }

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  preview(event) {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const onlyDeleted = form.has('only_deleted');
    /** @type {(before: string, start: Text | null) => Promise<Preview>} */
    const read = (before, start) => request('POST', `${PATH}:preview`, { ...this.body(before, onlyDeleted), start, limit: PAGE_KEYS });
    this.plan = null;
    return this.attempt(async () => {
      const first = await read(zonedTime(String(form.get('before'))), null);
      const effects = new Map();
      const endMs = performance.now() + PREVIEW_MS;
      let isPartial = false;
      for (let page = first; this.isConnected; page = await read(first.position, page.next_start)) {
        for (const { key, effect } of page.items) {
          const seen = effects.get(effect) ?? { keys: 0, first: [] };
          if (seen.keys++ < LISTED_KEYS) seen.first.push(key);
          effects.set(effect, seen);
        }
        isPartial = !!page.next_start;
        if (!isPartial || performance.now() > endMs) break;
      }
      this.plan = { asOf: first.as_of, position: first.position, onlyDeleted, isPartial, effects };
    });
  }

  /** @param {object} body */
  async start(body) {
    await this.attempt(async () => {
      this.revert = await request('POST', PATH, body);
    });
    while (this.revert && !this.revert.job.ended_at && this.isConnected && (!this.problem || isPassing(this.problem))) {
      const path = `${PATH}/${this.revert.job.job_id}`;
      await new Promise((resolve) => setTimeout(resolve, FOLLOW_MS));
      await this.attempt(async () => {
        this.revert = await request('GET', path);
      });
    }
    if (this.revert?.job.ended_at && this.isConnected) this.dispatchEvent(new Event('reverted'));
  }

  render() {
    const { plan, revert, busy } = this;
    const body = plan && this.body(plan.position, plan.onlyDeleted);
    const writes = [...plan?.effects ?? []].reduce((sum, [effect, { keys }]) => sum + (effect === 'skip' ? 0 : keys), 0);
    const prefix = textOf(this.folder) === null ? `--hex-key --prefix=${label(this.folder).slice(2)}` : `--prefix=${quoted(label(this.folder))}`;
    return html`<dialog class="confirm" aria-labelledby="revert-title" @close=${() => this.dispatchEvent(new Event('closed'))}>
      <form @submit=${this.preview} @input=${() => (this.plan = null)}>
        <h2 id="revert-title">Revert ${label(this.folder) || 'all keys'}</h2>
        ${revert ? nothing : html`<label>To the state before (an age, or a time from the audit log)
            <input name="before" required autocomplete="off" spellcheck="false" placeholder=${timeHint()} ?readonly=${busy}></label>
          <label>Only bring back deleted keys <input name="only_deleted" type="checkbox" ?disabled=${busy}></label>`}
        <div role="status">${revert ? outcome(revert) : busy && !plan ? html`<p>Comparing the keys…</p>` : this.differences()}</div>
        ${this.problem ? refusal(this.problem) : nothing}
        ${plan && body && !revert ? asCommands({
          cli: `quorate kv revert ${prefix} --before ${plan.position}${plan.onlyDeleted ? ' --only-deleted' : ''}`, curl: curl('POST', PATH, body) }) : nothing}
        <div class="buttons">
          <button type="button" @click=${() => this.querySelector('dialog')?.close()}>${revert ? 'Close' : 'Cancel'}</button>
          ${revert ? nothing : html`<button class=${writes > 0 ? '' : 'primary'} ?disabled=${busy}>Preview</button>`}
          ${body && (writes > 0 || plan?.isPartial) && !revert ? html`<button type="button" class="primary" ?disabled=${busy} @click=${() => this.start(body)}>Revert ${
            plan?.isPartial ? 'at least ' : ''}${plural(writes, 'key')}</button>` : nothing}
        </div>
      </form>
    </dialog>`;
  }

  differences() {
    const { plan } = this;
    if (!plan) return nothing;
    const state = plan.asOf ? dateTime(plan.asOf) : plan.position;
    if (plan.effects.size === 0 && !plan.isPartial) return html`<p>There is nothing to revert since ${state}. If keys are missing, choose an earlier time.</p>`;
    return html`<div class="plan">The keys return to their state of ${state}.${plan.isPartial ? ' The preview has compared only the first keys.' : ''}<ul>${EFFECTS.map(([effect, words]) => {
      const seen = plan.effects.get(effect);
      return seen && html`<li class=${effect === 'delete' ? 'warn' : ''}>${words} (${count(seen.keys)}): ${
        seen.first.map((key, i) => html`${i > 0 ? ', ' : ''}<code>${label(bytesOf(key))}</code>`)}${seen.keys > seen.first.length ? ', …' : ''}</li>`;
    })}</ul></div>`;
  }
}

/** @param {Revert} revert */
function outcome({ job, restored, deleted, skipped, undo_position: undo }) {
  if (!job.ended_at) return html`<p>Job ${job.job_id} is ${job.progress}. It continues if you close this dialog.</p>`;
  if (job.state !== 'ok') return html`<p role="alert" class="notice bad">${icon('stop')}<span>${job.error ?? job.warning ?? 'The revert was cancelled.'}</span></p>`;
  return html`<p class="notice ok">${icon('check')}<span>${count(restored)} restored, ${count(deleted)} deleted, ${count(skipped)} skipped.
    To undo this, revert to <code>${undo}</code>.</span></p>`;
}

customElements.define('q-revert', RevertDialog);
