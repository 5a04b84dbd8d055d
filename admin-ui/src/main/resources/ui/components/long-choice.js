// @ts-check
// A choice among up to thousands of names: a list of the first ones that match a filter.

import { LitElement, html, nothing } from '../vendor/lit/index.js';
import { count } from './format.js';

/** The most choices that need no filter. */
export const SHORT_LIST = 20;
const MAX_LISTED = 200;

/**
 * Emits `input` also when its list first appears, and when the filter changes the choice. With no match, its form is
 * invalid.
 */
class LongChoice extends LitElement {
  static properties = { choices: { attribute: false }, filter: { state: true } };

  constructor() {
    super();
    this.label = '';
    this.member = '';
    /** Pairs of a value and its words. @type {string[][]} */
    this.choices = [];
    this.value = '';
    /** Whether a choice with an empty value is only a placeholder. */
    this.required = false;
    this.filter = '';
  }

  createRenderRoot() {
    return this;
  }

  firstUpdated() {
    this.announce();
  }

  /** @param {string[]} choice */
  isWhole([, words]) {
    return words.toLowerCase() === this.filter;
  }

  /** The choices that match, with a whole name first, since it may be a part of many others. */
  matching() {
    if (!this.filter) return this.choices;
    return this.choices
      .filter(([value, words]) => (value || !this.required) && words.toLowerCase().includes(this.filter))
      .sort((one, other) => Number(this.isWhole(other)) - Number(this.isWhole(one)));
  }

  /**
   * Keeps the choice, unless the filter is another's whole name, or matches only others.
   * @param {Event & {target: HTMLInputElement}} event
   */
  narrow(event) {
    event.stopPropagation();
    this.filter = event.target.value.trim().toLowerCase();
    const all = this.matching();
    if (all.length > 0 && (this.isWhole(all[0]) || !all.some(([value]) => value === this.value)))
      this.value = all[0][0];
    this.announce();
  }

  async announce() {
    await this.updateComplete;
    this.querySelector('select')?.dispatchEvent(new Event('input', { bubbles: true }));
  }

  updated() {
    const select = /** @type {HTMLSelectElement} */ (this.querySelector('select'));
    select.selectedIndex = Math.max(
      0,
      [...select.options].findIndex((option) => option.value === this.value),
    );
  }

  render() {
    const all = this.matching();
    const listed = all.filter(([value], index) => index < MAX_LISTED || value === this.value);
    const choose = (/** @type {Event & {target: HTMLSelectElement}} */ { target }) => {
      if (target.selectedIndex >= 0) this.value = target.value;
    };
    return html`<label
        >Filter the list
        <input type="search" autocomplete="off" autocapitalize="none" spellcheck="false" @input=${this.narrow}
      /></label>
      <label
        >${this.label}
        <select name=${this.member} ?required=${this.required || listed.length === 0} @input=${choose}>
          ${listed.map(([value, words]) => html`<option value=${value}>${words}</option>`)}
        </select></label
      >
      <small role="status"
        >${all.length === 0 ? 'Nothing matches.' : nothing}${
          all.length > listed.length
            ? `${listed.length} of ${count(all.length)} are listed. The filter finds the rest.`
            : nothing
        }</small
      >`;
  }
}

customElements.define('q-long-choice', LongChoice);
