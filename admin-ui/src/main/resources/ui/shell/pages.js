// @ts-check
// The pages of the UI, in the order of the navigation, with the roles that see them.

/** @typedef {import('../api/session.js').Session} Session */
/**
 * @typedef {{path: string, name: string, icon: Parameters<typeof import('../components/icons.js').icon>[0], isFor:
 *   (session: Session) => boolean}} PageEntry
 */

const staff = (/** @type {Session} */ session) => session.isStaff();
const users = (/** @type {Session} */ session) => !session.isStaff();
const members = (/** @type {Session} */ session) => session.seesTenant();
const owners = (/** @type {Session} */ session) => session.isOwner();
const readers = (/** @type {Session} */ session) => session.isOwner() || session.has(['admin', 'operator', 'viewer']);

/** @type {PageEntry[]} */
const PAGES = [
  { path: '/ui/', name: 'Overview', icon: 'check', isFor: staff },
  { path: '/ui/', name: 'Home', icon: 'home', isFor: members },
  { path: '/ui/keys', name: 'Keys', icon: 'key', isFor: users },
  { path: '/ui/leases', name: 'Locks and leases', icon: 'lock', isFor: members },
  { path: '/ui/nodes', name: 'Nodes', icon: 'server', isFor: staff },
  { path: '/ui/gateways', name: 'Gateways', icon: 'swap', isFor: staff },
  { path: '/ui/groups', name: 'Groups', icon: 'leader', isFor: staff },
  { path: '/ui/tenants', name: 'Tenants', icon: 'people', isFor: staff },
  { path: '/ui/access', name: 'Users and API keys', icon: 'people', isFor: owners },
  {
    path: '/ui/backups',
    name: 'Backups',
    icon: 'camera',
    isFor: (session) => staff(session) || session.has(['owner', 'backup']),
  },
  { path: '/ui/jobs', name: 'Jobs', icon: 'clock', isFor: staff },
  { path: '/ui/metrics', name: 'Metrics', icon: 'chart', isFor: staff },
  { path: '/ui/audit', name: 'Audit log', icon: 'list', isFor: readers },
  { path: '/ui/settings', name: 'Settings', icon: 'gear', isFor: staff },
];

/** @param {Session} session */
export function pagesFor(session) {
  return PAGES.filter((page) => page.isFor(session));
}
