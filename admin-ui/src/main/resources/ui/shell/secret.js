// @ts-check
// The dialog for a secret that is shown only once. Only its button closes it, and the frame opens no other dialog
// meanwhile.

import { html, nothing } from '../vendor/lit/index.js';
import { icon } from '../components/icons.js';
import { copyButton } from '../components/parts.js';

/** @param {import('../api/session.js').Secret} secret @param {() => void} dismiss */
export function secretDialog({ title, use, text, facts }, dismiss) {
  // Browsers close a dialog at the second Escape, even if its `cancel` event is prevented.
  const reopen = (/** @type {Event & {currentTarget: HTMLDialogElement}} */ event) => event.currentTarget.showModal();
  const prevent = (/** @type {Event} */ event) => event.preventDefault();
  return html`<dialog class="confirm once" aria-labelledby="secret-title" @cancel=${prevent} @close=${reopen}>
    <form @submit=${prevent}>
      <h2 id="secret-title" tabindex="-1" autofocus>${title}</h2>
      <p>${use}</p>
      <div class="secret-box"><code class="secret">${text}</code>${copyButton('to the clipboard', text, '')}</div>
      ${facts ? html`<div class="secret-box"><span class="secret-facts">${facts.join('\n')}</span>${copyButton('the sign-in details', facts.join('\n'), '')}</div>` : nothing}
      <p class="notice warn">${icon('warn')}<span>Copy this now. It is not shown again.</span></p>
      <div class="buttons"><button type="button" class="primary" @click=${dismiss}>I have saved it</button></div>
    </form>
  </dialog>`;
}
