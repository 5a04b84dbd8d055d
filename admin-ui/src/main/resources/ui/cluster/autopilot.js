// @ts-check
// The autopilot, on the page Nodes: its switches, why it acts or waits, its plan and its last jobs.

import { html, nothing } from '../vendor/lit/index.js';
import { request } from '../api/api.js';
import { plainAction } from '../components/actions.js';
import { bytes, dateTime } from '../components/format.js';
import { Page } from '../components/page.js';
import { badge, table } from '../components/parts.js';

const REFRESH_MS = 5_000;

class Autopilot extends Page {
  static properties = { ...Page.properties, status: { state: true }, moves: { state: true } };

  constructor() {
    super();
    /** @type {Api['AutopilotStatus'] | null} */
    this.status = null;
    /** @type {Api['PlannedMove'][]} */
    this.moves = [];
    this.refreshMs = REFRESH_MS;
  }

  firstUpdated() {
    this.load();
  }

  async load() {
    const read = await this.attempt(() =>
      Promise.all([request('GET', '/admin/v1/autopilot'), request('GET', '/admin/v1/autopilot/plan')]),
    );
    this.status = read?.[0] ?? null;
    this.moves = read?.[1].moves ?? [];
  }

  /** @param {boolean} isOn */
  toggle(isOn) {
    const [word, verb, effect] = isOn
      ? [
          'off',
          'disable',
          'Failed nodes then wait for an operator, and new nodes stay empty. A job that has begun continues.',
        ]
      : [
          'on',
          'enable',
          'It replaces replicas that stay down. Unless balancing is off, it also spreads replicas and shards.',
        ];
    return html`<button
      @click=${() =>
        this.open(
          plainAction(
            `Turn the autopilot ${word}`,
            effect,
            'POST',
            `/admin/v1/autopilot:${verb}`,
            `cluster autopilot ${word}`,
            { done: `Autopilot turned ${word}` },
          ),
        )}
    >
      Turn ${word}…
    </button>`;
  }

  /** @param {boolean} isOn */
  toggleBalancing(isOn) {
    const [word, verb, effect] = isOn
      ? [
          'off',
          'disable',
          'The autopilot then only replaces replicas that stay down. New nodes stay empty, and full disks are not relieved.',
        ]
      : [
          'on',
          'enable',
          'The autopilot spreads replicas over nodes and zones, and moves shards out of large or busy groups.',
        ];
    const action = plainAction(
      `Turn balancing ${word}`,
      effect,
      'POST',
      `/admin/v1/autopilot/balancing:${verb}`,
      `cluster autopilot balancing ${word}`,
      { done: `Balancing turned ${word}` },
    );
    return html`<button @click=${() => this.open(action)}>${isOn ? 'Stop' : 'Resume'} balancing…</button>`;
  }

  render() {
    const { status, moves } = this;
    return html`<section aria-labelledby="autopilot">
        <div class="section-head">
          <h2 id="autopilot">Autopilot</h2>
          ${status && this.session.mayOperate() ? html`<div class="maker">${this.toggleBalancing(!status.balancing_disabled)}${this.toggle(status.enabled)}</div>` : nothing}
        </div>
        ${this.notices()}
        ${
          status &&
          html`<p>
            ${status.enabled ? html`<strong>On:</strong>` : html`<strong>Off.</strong> If it were on:`}
            ${status.reason}.
          </p>`
        }
      </section>
      ${
        moves.length > 0
          ? html`<section>
              <h2 id="planned">Planned moves</h2>
              ${table(
                'planned',
                [
                  ['Move', (move) => `${move.group} from ${move.from} to ${move.to}`],
                  ['Size', (move) => bytes(move.size_bytes), 'num'],
                  ['Reason', (move) => move.reason, 'whole'],
                ],
                moves,
              )}
            </section>`
          : nothing
      }
      ${
        status?.jobs.length
          ? html`<section>
              <h2 id="moved">Recent moves</h2>
              ${table(
                'moved',
                [
                  ['Job', (job) => job.job_id],
                  ['Move and reason', (job) => job.description, 'whole'],
                  ['State', (job) => badge(job.state)],
                  ['Started', (job) => dateTime(job.started_at)],
                ],
                status.jobs,
              )}
            </section>`
          : nothing
      }
      ${this.dialog()}`;
  }
}

customElements.define('q-autopilot', Autopilot);
