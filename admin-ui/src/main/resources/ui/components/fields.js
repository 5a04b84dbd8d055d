// @ts-check
// The fields of the dialog of an action.

import { LitElement, html, nothing } from '../vendor/lit/index.js';
import { grantText } from '../api/rights.js';
import { parseSize, typedDuration } from './format.js';
import { SHORT_LIST } from './long-choice.js';

/**
 * @typedef {import('./change.js').Field} Field
 * @typedef {Api['KeyGrant'] & {isAll?: boolean}} Row a grant, and whether all keys are chosen instead of its prefix
 */

/** @type {Record<string, string>} */
const TYPES = { number: 'number', password: 'password' };

/** @param {Field} field */
export function fieldInput({ label: words, member, kind = 'text', value = '', hint, required, choices }) {
  if (kind === 'grants') {
    return html`<fieldset>
      <legend>${words}</legend>
      <q-grants .member=${member} .initial=${value}></q-grants>
    </fieldset>`;
  }
  if (kind === 'check') {
    return html`<label class="check"
      ><input type="checkbox" name=${member} value="true" ?checked=${!!value} /> ${words}</label
    >`;
  }
  if (kind === 'lines') {
    return html`<label
      >${words}<textarea
        name=${member}
        rows="8"
        spellcheck="false"
        .defaultValue=${value}
        ?required=${required}
      ></textarea>
    </label>`;
  }
  if (kind === 'rows') {
    return html`<label
      >${words}<textarea name=${member} rows="2" spellcheck="false" placeholder=${hint ?? ''}></textarea>
    </label>`;
  }
  if (choices && kind === 'list') {
    return html`<fieldset>
      <legend>${words}</legend>
      ${choices.map(
        ([name, meaning]) =>
          html`<label class="choice">
            <input type="checkbox" name=${member} value=${name} ?checked=${value.split(',').includes(name)} /><span
              >${name}</span
            ><small>${meaning}</small></label
          >`,
      )}
    </fieldset>`;
  }
  if (choices && choices.length > SHORT_LIST) {
    return html`<q-long-choice
      .label=${words}
      .member=${member}
      .choices=${choices}
      .value=${value}
      .required=${!!required}
    ></q-long-choice>`;
  }
  if (choices) {
    return html`<label
      >${words}
      <select name=${member} ?required=${required}>
        ${choices.map(([choice, text]) => html`<option value=${choice} ?selected=${choice === value}>${text}</option>`)}
      </select></label
    >`;
  }
  const checkSize = (/** @type {Event & {target: HTMLInputElement}} */ { target }) =>
    target.setCustomValidity(
      target.value && !(parseSize(target.value) >= 1) ? 'Enter a size such as 500 MiB or 10 GB.' : '',
    );
  return html`<label
    >${words}
    <input
      name=${member}
      type=${TYPES[kind] ?? 'text'}
      min="0"
      step="1"
      autocomplete=${kind === 'password' ? 'new-password' : 'off'}
      autocapitalize="none"
      spellcheck="false"
      .defaultValue=${value}
      placeholder=${hint ?? nothing}
      ?required=${required}
      @input=${kind === 'size' ? checkSize : kind === 'duration' ? checkDuration : nothing}
  /></label>`;
}

/** Keeps a form from sending an unknown unit. A TTL can be a number of seconds. @param {{target: HTMLInputElement}} event */
export function checkDuration({ target }) {
  const isValid = /^(\d*|(\d+(\.\d+)?(ms|[dhms]))+)$/.test(typedDuration(target.value));
  target.setCustomValidity(isValid ? '' : 'Enter a duration such as 30s, 5m, 2h or 1d.');
}

/** @type {Row} */
const EMPTY_ROW = { verbs: ['read'], prefix: '' };

/** The API takes an empty prefix for all keys, so such a row is never sent. @param {Row} row */
const isEmpty = ({ prefix, isAll }) => prefix === '' && !isAll;

/**
 * The grants of a role, as JSON in a hidden field. A range, or a prefix that a field would change, can only be kept or
 * removed.
 */
class Grants extends LitElement {
  static properties = { rows: { state: true } };

  constructor() {
    super();
    this.member = '';
    this.initial = '[]';
    /** @type {Row[]} */
    this.rows = [];
  }

  createRenderRoot() {
    return this;
  }

  willUpdate() {
    if (this.hasUpdated) return;
    /** @type {Row[]} */
    const grants = JSON.parse(this.initial);
    this.rows = grants.length > 0 ? grants.map((grant) => ({ ...grant, isAll: grant.prefix === '' })) : [EMPTY_ROW];
  }

  /** The hidden field changes after the event of the row. */
  updated() {
    this.dispatchEvent(new Event('input', { bubbles: true }));
  }

  /** @param {Row} row @param {number} index */
  row(row, index) {
    const change =
      (/** @type {(field: HTMLInputElement) => Partial<Row>} */ part) =>
      (/** @type {Event & {target: HTMLInputElement}} */ event) =>
        (this.rows = this.rows.with(index, { ...row, ...part(event.target) }));
    return html`<div class="grant">
      ${
        typeof row.prefix !== 'string' || /[\r\n]/.test(row.prefix)
          ? html`<span>${grantText(row)}</span>`
          : html` <select
                aria-label="Access ${index + 1}"
                @change=${change(({ value }) => ({ verbs: /** @type {Row['verbs']} */ (value.split(' and ')) }))}
              >
                ${['read', 'read and write', 'write'].map(
                  (verbs) => html`<option .selected=${verbs === row.verbs.join(' and ')}>${verbs}</option>`,
                )}
              </select>
              <input
                type="text"
                aria-label="Prefix ${index + 1}"
                placeholder=${row.isAll ? nothing : 'Prefix'}
                autocomplete="off"
                autocapitalize="none"
                spellcheck="false"
                ?disabled=${row.isAll}
                .value=${row.isAll ? '' : row.prefix}
                @input=${change(({ value }) => ({ prefix: value }))}
              />
              <label class="check"
                ><input
                  type="checkbox"
                  aria-label="All keys ${index + 1}"
                  .checked=${!!row.isAll}
                  @change=${change(({ checked }) => ({ isAll: checked }))}
                />
                All keys</label
              >`
      }
      <button
        type="button"
        class="small"
        aria-label="Remove grant ${index + 1}"
        @click=${() => (this.rows = this.rows.toSpliced(index, 1))}
      >
        Remove
      </button>
    </div>`;
  }

  render() {
    const grants = this.rows
      .filter((row) => !isEmpty(row))
      .map(({ isAll, ...grant }) => (isAll ? { ...grant, prefix: '' } : grant));
    return html`${this.rows.map((row, index) => this.row(row, index))}
      <button type="button" class="small" @click=${() => (this.rows = [...this.rows, EMPTY_ROW])}>Add a prefix</button>
      <div role="status">
        ${
          this.rows.some(isEmpty)
            ? html`<p class="invalid">A row without a prefix grants nothing, and is left out.</p>`
            : nothing
        }
        ${
          grants.some((grant) => String(grant.prefix).includes('*'))
            ? html`<p class="invalid">A * is not a wildcard. The prefix a/ covers all keys below it.</p>`
            : nothing
        }
      </div>
      <input type="hidden" name=${this.member} .value=${JSON.stringify(grants)} />`;
  }
}

customElements.define('q-grants', Grants);
