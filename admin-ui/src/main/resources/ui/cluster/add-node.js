// @ts-check
// The dialog that shows the command for a new machine. For a cluster that was installed by hand, it writes the files of
// a new node, with the shared settings of a running one.

import { html, nothing } from '../vendor/lit/index.js';
import { ApiError, request } from '../api/api.js';
import { Dialog } from '../components/dialog.js';
import { download } from '../components/download.js';
import { dateTime, list } from '../components/format.js';
import { copyButton } from '../components/parts.js';
import { joinFields, joinStatus, joinSteps } from './join-command.js';

/** The settings that a new node does not take from another. */
const OWN = /^(node|peers|join|bootstrap)\.|^cluster\.master_key$/;

/** @param {Record<string, any>} section @returns {string} */
function yaml(section, indent = '') {
  return Object.entries(section)
    .map(([name, value]) =>
      typeof value === 'object' && !Array.isArray(value)
        ? `${indent}${name}:\n${yaml(value, `${indent}  `)}`
        : `${indent}${name}: ${/^(0|[1-9]\d*|true|false)$/.test(value) ? value : JSON.stringify(value)}\n`,
    )
    .join('');
}

/** @param {Record<string, unknown>} settings by their dotted keys */
function nested(settings) {
  /** @type {Record<string, any>} */
  const root = {};
  for (const [key, value] of Object.entries(settings).filter(([, set]) => set)) {
    const names = key.split('.');
    names.slice(0, -1).reduce((section, name) => (section[name] ??= {}), root)[names[names.length - 1]] = value;
  }
  return root;
}

/** @param {Api['ProcessConfigurationEntry'][]} all a running node's @returns {Record<string, string>} */
function sharedSettings(all) {
  const has = (/** @type {string} */ name) => all.some(({ key, value }) => key === name && value);
  const shared = all.filter(({ key }) => !OWN.test(key) && (has('backup.s3.bucket') || !key.startsWith('backup.s3.')));
  return {
    ...Object.fromEntries(shared.map(({ key, value }) => [key, value])),
    ...(has('cluster.master_key') ? { 'cluster.master_key_file': 'master.key' } : {}),
    ...(has('tls.certificate') ? { 'tls.certificate': 'node.pem', 'tls.private_key': 'node.key' } : {}),
  };
}

/** @param {string} name @param {string} text */
function file(name, text) {
  return html`<div class="section-head">
      <strong>${name}</strong>
      <div class="maker">
        ${copyButton(name, text)}
        <button type="button" class="small" @click=${() => download(name, new Blob([text]))}>Download ${name}</button>
      </div>
    </div>
    <pre tabindex="0" role="group" aria-label=${name}>${text}</pre>`;
}

/** @param {Api['ProcessConfiguration']} process */
const isNode = ({ settings }) => settings.some(({ key }) => key === 'node.id');

class AddNode extends Dialog {
  static properties = {
    ...Dialog.properties,
    overview: { attribute: false },
    made: { state: true },
    hasMachines: { state: true },
    token: { state: true },
  };

  constructor() {
    super();
    /** @type {import('../api/live.js').Overview} */
    this.overview;
    /**
     * @type {{id: string, source: string, shared: Record<string, string>, differing: string[], text: string, token:
     *   string, expiresAt: string} | null}
     */
    this.made = null;
    /** @type {boolean | null} null until the cluster has replied */
    this.hasMachines = null;
    /** @type {{created: Api['MachineToken'], nodeIds: string[]} | null} with the nodes from before */
    this.token = null;
  }

  connectedCallback() {
    super.connectedCallback();
    this.attempt(async () => {
      this.hasMachines = (await request('GET', '/admin/v1/machines')).items.length > 0;
    });
  }

  /** The dialog opens with its final fields, so that the first one gets the focus. */
  shouldUpdate() {
    return this.hasMachines !== null || this.problem !== null;
  }

  /** @param {FormData} form */
  async createToken(form) {
    const nodeIds = this.overview.nodes.map((node) => node.node_id);
    this.token = { created: await request('POST', '/admin/v1/machine-tokens', { role: form.get('role') }), nodeIds };
  }

  commandFrame() {
    const { token } = this;
    const joined = this.overview.nodes.find((node) => node.state === 'up' && !token?.nodeIds.includes(node.node_id));
    return this.frame(
      'Add node',
      token ? joinSteps(token.created, joined?.node_id) : joinFields(),
      token ? null : html`<button class="primary" ?disabled=${this.busy}>Create the command</button>`,
      (form) => this.attempt(() => this.createToken(form)),
    );
  }

  /** @param {FormData} form */
  async create(form) {
    const own = Object.fromEntries([...form].map(([key, value]) => [key, String(value).trim()]));
    const { nodes } = this.overview;
    const same = nodes.find((node) => node.node_id === own['node.id'] || node.address === own['node.listen']);
    if (same) {
      throw new ApiError(409, 'conflict', `The node ${same.node_id} has that name or address. Choose another one.`, '');
    }
    const processes = (await request('GET', '/admin/v1/configuration')).items;
    const model = processes.find(isNode);
    if (!model) throw new ApiError(503, 'unavailable', 'No node has reported its configuration. Try again.', '');
    const { token, expires_at: expiresAt } = await request('POST', '/admin/v1/join-tokens', {});
    const shared = sharedSettings(model.settings);
    const addresses = nodes.filter(({ state }) => state !== 'unreachable').map(({ address }) => address);
    const text = yaml(nested({ ...own, 'join.addresses': addresses, 'join.token_file': 'join.token', ...shared }));
    const nodeSettings = processes.filter(isNode).map(({ settings }) => sharedSettings(settings));
    const differing = Object.keys(shared).filter((key) => nodeSettings.some((other) => other[key] !== shared[key]));
    this.made = { id: own['node.id'], source: model.source, shared, differing, text, token, expiresAt };
  }

  fields() {
    /** @type {(words: string, name: string, hint: string, pattern?: string) => unknown} */
    const field = (words, name, hint, pattern) =>
      html`<label
        >${words}
        <input
          name=${name}
          placeholder=${hint}
          title=${hint}
          pattern=${pattern ?? nothing}
          ?required=${!!pattern}
          autocomplete="off"
          autocapitalize="none"
          spellcheck="false"
      /></label>`;
    return html`${field('Name', 'node.id', 'Such as n4', '[a-z][a-z0-9\\-]{0,31}')}
      ${field('Address', 'node.listen', 'Such as 10.0.0.4:7101', '\\S+:\\d+')}
      ${field('Metrics address', 'node.metrics_listen', 'Such as 10.0.0.4:7201', '\\S+:\\d+')}
      <label>Data directory <input name="node.data_dir" required value="/var/lib/quorate" spellcheck="false" /></label>
      ${field('Zone', 'node.zone', 'Optional, such as a rack')}`;
  }

  /** @param {NonNullable<AddNode['made']>} made */
  steps({ id, source, shared, differing, text, token, expiresAt }) {
    const files = Object.entries(shared)
      .filter(([key, value]) => value && /(_file|\.ca)$/.test(key))
      .map(([, path]) => path);
    const hidden = Object.keys(shared).filter((key) => shared[key] === '***');
    const hasJoined = this.overview.nodes.some((node) => node.node_id === id && node.state === 'up');
    return html`<ol class="steps">
        <li>
          Install Quorate on the new machine, and save these two files where ${source} has its configuration (<code
            >/etc/quorate</code
          >
          with the package). The token is valid until ${dateTime(expiresAt)}.
          ${differing.length > 0 ? `The nodes differ in ${list(differing)}. The file has the values of ${source}.` : ''}
          ${file('node.yaml', text)}${file('join.token', token)}
        </li>
        <li>
          Copy ${list(files)} from ${source}. Relative paths begin at <code>node.yaml</code>.
          ${hidden.length > 0 ? `Also fill in its values of ${list(hidden)}.` : ''}
          ${
            shared['backup.s3.bucket']
              ? 'Give the node credentials for the backup bucket.'
              : shared['backup.directory']
                ? `Mount the backup store at ${shared['backup.directory']}.`
                : ''
          }
        </li>
        ${
          shared['tls.certificate']
            ? html`<li>
                Issue a certificate with <code>quorate certs issue node ${id} --ip ADDRESS</code>, and save it as
                <code>node.pem</code> and <code>node.key</code>.
              </li>`
            : nothing
        }
        <li>Run <code>systemctl enable --now quorate-node</code>, or <code>quorate node --config node.yaml</code>.</li>
      </ol>
      ${joinStatus(id, hasJoined)}`;
  }

  render() {
    if (this.hasMachines === null) return this.frame('Add node', nothing, null, () => {});
    if (this.hasMachines) return this.commandFrame();
    return this.frame(
      'Add node',
      this.made ? this.steps(this.made) : this.fields(),
      this.made ? null : html`<button class="primary" ?disabled=${this.busy}>Create the configuration</button>`,
      (form) => this.attempt(() => this.create(form)),
    );
  }
}

customElements.define('q-add-node', AddNode);
