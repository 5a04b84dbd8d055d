// @ts-check
// Addresses of pages and routes. A reverse proxy may serve the gateway below a path.

/** The path before all paths of the gateway; usually empty. This module is at ROOT/ui/a/VERSION/api/. */
export const ROOT = new URL('../../../..', import.meta.url).pathname.slice(0, -1);

/** Opens a page without loading the document again. @param {Element} from @param {string} to begins with ROOT */
export function navigate(from, to) {
  from.dispatchEvent(new CustomEvent('go', { detail: to, bubbles: true }));
}
