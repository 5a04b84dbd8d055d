// @ts-check
// The dialog that reverts the keys of a folder, or of several prefixes and patterns: it lists the keys that would change,
// starts the job, and shows its result.

import { html, nothing } from '../vendor/lit/index.js';
import { isPassing, request } from '../api/api.js';
import { bytesOf, encodedText, label, prefixOption } from '../api/bytes.js';
import { curl, options } from '../api/commands.js';
import { membersOf } from '../components/actions.js';
import { Dialog } from '../components/dialog.js';
import { fieldInput } from '../components/fields.js';
import { count, dateTime, plural, timeHint, zonedTime } from '../components/format.js';
import { icon } from '../components/icons.js';
import { NAMED_KEYS, asCommands, firstNames } from '../components/parts.js';
import {
  PAUSE_FIELDS,
  SELECTION_FIELDS,
  addMatches,
  matchList,
  selectionOptions,
  selectors,
} from '../components/selection.js';

/**
 * @typedef {Api['Key']} Text
 * @typedef {Api['Revert']} Revert
 */

const PATH = '/admin/v1/reverts';
const FOLLOW_MS = 500;
/** Nothing holds the history until the job starts, so a preview must be short. */
const PREVIEW_MS = 10_000;
const PAGE_KEYS = 5_000;
const EFFECTS = [
  ['undelete', 'To bring back'],
  ['overwrite', 'To give the earlier value'],
  ['delete', 'To delete, because created later'],
  ['skip', 'To skip, because the earlier version is lost'],
  ['undecided', 'Undecided, because the earlier state was not kept'],
];

/** Emits `changed` when the job has ended, and `undone` if it is closed after a success. */
class RevertDialog extends Dialog {
  static properties = {
    ...Dialog.properties,
    plan: { state: true },
    revert: { state: true },
    skips: { state: true },
    choices: { state: true },
  };

  constructor() {
    super();
    /** @type {Uint8Array} */
    this.folder;
    /** The keys that are reverted instead of the folder's, if it names any.
     * @type {import('../components/selection.js').Selection} */
    this.selection = {};
    /** The preview of the form's current values. @type {{asOf: string | null, position: string, onlyDeleted: boolean,
     *   isPartial: boolean, warning: string | null, effects: Map<string, {keys: number, first: Text[]}>,
     *   matches: Api['KeyMatch'][]} | null} */
    this.plan = null;
    /** @type {Revert | null} */
    this.revert = null;
    /** The time that the dialog fills in and previews when it opens; empty for none. */
    this.proposedTime = '';
    /** The position before the deletion that this dialog undoes; empty if the user chooses a time. */
    this.undoes = '';
    /** The position before the revert that the dialog has just made, once it undoes that revert. */
    this.undoesRevert = '';
    /** Whether the user has agreed to skip the undecided keys of the preview. */
    this.skips = false;
    /** The request's members about the tenant's pause. @type {Record<string, true | undefined>} */
    this.choices = {};
    this.addEventListener('input', () => (this.plan = null));
    this.addEventListener(
      'closed',
      () => (this.undoesRevert || this.revert?.job.state === 'ok') && this.emit('undone'),
    );
  }

  firstUpdated() {
    super.firstUpdated();
    if (this.undoes) this.previewUndo();
    else if (this.proposedTime) {
      const input = /** @type {HTMLInputElement} */ (this.querySelector('[name=before]'));
      input.value = this.proposedTime;
      input.form?.requestSubmit();
    }
  }

  previewUndo() {
    return this.preview(this.undoesRevert || this.undoes, !this.undoesRevert);
  }

  /** @param {string} before @param {boolean} onlyDeleted */
  body(before, onlyDeleted) {
    const folder = this.folder.length > 0 ? { prefix: encodedText(this.folder) } : { all_keys: true };
    const keys = this.hasSelection() ? this.selection : folder;
    return { ...keys, before, only_deleted: onlyDeleted };
  }

  hasSelection() {
    return selectors(this.selection).length > 0;
  }

  /** @param {FormData} form */
  previewChoice(form) {
    this.selection = membersOf(SELECTION_FIELDS, ({ member }) => String(form.get(member) ?? ''));
    return this.preview(zonedTime(String(form.get('before'))), form.has('only_deleted'));
  }

  /** @param {string} before @param {boolean} onlyDeleted */
  preview(before, onlyDeleted) {
    /** @type {(before: string, start: Text | null) => Promise<Api['RevertPreview']>} */
    const read = (before, start) =>
      request('POST', `${PATH}:preview`, { ...this.body(before, onlyDeleted), start, limit: PAGE_KEYS });
    this.plan = null;
    this.skips = false;
    return this.attempt(async () => {
      const first = await read(before, null);
      const effects = new Map();
      const matches = new Map();
      const endMs = performance.now() + PREVIEW_MS;
      let isPartial = false;
      for (let page = first; this.isConnected; page = await read(first.position, page.next_start)) {
        for (const { key, effect } of page.items) {
          const seen = effects.get(effect) ?? { keys: 0, first: [] };
          if (seen.keys++ < NAMED_KEYS) seen.first.push(key);
          effects.set(effect, seen);
        }
        addMatches(matches, page.matched_prefixes ?? []);
        isPartial = !!page.next_start;
        if (!isPartial || performance.now() > endMs) break;
      }
      this.plan = {
        asOf: first.as_of,
        position: first.position,
        onlyDeleted,
        isPartial,
        warning: first.warning,
        effects,
        matches: [...matches.values()],
      };
    });
  }

  /** @param {string} position before the revert */
  async undo(position) {
    this.revert = null;
    this.undoesRevert = position;
    await this.previewUndo();
    await this.updateComplete;
    if (this.isConnected) this.focusCancel();
  }

  /** @param {object} body */
  async start(body) {
    await this.attempt(async () => {
      this.revert = await request('POST', PATH, body);
    });
    while (this.revert && !this.revert.job.ended_at && this.isConnected && (!this.problem || isPassing(this.problem))) {
      const { job_id: id } = this.revert.job;
      await new Promise((resolve) => setTimeout(resolve, FOLLOW_MS));
      await this.attempt(async () => {
        this.revert = await request('GET', `${PATH}/${id}`);
      });
    }
    if (this.revert?.job.ended_at && this.isConnected) this.emit('changed');
  }

  render() {
    const { plan, revert, busy } = this;
    const body = plan && {
      ...this.body(plan.position, plan.onlyDeleted),
      ...(this.skips && { skip_undecided: true }),
      ...this.choices,
    };
    const isUndecided = !!plan && (plan.effects.has('undecided') || !!plan.warning);
    const writes = [...(plan?.effects ?? [])].reduce(
      (sum, [effect, { keys }]) => sum + (effect === 'skip' || effect === 'undecided' ? 0 : keys),
      0,
    );
    const chooses = !revert && !this.undoes && !this.undoesRevert;
    const verb = this.undoesRevert ? 'Undo the revert of' : this.undoes ? 'Undo the deletion of' : 'Revert';
    return this.frame(
      `${verb} ${this.hasSelection() ? 'the selected keys' : label(this.folder) || 'all keys'}`,
      html` ${
          chooses
            ? html`<label
                  >To the state before (an age, a time from the audit log, or a position)
                  <input
                    name="before"
                    required
                    autocomplete="off"
                    spellcheck="false"
                    placeholder=${timeHint()}
                    ?readonly=${busy}
                /></label>
                <label class="check"
                  ><input name="only_deleted" type="checkbox" ?disabled=${busy} /> Only bring back deleted keys</label
                >
                <details>
                  <summary>Select other keys than those of this folder</summary>
                  <fieldset ?disabled=${busy} aria-label="Selected keys">${SELECTION_FIELDS.map(fieldInput)}</fieldset>
                </details>`
            : nothing
        }
        <div role="status">
          ${revert ? outcome(revert, (position) => this.undo(position)) : busy && !plan ? html`<p>Comparing the keys…</p>` : this.differences()}
        </div>
        ${isUndecided && !revert ? this.skipChoice() : nothing}
        ${writes > 0 && !revert ? PAUSE_FIELDS.map((field) => this.pauseChoice(field)) : nothing}
        ${
          plan && body && !revert
            ? asCommands({
                curl: curl('POST', PATH, body),
                cli: `quorate kv revert${this.hasSelection() ? selectionOptions(this.selection) : ` ${this.folder.length > 0 ? prefixOption(this.folder) : '--all-keys'}`} --before ${plan.position}${plan.onlyDeleted ? ' --only-deleted' : ''}${this.skips ? ' --skip-undecided' : ''}${options(this.choices)}`,
              })
            : nothing
        }`,
      revert
        ? null
        : html`${
            chooses ? html`<button class=${writes > 0 ? '' : 'primary'} ?disabled=${busy}>Preview</button>` : nothing
          }
          ${!chooses && !plan && this.problem ? html`<button class="primary">Try again</button>` : nothing}
          ${
            body && (writes > 0 || plan?.isPartial)
              ? html`<button
                  type="button"
                  class="primary"
                  ?disabled=${busy || (isUndecided && !this.skips)}
                  @click=${() => this.start(body)}
                >
                  ${verb} ${plan?.isPartial ? 'at least ' : ''}${plural(writes, 'key')}
                </button>`
              : nothing
          }`,
      (form) => (chooses ? this.previewChoice(form) : this.previewUndo()),
    );
  }

  /** @param {import('../components/change.js').Field} field */
  pauseChoice({ label: words, member }) {
    const choose = (/** @type {Event} */ event) => {
      // Any other input discards the preview.
      event.stopPropagation();
      this.choices = { ...this.choices, [member]: this.choices[member] ? undefined : true };
    };
    return html`<label class="check"
      ><input type="checkbox" .checked=${!!this.choices[member]} @input=${choose} /> ${words}</label
    >`;
  }

  warnings() {
    return this.plan?.warning && !this.revert ? [`Warning: ${this.plan.warning}.`] : [];
  }

  skipChoice() {
    const choose = (/** @type {Event} */ event) => {
      // Any other input discards the preview.
      event.stopPropagation();
      this.skips = !this.skips;
    };
    return html`<label class="check"
      ><input type="checkbox" .checked=${this.skips} @input=${choose} /> Skip the undecided keys, and revert the
      others</label
    >`;
  }

  differences() {
    const { plan } = this;
    if (!plan) return nothing;
    const undone = this.undoesRevert ? 'revert' : this.undoes && 'deletion';
    const state = undone ? `just before the ${undone}` : plan.asOf ? dateTime(plan.asOf) : plan.position;
    if (plan.effects.size === 0 && !plan.isPartial) {
      return html`<p>There is nothing to revert since ${state}. If keys are missing, choose an earlier time.</p>`;
    }
    return html`<div class="plan">
      The keys will return to their state of
      ${state}.${plan.isPartial ? ' The preview has compared only the first keys.' : ''}
      <ul>
        ${EFFECTS.map(([effect, words]) => {
          const seen = plan.effects.get(effect);
          return (
            seen &&
            html`<li class=${effect === 'delete' || effect === 'undecided' ? 'warn' : ''}>
              ${words} (${count(seen.keys)}): ${firstNames(seen.first.map(bytesOf), seen.keys)}
            </li>`
          );
        })}
      </ul>
      ${matchList('Matched prefixes', plan.matches)}
    </div>`;
  }
}

/** @param {Revert} revert @param {(position: string) => void} undo */
function outcome({ job, restored, deleted, skipped, undo_position: position }, undo) {
  if (!job.ended_at)
    return html`<p>Job ${job.job_id} is restoring the keys. It continues if you close this dialog.</p>`;
  if (job.state !== 'ok') {
    return html`<p role="alert" class="notice bad">
      ${icon('stop')}<span>${job.error ?? job.warning ?? 'The revert was cancelled.'}</span>
    </p>`;
  }
  return html`<p class="notice ${job.warning ? 'warn' : 'ok'}">
    ${job.warning ? nothing : icon('check')}<span
      >${count(restored)} restored, ${count(deleted)} deleted, ${count(skipped)}
      skipped.${job.warning ? ` Warning: ${job.warning}.` : ''}</span
    >
    ${position && restored + deleted > 0 ? html`<button type="button" class="small" @click=${() => undo(position)}>Undo the revert…</button>` : nothing}
  </p>`;
}

customElements.define('q-revert', RevertDialog);
