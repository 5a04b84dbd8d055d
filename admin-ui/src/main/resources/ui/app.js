// @ts-check
// The frame of the UI: who is signed in, which page, how fresh its data is. Pages get the live overview and the session
// as properties and keep no copies.

import { LitElement, html, nothing } from './vendor/lit/index.js';
import { repeat } from './vendor/lit-html/directives/repeat.js';
import { ROOT } from './api/address.js';
import { clock, switchZone, zone } from './components/format.js';
import { icon, mark } from './components/icons.js';
import { manualLink } from './components/manual.js';
import { Live } from './api/live.js';
import { withName } from './api/names.js';
import { pagesFor } from './shell/pages.js';
import { badge, face, skeleton } from './components/parts.js';
import { secretDialog } from './shell/secret.js';
import { Session } from './api/session.js';
import './cluster/groups.js';
import './cluster/gateways.js';
import './cluster/nodes.js';
import './cluster/overview.js';
import './shell/palette.js';
import './shell/password.js';
import './shell/sign-in.js';
import './shell/switch-tenant.js';

const BASE = '/ui/';
const FOLDED_KEY = 'quorate.folded';

// Browsers resolve the icon's relative address again whenever the page's address changes.
document.querySelector('link[rel=icon]')?.setAttribute('href', new URL('./icon.svg', import.meta.url).href);

/** Pages that are loaded when somebody opens them. @type {Record<string, () => Promise<unknown>>} */
const LATER = {
  'q-access': () => import('./access/access.js'),
  'q-audit': () => import('./access/audit.js'),
  'q-backups': () => import('./backups/backups.js'),
  'q-group': () => import('./cluster/group.js'),
  'q-home': () => import('./tenants/home.js'),
  'q-jobs': () => import('./cluster/jobs.js'),
  'q-keys': () => import('./keys/keys.js'),
  'q-leases': () => import('./keys/leases.js'),
  'q-metrics': () => import('./charts/metrics.js'),
  'q-node': () => import('./cluster/node.js'),
  'q-settings': () => import('./cluster/settings.js'),
  'q-tenant': () => import('./tenants/tenant.js'),
  'q-tenants': () => import('./tenants/tenants.js'),
};

class App extends LitElement {
  static properties = {
    path: { state: true },
    query: { state: true },
    finding: { state: true },
    changesPassword: { state: true },
    switchesTenant: { state: true },
    menu: { state: true },
    isOutdated: { state: true },
  };

  constructor() {
    super();
    this.session = new Session();
    this.live = new Live();
    this.live.onExpired = (sentAt) => this.session.renewInPlace(sentAt);
    this.path = location.pathname.slice(ROOT.length);
    this.query = location.search;
    /** Whether the palette is open. */
    this.finding = false;
    this.changesPassword = false;
    this.switchesTenant = false;
    /** Whether a narrow screen shows the navigation. */
    this.menu = false;
    /** Whether files of this version are gone. */
    this.isOutdated = false;
  }

  createRenderRoot() {
    return this;
  }

  connectedCallback() {
    super.connectedCallback();
    this.session.addEventListener('change', () => this.sessionChanged());
    this.live.addEventListener('change', () => this.requestUpdate());
    window.addEventListener('popstate', () => this.went());
    this.addEventListener('click', (event) => this.follow(event));
    this.addEventListener('go', (event) => this.go(/** @type {CustomEvent<string>} */ (event).detail));
    this.addEventListener('change-password', () => (this.changesPassword = true));
    window.addEventListener('beforeunload', (event) => this.session.secret && event.preventDefault());
    window.addEventListener('keydown', (event) => {
      if (event.key !== 'k' || !(event.ctrlKey || event.metaKey) || !this.session.user) return;
      event.preventDefault();
      this.finding = !this.session.secret;
    });
    this.session.load();
  }

  sessionChanged() {
    if (!this.session.user) this.changesPassword = this.finding = false;
    if (!this.session.user || this.session.expired) this.switchesTenant = false;
    if (!this.session.isStaff()) {
      this.live.stop('off'); // users see their tenant, and not the cluster
    } else if (this.live.status === 'off' || (this.live.status === 'forbidden' && !this.session.expired)) {
      this.live.controller = null;
      this.live.start();
    }
    this.redraw();
  }

  /** The pages too, which know nothing of what has changed. */
  redraw() {
    this.requestUpdate();
    for (const page of this.querySelectorAll('main *')) if (page instanceof LitElement) page.requestUpdate();
  }

  /** Links within the UI change the page without loading it anew. @param {MouseEvent} event */
  follow(event) {
    const link = event.target instanceof Element ? event.target.closest('a') : null;
    const plain = event.button === 0 && !event.metaKey && !event.ctrlKey && !event.shiftKey && !event.altKey;
    if (
      !link ||
      !plain ||
      link.hash ||
      link.download ||
      link.origin !== location.origin ||
      !link.pathname.startsWith(ROOT + BASE)
    ) {
      return;
    }
    event.preventDefault();
    this.go(link.pathname + link.search);
  }

  /** Opens a page, which may be this one with other parameters. @param {string} to */
  go(to) {
    if (to === location.pathname + location.search) return;
    history.pushState(null, '', to);
    this.went();
  }

  async went() {
    const isOther = ROOT + this.path !== location.pathname;
    this.path = location.pathname.slice(ROOT.length);
    this.query = location.search;
    this.menu = false;
    if (!isOther) return;
    window.scrollTo(0, 0);
    await this.updateComplete;
    this.querySelector('main')?.focus({ preventScroll: true });
  }

  updated() {
    const overview = this.live.overview;
    const page = !this.session.user
      ? 'Sign in'
      : (this.named() ?? pagesFor(this.session).find((one) => one.path === this.path)?.name ?? 'Quorate');
    document.title = `${page} · ${overview ? overview.cluster.name : (this.session.user?.tenant ?? 'Quorate')}`;
    const dialog = /** @type {HTMLDialogElement | null} */ (this.querySelector('dialog.renewal, dialog.once'));
    if (dialog && !dialog.open) dialog.showModal();
  }

  /** The name in the path of a page about one thing. @param {string} [kind] */
  named(kind) {
    const match = /^\/ui\/(\w+)\/([^/]+)$/.exec(this.path);
    return match && (!kind || match[1] === kind) ? decodeURIComponent(match[2]) : null;
  }

  render() {
    if (!this.session.user) return html`<main class="alone" tabindex="-1">${this.stranger()}</main>`;
    return html` <a class="skip" href="#main">Skip to content</a>
      ${this.header()}
      <div class="frame ${localStorage.getItem(FOLDED_KEY) === 'yes' ? 'folded' : ''}">
        ${this.navigation()}
        <main id="main" tabindex="-1">
          ${this.staleNotice()}${repeat(
            [this.path],
            // A page does not notice by itself that the session has become read-only.
            (path) => `${path} ${this.session.isReadOnly()}`,
            () => this.page(),
          )}
        </main>
      </div>
      ${this.footer()} ${this.dialogs()}`;
  }

  /** The other dialogs wait while a secret is shown, because they would cover it. */
  dialogs() {
    const { session } = this;
    if (session.secret) return secretDialog(session.secret, () => session.showSecret(null));
    return html`${
      this.finding
        ? html`<q-palette
            .overview=${this.live.overview}
            .session=${session}
            @closed=${() => (this.finding = false)}
          ></q-palette>`
        : nothing
    }
    ${
      this.changesPassword
        ? html`<q-password .session=${session} @closed=${() => (this.changesPassword = false)}></q-password>`
        : nothing
    }
    ${
      this.switchesTenant
        ? html`<q-switch-tenant .session=${session} @closed=${() => (this.switchesTenant = false)}></q-switch-tenant>`
        : nothing
    }
    ${session.expired ? this.renewal() : nothing}`;
  }

  stranger() {
    if (this.session.problem) {
      const retry = html`<button class="primary" @click=${() => this.session.load()}>Try again</button>`;
      const { message, requestId } = this.session.problem;
      return face('The gateway is unreachable', message, { tone: 'bad', requestId, action: retry });
    }
    return this.session.known ? html`<q-sign-in .session=${this.session}></q-sign-in>` : nothing;
  }

  header() {
    const cluster = this.live.overview?.cluster.name ?? this.session.user?.cluster;
    return html`<header class=${this.menu ? 'open' : ''}>
      <button
        class="quiet small menu"
        aria-expanded=${this.menu}
        aria-controls="navigation"
        @click=${() => (this.menu = !this.menu)}
      >
        ${icon('list')}Menu
      </button>
      <a class="brand" href=${ROOT + BASE}>${mark()}<span>Quorate</span></a>
      ${cluster ? html`<span class="cluster-name">${cluster}</span>` : nothing} ${this.health()}
      <div class="spacer"></div>
      ${this.freshness()}
      <button class="quiet small find" @click=${() => (this.finding = true)}>
        ${icon('search')}Find <kbd>Ctrl K</kbd>
      </button>
      ${this.userMenu()}
    </header>`;
  }

  /** Only a live state is shown, so that nobody takes an earlier one for the current one. */
  health() {
    const { status, overview } = this.live;
    if (status !== 'live' || !overview) return nothing;
    return html`<a class="health" href=${ROOT + BASE}
      ><span class="sr">Cluster: </span>${badge(overview.health.state)}</a
    >`;
  }

  navigation() {
    const fold = () => {
      localStorage.setItem(FOLDED_KEY, localStorage.getItem(FOLDED_KEY) === 'yes' ? 'no' : 'yes');
      this.requestUpdate();
    };
    const isHere = (/** @type {string} */ path) =>
      this.path === path || (path !== BASE && this.path.startsWith(path + '/'));
    return html`<nav id="navigation" class=${this.menu ? 'open' : ''} aria-label="Pages">
      ${pagesFor(this.session).map(
        ({ path, name, icon: sign }) =>
          html`<a href=${ROOT + path} title=${name} aria-current=${isHere(path) ? 'page' : nothing}
            >${icon(sign)}<span>${name}</span></a
          >`,
      )}
      ${manualLink()}
      <button class="quiet small fold" @click=${fold}>${icon('fold')}<span>Collapse</span></button>
    </nav>`;
  }

  freshness() {
    const { status, checkedAt } = this.live;
    if (status === 'forbidden' || status === 'off') return nothing;
    const at = checkedAt ? clock(checkedAt) : '';
    const words = {
      live: html`Live <span class="at">${at}</span>`,
      paused: `Paused at ${at}`,
      stale: `Stale since ${at}`,
      connecting: 'Connecting…',
    }[status];
    const paused = status === 'paused';
    const toggle = () => (paused ? this.live.start() : this.live.stop('paused'));
    return html`<div class="freshness ${status}">
      <span class="pulse" aria-hidden="true"></span>
      <span class="freshness-words">${words}</span>
      <button class="quiet small" @click=${toggle}>
        ${icon(paused ? 'play' : 'pause')}${paused ? 'Resume' : 'Pause'}
      </button>
    </div>`;
  }

  userMenu() {
    const user = this.session.user;
    const who = withName(user?.subject ?? '', this.session.displayName);
    return html`<div class="user">
      <span class="who" title=${who}><span>${who}</span><span class="tenant">@${user?.tenant}</span></span>
      ${
        this.session.tenants.length > 1
          ? html`<button class="quiet small" @click=${() => (this.switchesTenant = true)}>Switch tenant…</button>`
          : nothing
      }
      ${
        this.session.issuer() || this.session.isReadOnly()
          ? nothing
          : html`<button class="quiet small" @click=${() => (this.changesPassword = true)}>Change password…</button>`
      }
      <button class="quiet small" @click=${() => this.session.signOut()}>Sign out</button>
    </div>`;
  }

  staleNotice() {
    const { status, checkedAt, problem, overview } = this.live;
    const since = checkedAt ? clock(checkedAt) : '';
    const stale = status === 'stale' && overview;
    return html`<div role="status">
      ${
        stale
          ? html`<p class="notice warn">
              ${icon('clock')}<span>
                <strong>Stale since ${since}.</strong> ${problem?.message ?? ''} Reconnecting…
              </span>
            </p>`
          : nothing
      }
    </div>`;
  }

  page() {
    const { status, overview, problem } = this.live;
    const session = this.session;
    const isOpen = pagesFor(session).some((page) => page.path === this.path);
    if (!session.isStaff()) {
      if (this.path === BASE && isOpen) return this.later('q-home', html`<q-home .session=${session}></q-home>`);
      if (this.path === BASE || (this.path === '/ui/keys' && isOpen)) {
        return this.later('q-keys', html`<q-keys .session=${session} .query=${this.query}></q-keys>`);
      }
    } else if (this.path === '/ui/keys' && session.has(['admin']) && this.query.includes('tenant=')) {
      return this.later('q-keys', html`<q-keys .session=${session} .query=${this.query}></q-keys>`);
    } else if (status === 'forbidden') {
      return this.forbidden();
    } else if (!overview) {
      return html`<h1 class="sr">Loading</h1>
        ${
          problem && problem.status !== 401
            ? html`<p class="notice bad">
                ${icon('stop')}<span
                  >${problem.message} ${problem.requestId ? html` Request <code>${problem.requestId}</code>.` : nothing}
                  Trying again…</span
                >
              </p>`
            : nothing
        }
        ${skeleton('Loading the cluster', 6)}`;
    } else {
      const group = this.named('groups');
      if (group) {
        return this.later(
          'q-group',
          html`<q-group .overview=${overview} .session=${session} .groupId=${group}></q-group>`,
        );
      }
      const node = this.named('nodes');
      if (node) {
        return this.later('q-node', html`<q-node .overview=${overview} .session=${session} .nodeId=${node}></q-node>`);
      }
      const tenant = this.named('tenants');
      if (tenant) {
        return this.later(
          'q-tenant',
          html`<q-tenant .overview=${overview} .session=${session} .name=${tenant} .query=${this.query}></q-tenant>`,
        );
      }
      if (this.path === BASE) {
        return html`<q-overview .overview=${overview} .session=${session} .status=${status}></q-overview>`;
      }
    }
    if (isOpen) {
      switch (this.path) {
        case '/ui/leases':
          return this.later('q-leases', html`<q-leases .session=${session}></q-leases>`);
        case '/ui/gateways':
          return html`<q-gateways .overview=${overview} .session=${session}></q-gateways>`;
        case '/ui/nodes':
          return html`<q-nodes .overview=${overview} .session=${session}></q-nodes>`;
        case '/ui/groups':
          return html`<q-groups .overview=${overview} .session=${session} .query=${this.query}></q-groups>`;
        case '/ui/tenants':
          return this.later('q-tenants', html`<q-tenants .session=${session}></q-tenants>`);
        case '/ui/access':
          return this.later(
            'q-access',
            html`<h1>Users and API keys</h1>
              <q-access .session=${session}></q-access>`,
          );
        case '/ui/backups':
          return this.later('q-backups', html`<q-backups .overview=${overview} .session=${session}></q-backups>`);
        case '/ui/jobs':
          return this.later('q-jobs', html`<q-jobs .overview=${overview} .session=${session}></q-jobs>`);
        case '/ui/metrics':
          return this.later(
            'q-metrics',
            html`<q-metrics .overview=${overview} .session=${session} .query=${this.query}></q-metrics>`,
          );
        case '/ui/audit':
          return this.later('q-audit', html`<q-audit .session=${session} .query=${this.query}></q-audit>`);
        case '/ui/settings':
          return this.later('q-settings', html`<q-settings .overview=${overview} .session=${session}></q-settings>`);
      }
    }
    const home = html`<a class="button" href=${ROOT + BASE}>Go to the home page</a>`;
    return face('Page not found', this.path, { action: home });
  }

  /** A page whose code may not be there yet. @param {string} element @param {unknown} page */
  later(element, page) {
    if (customElements.get(element)) return page;
    if (this.isOutdated) {
      const again = html`<button class="primary" @click=${() => location.reload()}>Reload the page</button>`;
      return face('This page could not be loaded', 'The gateway may have been upgraded meanwhile.', {
        tone: 'warn',
        action: again,
      });
    }
    LATER[element]().then(
      () => this.requestUpdate(),
      () => (this.isOutdated = true),
    );
    return html`<h1 class="sr">Loading</h1>
      ${skeleton('Loading the page')}`;
  }

  forbidden() {
    const user = this.session.user;
    const out = html`<button class="primary" @click=${() => this.session.signOut()}>Sign in as someone else</button>`;
    return face(
      "You don't have access to the cluster",
      `You are signed in as ${user?.subject} of tenant ${user?.tenant}` +
        ` (${user?.roles.join(', ') || 'no roles'}). Ask an administrator for the role viewer, operator or admin in the tenant "system".`,
      { tone: 'warn', requestId: this.live.problem?.requestId, action: out },
    );
  }

  footer() {
    const other = zone() === 'UTC' ? 'local time' : 'UTC';
    const toggle = () => {
      switchZone();
      this.redraw();
    };
    const version = this.live.overview?.cluster.version;
    return html`<footer>
      <span>Quorate ${version ?? ''}</span>
      <span
        >Times are ${zone() === 'UTC' ? 'UTC' : 'local'}.
        <button class="link" @click=${toggle}>Show ${other}</button> ${this.session.isReadOnly() ? 'Read-only.' : ''}
        <button class="link" @click=${() => this.session.switchReadOnly()}>
          ${this.session.isReadOnly() ? 'Allow changes' : 'Make read-only'}
        </button></span
      >
    </footer>`;
  }

  renewal() {
    return html`<dialog
      class="renewal"
      aria-labelledby="renewal-title"
      @cancel=${(/** @type {Event} */ e) => e.preventDefault()}
    >
      <q-sign-in .session=${this.session} .user=${this.session.user}></q-sign-in>
    </dialog>`;
  }
}

customElements.define('q-app', App);
