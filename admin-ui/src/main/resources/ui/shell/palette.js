// @ts-check
// Ctrl K: finds pages, groups, nodes, tenants and keys by some of their letters.

import { LitElement, html, nothing } from '../vendor/lit/index.js';
import { ROOT, navigate } from '../api/address.js';
import { request } from '../api/api.js';
import { bytesOf, escaped } from '../api/bytes.js';
import { pagesFor } from './pages.js';

/** @typedef {{name: string, what: string, path: string}} Place */

const SHOWN = 12;

class Palette extends LitElement {
  static properties = {
    overview: { attribute: false },
    session: { attribute: false },
    text: { state: true },
    chosen: { state: true },
    tenants: { state: true },
  };

  constructor() {
    super();
    /** @type {import('../api/live.js').Overview | null} */
    this.overview = null;
    /** @type {import('../api/session.js').Session} */
    this.session;
    this.text = '';
    this.chosen = 0;
    /** @type {string[]} */
    this.tenants = [];
  }

  createRenderRoot() {
    return this;
  }

  firstUpdated() {
    /** @type {HTMLDialogElement} */ (this.querySelector('dialog')).showModal();
    if (this.session.isStaff()) {
      request('GET', '/admin/v1/tenants').then(
        (answer) => (this.tenants = answer.items.map((tenant) => tenant.name)),
        () => (this.tenants = []), // the rest can be found without them
      );
    }
  }

  /** Names that begin with the text come first. */
  places() {
    /** @type {Place[]} */
    const all = [
      ...pagesFor(this.session).map(({ name, path }) => ({ name, what: 'Page', path })),
      ...(this.overview?.nodes ?? []).map((node) => ({
        name: node.node_id,
        what: 'Node',
        path: `/ui/nodes/${node.node_id}`,
      })),
      ...(this.overview?.groups ?? []).map((group) => ({
        name: group.group_id,
        what: 'Group',
        path: `/ui/groups/${group.group_id}`,
      })),
      ...this.tenants.map((name) => ({ name, what: 'Tenant', path: `/ui/tenants/${name}` })),
    ];
    const text = this.text.toLowerCase();
    const at = (/** @type {Place} */ place) => place.name.toLowerCase().indexOf(text);
    const found = all
      .filter((place) => at(place) >= 0)
      .sort((a, b) => at(a) - at(b))
      .slice(0, SHOWN);
    const search = {
      name: this.text,
      what: 'Search key names',
      path: `/ui/keys?search=${escaped(bytesOf(this.text))}`,
    };
    return text && !this.session.isStaff() ? [...found, search] : found;
  }

  /** @param {KeyboardEvent} event */
  pressed(event) {
    const places = this.places();
    const step = event.key === 'ArrowDown' ? 1 : event.key === 'ArrowUp' ? -1 : 0;
    if (step !== 0 && places.length > 0) {
      event.preventDefault();
      this.chosen = (this.chosen + step + places.length) % places.length;
    } else if (event.key === 'Enter' && places[this.chosen]) {
      event.preventDefault();
      this.go(places[this.chosen]);
    }
  }

  /** @param {Place} place */
  go(place) {
    this.querySelector('dialog')?.close();
    navigate(this, ROOT + place.path);
  }

  render() {
    const places = this.places();
    const hint = this.session.isStaff() ? 'Page, node, group or tenant' : 'Page, or a part of a key name';
    const chosen = Math.min(this.chosen, places.length - 1);
    return html`<dialog
      class="palette"
      aria-label="Find a page"
      @close=${() => this.dispatchEvent(new Event('closed'))}
    >
      <input
        role="combobox"
        aria-label=${hint}
        aria-expanded="true"
        aria-controls="places"
        aria-autocomplete="list"
        aria-activedescendant=${chosen >= 0 ? `place-${chosen}` : nothing}
        autocomplete="off"
        autocapitalize="none"
        spellcheck="false"
        placeholder=${hint}
        @keydown=${this.pressed}
        @input=${(/** @type {Event & {currentTarget: HTMLInputElement}} */ event) => {
          this.text = event.currentTarget.value;
          this.chosen = 0;
        }}
      />
      <ul id="places" role="listbox" aria-label="Places">
        ${places.map(
          (place, index) =>
            html`<li id="place-${index}" role="option" aria-selected=${index === chosen} @click=${() => this.go(place)}>
              <span>${place.name}</span><small>${place.what}</small>
            </li>`,
        )}
      </ul>
      ${places.length === 0 ? html`<p class="empty">No results.</p>` : nothing}
    </dialog>`;
  }
}

customElements.define('q-palette', Palette);
