// @ts-check
// A region with many links that is one stop for the Tab key. Its links have `tabindex="-1"`, and its cards `data-card`.

/** @param {Element} region */
function linksOf(region) {
  return [...region.querySelectorAll(/** @type {'a'} */ ('a[tabindex]'))];
}

/** Makes the focused link the region's stop; else the stop stays, or is the first link. @param {Element} region */
export function keepTabStop(region) {
  const links = linksOf(region);
  const stop =
    links.find((link) => link === document.activeElement) ?? links.find((link) => link.tabIndex === 0) ?? links[0];
  for (const link of links) {
    const index = link === stop ? 0 : -1;
    if (link.tabIndex !== index) link.tabIndex = index;
  }
}

/** The first link of the nearest card above or below. @param {HTMLElement[]} links @param {Element} from @param {1 | -1} down */
function vertical(links, from, down) {
  const box = (from.closest('[data-card]') ?? from).getBoundingClientRect();
  let [nearest, least] = [/** @type {HTMLElement | undefined} */ (undefined), Infinity];
  for (const link of links) {
    const other = (link.closest('[data-card]') ?? link).getBoundingClientRect();
    const gap = down > 0 ? other.top - box.bottom : box.top - other.bottom;
    const distance = gap + Math.abs(other.left - box.left) / 100;
    if (gap > -1 && distance < least) [nearest, least] = [link, distance];
  }
  return nearest;
}

/** Left and right follow the reading order, and up and down go from card to card. @param {KeyboardEvent} event */
export function moveFocus(event) {
  if (event.altKey || event.ctrlKey || event.metaKey) return;
  const links = linksOf(/** @type {Element} */ (event.currentTarget));
  const at = links.findIndex((link) => link === event.target);
  /** @type {Record<string, (() => HTMLElement | undefined) | undefined>} */
  const targets = {
    ArrowLeft: () => links[at - 1],
    ArrowRight: () => links[at + 1],
    ArrowUp: () => vertical(links, links[at], -1),
    ArrowDown: () => vertical(links, links[at], 1),
    Home: () => links[0],
    End: () => links.at(-1),
  };
  const target = targets[event.key];
  if (at < 0 || !target) return;
  event.preventDefault();
  target()?.focus();
}
