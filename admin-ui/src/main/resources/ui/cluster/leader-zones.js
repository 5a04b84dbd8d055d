// @ts-check
// The leader zones, on the page Nodes: where leaders should be, and where they are.

import { html, nothing } from '../vendor/lit/index.js';
import { ifMatchKnown, request } from '../api/api.js';
import { quoted } from '../api/commands.js';
import { Page } from '../components/page.js';
import { table } from '../components/parts.js';

const REFRESH_MS = 5_000;

/** @param {Api['LeaderZones']} status @returns {import('../components/change.js').Action} */
function changeAction(status) {
  const known = status.placement.map(({ zone }) => zone).join(', ');
  return {
    title: 'Set the leader zones',
    act: 'Set the leader zones',
    done: 'Leader zones set',
    method: 'PUT',
    path: '/admin/v1/leader-zones',
    headers: ifMatchKnown(status.etag),
    effect:
      'Each leader moves to the first of these zones with a voter that has caught up. Writes to a group pause briefly while its leader moves.',
    body: { zones: [] },
    fields: [
      {
        label: 'Zones, the best first',
        member: 'zones',
        kind: 'list',
        value: status.zones.join(', '),
        hint: `Choose from ${known}, and separate them with commas. Leave it empty to allow any zone.`,
      },
    ],
    cli: ({ zones = [] }) => `cluster leader-zones ${zones.map(quoted).join(' ') || '--clear'}`,
  };
}

class LeaderZones extends Page {
  static properties = { ...Page.properties, status: { state: true } };

  constructor() {
    super();
    /** @type {Api['LeaderZones'] | null} */
    this.status = null;
    this.refreshMs = REFRESH_MS;
  }

  firstUpdated() {
    this.load();
  }

  async load() {
    this.status = (await this.attempt(() => request('GET', '/admin/v1/leader-zones'))) ?? null;
  }

  /** @param {Api['LeaderZones']} status */
  placement({ zones, placement }) {
    const wanted = zones.length > 0 ? `should be in zone ${zones.join(', or else in ')}` : 'may be in any zone';
    return html`<p>Leaders ${wanted}.</p>
      ${table(
        'leader-zones',
        [
          ['Zone', (row) => row.zone],
          ['Nodes', (row) => row.nodes.join(', '), 'whole'],
          ['Leads', (row) => row.leads.join(', ') || 'no group', 'whole'],
        ],
        placement,
      )}`;
  }

  render() {
    const { status } = this;
    return html`<section>
        <div class="section-head">
          <h2 id="leader-zones">Leader zones</h2>
          ${status && this.session.mayOperate() ? html`<div class="maker"><button @click=${() => this.open(changeAction(status))}>Set zones…</button></div>` : nothing}
        </div>
        ${this.notices()}${status ? this.placement(status) : nothing}
      </section>
      ${this.dialog()}`;
  }
}

customElements.define('q-leader-zones', LeaderZones);
