// @ts-check
// The settings of all nodes and gateways, where they differ, and the reload of their files.

import { html, nothing } from '../vendor/lit/index.js';
import { request } from '../api/api.js';
import { plainAction } from '../components/actions.js';
import { plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { table } from '../components/parts.js';

/** @typedef {Api['ServerSettings']} Server */
/** @typedef {{key: string, differs: boolean, values: Map<string, string[]>}} Row */

class ServerSettings extends Page {
  static properties = { ...Page.properties, servers: { state: true } };

  constructor() {
    super();
    /** @type {Server[] | null} */
    this.servers = null;
  }

  connectedCallback() {
    super.connectedCallback();
    this.load();
  }

  async load() {
    await this.attempt(async () => (this.servers = (await request('GET', '/admin/v1/settings')).items));
  }

  reload() {
    this.open(
      plainAction(
        'Reload the configuration files',
        'All nodes and gateways apply the settings that can change while they run. If any file is wrong, nothing changes.',
        'POST',
        '/admin/v1/settings:reload',
        'cluster reload',
        { act: 'Reload' },
      ),
    );
  }

  /** @param {CustomEvent} event */
  async done(event) {
    /** @type {Server[]} */
    const servers = event.detail.items;
    const reloaded = servers.filter((server) => server.state === 'ok');
    const changed = new Set(servers.flatMap((server) => server.applied ?? []).map((change) => change.key));
    this.servers = servers;
    this.outcome = `${reloaded.length} of ${plural(servers.length, 'server')} reloaded. Changed: ${[...changed].join(', ') || 'nothing'}.`;
    if (reloaded.length < servers.length) this.warned = this.outcome;
  }

  render() {
    return html`<section>
        <div class="section-head">
          <h2 id="configuration">Effective configuration</h2>
          ${this.session.mayOperate() ? html`<button @click=${() => this.reload()}>Reload…</button>` : nothing}
        </div>
        <p>
          The settings of all nodes and gateways, with those that differ first. To change one, edit the configuration
          files and reload them.
        </p>
        ${this.notices()} ${this.servers ? listing(this.servers) : this.loading('Loading the configuration')}
      </section>
      ${this.dialog()}`;
  }
}

/** @param {Server[]} servers */
function listing(servers) {
  const differs = html`<span class="badge warn">${icon('warn')}Differs</span>`;
  return html`${servers.flatMap(remarks).map((text) => html`<p class="notice warn">${icon('warn')}<span>${text}</span></p>`)}
  ${table(
    'configuration',
    [
      ['Setting', (row) => html`<code>${row.key}</code> ${row.differs ? differs : nothing}`],
      [
        'Value',
        ({ values }) =>
          values.size === 1
            ? [...values.keys()][0]
            : [...values].map(([value, names]) => html`<div>${names.join(', ')}: ${value}</div>`),
        'whole',
      ],
    ],
    rows(servers),
  )}`;
}

/** What keeps a server from running with its file's settings. @param {Server} server */
function remarks({ kind, server, state, error, needs_restart: pending = [] }) {
  const texts = [];
  if (state === 'rejected') texts.push(`The last reload of ${kind} ${server} has rejected ${error}`);
  if (state === 'unknown') texts.push(`The settings of ${kind} ${server} are unknown: ${error}`);
  if (pending.length > 0)
    texts.push(`Restart ${kind} ${server} to change ${pending.map(({ key }) => key).join(', ')}.`);
  return texts;
}

/** For each key, its values with the servers that have them. @param {Server[]} servers */
function rows(servers) {
  /** @type {Map<string, Row>} */
  const byKey = new Map();
  for (const { server, settings = [], differing = [] } of servers) {
    const own = new Map(differing.map((key) => [key, 'not set']));
    for (const { key, value } of settings) own.set(key, value);
    for (const [key, value] of own) {
      const row = byKey.get(key) ?? { key, differs: false, values: new Map() };
      row.differs ||= differing.includes(key);
      row.values.set(value, [...(row.values.get(value) ?? []), server]);
      byKey.set(key, row);
    }
  }
  return [...byKey.values()].sort((a, b) => Number(b.differs) - Number(a.differs) || (a.key < b.key ? -1 : 1));
}

customElements.define('q-server-settings', ServerSettings);
