// @ts-check
// The form that sets the number of voters of all groups.

import { html } from '../vendor/lit/index.js';
import { fieldInput } from '../components/fields.js';
import { Page } from '../components/page.js';
import { votersAction } from './actions.js';

const CHOICES = [
  ['1', '1: tolerates no failure'],
  ['3', '3: tolerates 1 failure'],
  ['5', '5: tolerates 2 failures'],
  ['7', '7: tolerates 3 failures'],
  ['9', '9: tolerates 4 failures'],
];

class VotersForm extends Page {
  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  plan(event) {
    event.preventDefault();
    this.open(votersAction(Number(new FormData(event.currentTarget).get('voters'))));
  }

  render() {
    const choices = [['', 'Choose a number'], ...CHOICES];
    return html`<form class="inline" @submit=${this.plan}>
        ${fieldInput({ label: 'Set the voters of all groups', member: 'voters', choices, required: true })}
        <button>Review the change…</button>
      </form>
      ${this.notices()}${this.dialog()}`;
  }
}

customElements.define('q-voters', VotersForm);
