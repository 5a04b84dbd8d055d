// @ts-check
// The menu of a table's row. It is a popover, which the browser closes on Escape and on a click outside.

import { html, nothing } from '../vendor/lit/index.js';
import { icon } from './icons.js';

/** @typedef {{label: string, choose: () => unknown, destroys?: boolean}} MenuItem */

/** @param {string} name of the row, unique on the page @param {MenuItem[]} items */
export function rowMenu(name, items) {
  if (items.length === 0) return nothing;
  const id = `menu-${encodeURIComponent(name)}`;
  // Closing first returns the focus to the menu's button, so that a dialog returns it there too.
  const pick = (/** @type {MenuItem} */ item) => {
    document.getElementById(id)?.hidePopover();
    item.choose();
  };
  return html`<span class="row-menu">
    <button type="button" class="small" popovertarget=${id} aria-label="Actions for ${name}">
      Actions${icon('down')}
    </button>
    <span id=${id} popover role="group" aria-label="Actions for ${name}">
      ${items.map(
        (item) =>
          html`<button type="button" class=${item.destroys ? 'destroys' : ''} @click=${() => pick(item)}>
            ${item.label}
          </button>`,
      )}
    </span>
  </span>`;
}
