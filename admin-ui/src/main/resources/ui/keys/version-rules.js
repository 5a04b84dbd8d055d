// @ts-check
// The rules that keep versions of a tenant's keys beyond the history window.

import { html, nothing } from '../vendor/lit/index.js';
import { ApiError, request } from '../api/api.js';
import { argument, bytesOf, encodedText, escaped, label, startsWith } from '../api/bytes.js';
import { plainAction } from '../components/actions.js';
import { count } from '../components/format.js';
import { Page } from '../components/page.js';
import { table } from '../components/parts.js';

/**
 * @typedef {{prefix: Uint8Array, versions: number}} Rule
 * @typedef {import('../components/change.js').Members} Members
 */

const USUAL_VERSIONS = 10;

/** @param {string} tenant @returns {`/admin/v1/tenants/${string}/version-rules`} */
function pathOf(tenant) {
  return `/admin/v1/tenants/${encodeURIComponent(tenant)}/version-rules`;
}

/** @param {string} tenant @returns {Promise<Rule[]>} */
export async function readRules(tenant) {
  const { items } = await request('GET', pathOf(tenant));
  return items.map(({ prefix, versions }) => ({ prefix: bytesOf(prefix), versions }));
}

/** The rule with the longest prefix of a key. @param {Rule[]} rules @param {Uint8Array} key */
export function ruleFor(rules, key) {
  return rules.filter(({ prefix }) => startsWith(key, prefix)).sort((a, b) => b.prefix.length - a.prefix.length)[0];
}

/** @param {Uint8Array} prefix */
export function keysText(prefix) {
  return prefix.length > 0 ? `keys that begin with ${label(prefix)}` : 'all keys';
}

/** @param {string} verb @param {string} tenant @param {Uint8Array} prefix */
function command(verb, tenant, prefix) {
  return `kv version-rule ${verb} --tenant ${tenant} ${prefix.length > 0 ? argument(prefix) : '--all-keys'}`;
}

/**
 * @param {string} tenant
 * @param {Uint8Array} [fixed] the prefix; without it, the dialog asks for one
 * @param {number} [current] the number of the rule to edit; without it, the rule must be new
 * @returns {import('../components/change.js').Action}
 */
export function setRuleAction(tenant, fixed, current) {
  const versions = current ?? USUAL_VERSIONS;
  const prefixOf = (/** @type {Members} */ members) =>
    fixed ?? bytesOf(members.all_keys ? '' : (members.prefix ?? 'PREFIX'));
  /** @type {import('../components/change.js').Field[]} */
  const choice = [
    { label: 'Prefix', member: 'prefix', hint: 'Such as config/' },
    { label: 'All keys', member: 'all_keys', kind: 'check' },
  ];
  return {
    title: fixed ? `Keep versions of ${keysText(fixed)}` : 'Keep versions',
    act: 'Set the rule',
    done: 'Rule saved',
    effect:
      "From each key's next write on, its last versions outlive the history window and its deletion. They count towards the storage quota. The number includes the current version, and 0 exempts the keys from the rule of a shorter prefix.",
    method: 'PUT',
    path: pathOf(tenant),
    ...(current === undefined
      ? {
          headers: { 'If-None-Match': '*' },
          taken: (_, members) => `There is already a rule for ${keysText(prefixOf(members))}. Edit that rule instead.`,
        }
      : { headers: { 'If-Match': '*' }, sendsChanges: true }),
    shape: (members) => ({ prefix: encodedText(prefixOf(members)), versions: members.versions ?? versions }),
    fields: [
      ...(fixed ? [] : choice),
      { label: 'Versions', member: 'versions', kind: 'number', value: String(versions), required: true },
    ],
    send: async (members, send) => {
      if (!fixed && !members.prefix === !members.all_keys) {
        throw new ApiError(400, 'invalid_argument', 'Either enter a prefix, or tick All keys.', '');
      }
      return send();
    },
    cli: (members) => `${command('set', tenant, prefixOf(members))} ${members.versions ?? versions}`,
  };
}

class VersionRules extends Page {
  static properties = { ...Page.properties, tenant: { attribute: false }, rules: { state: true } };

  constructor() {
    super();
    this.tenant = '';
    /** @type {Rule[] | undefined} */
    this.rules = undefined;
  }

  firstUpdated() {
    this.load();
  }

  async load() {
    this.rules = (await this.attempt(() => readRules(this.tenant))) ?? this.rules;
  }

  /** @param {Rule} rule */
  askToRemove({ prefix }) {
    this.open(
      plainAction(
        `Remove the rule for ${keysText(prefix)}`,
        'The rule of a shorter prefix then applies, if there is one. The versions that were kept stay until they are purged.',
        'DELETE',
        `${pathOf(this.tenant)}?prefix=${escaped(prefix)}`,
        command('delete', this.tenant, prefix),
        { act: 'Remove the rule', done: 'Rule removed' },
      ),
    );
  }

  /** @param {Rule} rule */
  buttons(rule) {
    const name = `the rule for ${keysText(rule.prefix)}`;
    const edit = () => this.open(setRuleAction(this.tenant, rule.prefix, rule.versions));
    return html`<button class="small" aria-label="Edit ${name}" @click=${edit}>Edit…</button>
      <button class="small" aria-label="Remove ${name}" @click=${() => this.askToRemove(rule)}>Remove…</button>`;
  }

  /** @param {Rule[]} rules @param {boolean} mayChange */
  list(rules, mayChange) {
    if (rules.length === 0) {
      return html`<p class="empty">No rule keeps versions. Earlier values are gone after the history window.</p>`;
    }
    return table(
      'version-rules',
      [
        ['Prefix', ({ prefix }) => (prefix.length > 0 ? label(prefix) : html`<em>All keys</em>`)],
        ['Versions', ({ versions }) => count(versions), 'num'],
        ['Actions', (rule) => (mayChange ? this.buttons(rule) : nothing), 'actions'],
      ],
      rules,
    );
  }

  render() {
    const mayChange = this.session.mayChange(['owner', 'admin']);
    const add = () => this.open(setRuleAction(this.tenant));
    return html`<section aria-labelledby="version-rules">
      <div class="section-head">
        <h2 id="version-rules">Kept versions</h2>
        ${mayChange ? html`<button class="small" @click=${add}>Add a rule…</button>` : nothing}
      </div>
      ${this.notices()} ${this.rules ? this.list(this.rules, mayChange) : this.loading('Loading the rules', 1)}
      ${this.dialog()}
    </section>`;
  }
}

customElements.define('q-version-rules', VersionRules);
