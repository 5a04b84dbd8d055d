// @ts-check
// The settings of all nodes and gateways, where they differ, and the reload of their files.

import { html, nothing } from '../vendor/lit/index.js';
import { request } from '../api/api.js';
import { plainAction } from '../components/actions.js';
import { plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { filterField, table, withCode } from '../components/parts.js';

/** @typedef {Api['ServerSettings']} Server */
/**
 * @typedef {object} Row
 * @property {string} key
 * @property {boolean} differs
 * @property {boolean} changed whether any server's value is not the default
 * @property {Map<string, string[]>} values each value with the servers that have it
 * @property {Api['ProcessConfigurationEntry']} [defined] absent if only servers of an earlier release have the key
 */

class ServerSettings extends Page {
  static properties = { ...Page.properties, servers: { state: true }, filter: { state: true } };

  constructor() {
    super();
    /** @type {Server[] | null} */
    this.servers = null;
    this.filter = '';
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
          The settings of all nodes and gateways, with those that differ or are not the default first. To change one,
          edit the configuration files and reload them.
        </p>
        ${this.notices()} ${this.servers ? this.listing(this.servers) : this.loading('Loading the configuration')}
      </section>
      ${this.dialog()}`;
  }

  /** @param {Server[]} servers */
  listing(servers) {
    const shown = rows(servers).filter(({ key, defined }) =>
      `${key} ${defined?.meaning ?? ''}`.toLowerCase().includes(this.filter),
    );
    return html`${servers.flatMap(remarks).map((text) => html`<p class="notice warn">${icon('warn')}<span>${text}</span></p>`)}
    ${filterField('Filter by name or meaning', (text) => (this.filter = text))}
    ${
      shown.length === 0
        ? html`<p role="status">No setting matches the filter.</p>`
        : table(
            'configuration',
            [
              ['Setting', name],
              ['Value', value, 'whole'],
              ['Change needs', ({ defined }) => (!defined ? '–' : defined.reloadable ? 'Reload' : 'Restart')],
              ['Meaning', ({ defined }) => withCode(defined?.meaning ?? '–'), 'whole'],
            ],
            shown,
            { key: (row) => row.key },
          )
    }`;
  }
}

/** The name can wrap only after a dot or an underscore. @param {Row} row */
function name({ key, differs }) {
  return html`<code>${key.split(/(?<=[._])/).map((part) => html`${part}<wbr />`)}</code>
    ${differs ? html`<span class="badge warn">${icon('warn')}Differs</span>` : nothing}`;
}

/** @param {Row} row */
function value({ values, changed, defined }) {
  const texts =
    values.size === 1
      ? [...values.keys()][0]
      : [...values].map(([text, names]) => html`<div>${names.join(', ')}: ${text}</div>`);
  const initial = defined?.default_text;
  return changed && initial
    ? html`<strong>${texts}</strong><small class="sub">Default: ${initial}</small>`
    : html`${texts}${initial ? html` <small>(default)</small>` : nothing}`;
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
    for (const { key, value, text } of settings) own.set(key, text ?? value);
    for (const [key, text] of own) {
      /** @type {Row} */
      const row = byKey.get(key) ?? { key, differs: false, changed: false, values: new Map() };
      const entry = settings.find((one) => one.key === key);
      row.differs ||= differing.includes(key);
      row.changed ||= !!entry?.changed;
      if (entry?.meaning) row.defined = entry;
      row.values.set(text, [...(row.values.get(text) ?? []), server]);
      byKey.set(key, row);
    }
  }
  return [...byKey.values()].sort((a, b) => rank(a) - rank(b) || (a.key < b.key ? -1 : 1));
}

/** A value that overrides a default precedes names and addresses, which have none. @param {Row} row */
function rank({ differs, changed, defined }) {
  return differs ? 0 : !changed ? 3 : defined?.default_text ? 1 : 2;
}

customElements.define('q-server-settings', ServerSettings);
