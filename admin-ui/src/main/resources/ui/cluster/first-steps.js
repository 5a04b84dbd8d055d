// @ts-check
// What a new cluster still lacks. It goes away when all is done, or when somebody has read enough.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { asApiError, request } from '../api/api.js';
import { lastOfCluster } from '../backups/coverage.js';
import { scopeOf } from '../backups/scope.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';

const HIDDEN_KEY = 'quorate.first-steps';

class FirstSteps extends Page {
  static properties = { ...Page.properties, steps: { state: true } };

  constructor() {
    super();
    /** @type {{done: boolean, words: unknown}[]} */
    this.steps = [];
  }

  connectedCallback() {
    super.connectedCallback();
    if (localStorage.getItem(HIDDEN_KEY) !== 'yes') this.load();
  }

  async load() {
    await this.attempt(async () => {
      const tenants = (await request('GET', '/admin/v1/tenants')).items;
      const schedules = (await request('GET', '/admin/v1/backup-schedules')).items;
      const backups = await request('GET', '/admin/v1/backups').then((answer) => answer.items, storeMissing);
      const cluster = await request('GET', '/admin/v1/cluster');
      const metrics = await request('GET', '/admin/v1/metrics?range=1m');
      this.steps = [
        {
          done: await hasSecondAdministrator(),
          words: html`<a href="${ROOT}/ui/tenants/system">Create a second administrator</a>, so that a lost password
            locks nobody out`,
        },
        {
          done: tenants.some((tenant) => !['system', 'default'].includes(tenant.name)),
          words: html`<a href="${ROOT}/ui/tenants">Create a tenant</a> for each application`,
        },
        backups
          ? {
              done: !!lastOfCluster(backups, cluster.cluster_id),
              words: html`<a href="${ROOT}/ui/backups">Make a first backup</a> of the whole cluster`,
            }
          : {
              done: false,
              words: html`Set up a backup store: add <code>backup.directory</code> to the configuration of each node`,
            },
        {
          done: schedules.some((schedule) => scopeOf(schedule) === 'system'),
          words: html`<a href="${ROOT}/ui/backups">Schedule backups</a> of the whole cluster`,
        },
        {
          done: metrics.scraped_at !== null,
          words: html`Have Prometheus scrape <code>/metrics</code> on each node and gateway, at the address in
            <a href="${ROOT}/ui/settings"><code>metrics_listen</code></a>`,
        },
      ];
    });
  }

  render() {
    const left = this.steps.filter((step) => !step.done).length;
    if (left === 0) return nothing;
    const hide = () => {
      localStorage.setItem(HIDDEN_KEY, 'yes');
      this.steps = [];
    };
    return html`<section class="first-steps" aria-labelledby="first-steps">
      <div class="section-head">
        <h2 id="first-steps">First steps</h2>
        <button class="quiet small" @click=${hide}>Don't show this again</button>
      </div>
      <ol>
        ${this.steps.map(
          (step) =>
            html`<li class=${step.done ? 'done' : ''}>
              ${icon(step.done ? 'check' : 'dot')}
              <span>${step.done ? html`<span class="sr">Done: </span>` : nothing}${step.words}</span>
            </li>`,
        )}
      </ol>
    </section>`;
  }
}

/** @param {string | null | undefined} time */
const hasPassed = (time) => !!time && Date.parse(time) <= Date.now();

/** Counts only administrators who can sign in: with a password, an API key, or single sign-on. */
async function hasSecondAdministrator() {
  const users = (await request('GET', '/admin/v1/users?tenant=system&limit=1000')).items;
  const admins = users.filter((user) => user.roles.includes('admin') && !user.disabled);
  const keys = admins.some((user) => user.service_account)
    ? (await request('GET', '/admin/v1/api-keys?tenant=system&limit=1000')).items
    : [];
  const hasKey = (/** @type {string} */ username) =>
    keys.some(
      (key) =>
        key.username === username &&
        !hasPassed(key.expires_at) &&
        (key.roles.length === 0 || key.roles.includes('admin')),
    );
  const able = admins.filter((user) =>
    user.service_account ? hasKey(user.username) : !hasPassed(user.one_time_password_until),
  );
  if (able.length > 1) return true;
  const issuers = (await request('GET', '/admin/v1/issuers')).items;
  return issuers.some(
    ({ warning, grants }) =>
      !warning && grants.some(({ tenant, roles }) => tenant === 'system' && roles.includes('admin')),
  );
}

/** @param {unknown} failure */
function storeMissing(failure) {
  if (asApiError(failure).code === 'backup_store_missing') return null;
  throw failure;
}

customElements.define('q-first-steps', FirstSteps);
