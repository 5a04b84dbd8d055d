// @ts-check
// The fields of the dialog of an action.

import { LitElement, html, nothing } from './vendor/lit/index.js';
import { parseSize } from './format.js';
import { grantText } from './rights.js';

/**
 * @typedef {import('./change.js').Field} Field
 * @typedef {import('./rights.js').Grant} Grant
 */

/** @type {Record<string, string>} */
const TYPES = { number: 'number', password: 'password' };

/** @param {Field} field */
export function fieldInput({ label: words, member, kind = 'text', value = '', hint, required, choices }) {
  if (kind === 'grants') return html`<fieldset><legend>${words}</legend><q-grants .member=${member} .initial=${value}></q-grants></fieldset>`;
  if (kind === 'check') return html`<label class="check"><input type="checkbox" name=${member} value="true"> ${words}</label>`;
  if (kind === 'lines') return html`<label>${words}<textarea name=${member} rows="8" spellcheck="false" ?required=${required}></textarea></label>`;
  if (choices && kind === 'list') {
    return html`<fieldset><legend>${words}</legend>${choices.map(([name, meaning]) => html`<label class="choice">
      <input type="checkbox" name=${member} value=${name} ?checked=${value.split(',').includes(name)}><span>${name}</span><small>${meaning}</small></label>`)}</fieldset>`;
  }
  if (choices) {
    return html`<label>${words}
      <select name=${member}>${choices.map(([choice, text]) => html`<option value=${choice} ?selected=${choice === value}>${text}</option>`)}</select></label>`;
  }
  const checkSize = (/** @type {Event & {target: HTMLInputElement}} */ { target }) =>
    target.setCustomValidity(target.value && !(parseSize(target.value) >= 1) ? 'Enter a size such as 500 MiB or 10 GB.' : '');
  return html`<label>${words}
    <input name=${member} type=${TYPES[kind] ?? 'text'} min="0" step="1" autocomplete=${kind === 'password' ? 'new-password' : 'off'} autocapitalize="none"
      spellcheck="false" .defaultValue=${value} placeholder=${hint ?? nothing} ?required=${required} @input=${kind === 'size' ? checkSize : nothing}></label>`;
}

/** The grants of a role, as JSON in a hidden field. A range, or a prefix that a field would change, can only be kept or removed. */
class Grants extends LitElement {
  static properties = { grants: { state: true } };

  constructor() {
    super();
    this.member = '';
    this.initial = '[]';
    /** @type {Grant[]} */
    this.grants = [];
  }

  createRenderRoot() {
    return this;
  }

  willUpdate() {
    if (!this.hasUpdated) this.grants = JSON.parse(this.initial);
  }

  /** @param {Grant} grant @param {number} index */
  row(grant, index) {
    const change = (/** @type {(typed: string) => Partial<Grant>} */ part) => (/** @type {Event & {target: HTMLInputElement}} */ event) =>
      (this.grants = this.grants.with(index, { ...grant, ...part(event.target.value) }));
    return html`<div class="grant">${typeof grant.prefix !== 'string' || /[\r\n]/.test(grant.prefix) ? html`<span>${grantText(grant)}</span>` : html`
      <select aria-label="Access ${index + 1}" @change=${change((typed) => ({ verbs: typed.split(' and ') }))}>${['read', 'read and write', 'write'].map(
        (verbs) => html`<option .selected=${verbs === grant.verbs.join(' and ')}>${verbs}</option>`)}</select>
      <input aria-label="Prefix ${index + 1}" placeholder="All keys" autocomplete="off" autocapitalize="none" spellcheck="false" .value=${grant.prefix}
        @input=${change((prefix) => ({ prefix }))}>`}
      <button type="button" class="small" aria-label="Remove grant ${index + 1}" @click=${() => (this.grants = this.grants.toSpliced(index, 1))}>Remove</button></div>`;
  }

  render() {
    return html`${this.grants.map((grant, index) => this.row(grant, index))}
      <button type="button" class="small" @click=${() => (this.grants = [...this.grants, { verbs: ['read'], prefix: '' }])}>Add a prefix</button>
      ${this.grants.some((grant) => grant.prefix === '') ? html`<p class="invalid">An empty prefix grants all keys.</p>` : nothing}
      ${this.grants.some((grant) => String(grant.prefix).includes('*')) ? html`<p class="invalid">A * is not a wildcard. The prefix a/ covers all keys below it.</p>` : nothing}
      <input type="hidden" name=${this.member} .value=${JSON.stringify(this.grants)}>`;
  }
}

customElements.define('q-grants', Grants);
