// @ts-check
// Line icons, 20 by 20, drawn for this UI. Always beside words, so hidden from assistive technology.

import { html, svg } from '../vendor/lit/index.js';

const PATHS = {
  check: svg`<circle cx="10" cy="10" r="8"/><path d="m6.5 10.3 2.4 2.4 4.7-5"/>`,
  warn: svg`<path d="M10 2.6 18.3 17H1.7z"/><path d="M10 8v4"/><path d="M10 14.4v.2"/>`,
  stop: svg`<path d="M6.7 2h6.6L18 6.7v6.6L13.3 18H6.7L2 13.3V6.7z"/><path d="m7.3 7.3 5.4 5.4m0-5.4-5.4 5.4"/>`,
  unknown: svg`<circle cx="10" cy="10" r="8" stroke-dasharray="3 2.6"/><path d="M7.8 7.9a2.2 2.2 0 1 1 3.2 2c-.7.4-1 .8-1 1.5"/><path d="M10 14v.2"/>`,
  leader: svg`<path d="m2.8 6 3.6 3L10 4l3.6 5 3.6-3-1.4 9H4.2z"/>`,
  pause: svg`<path d="M7 4.5v11M13 4.5v11"/>`,
  play: svg`<path d="M6.5 4.2v11.6l9-5.8z"/>`,
  clock: svg`<circle cx="10" cy="10" r="8"/><path d="M10 5.5V10l3 2"/>`,
  camera: svg`<path d="M2.5 6.5h3.6l1.4-2h5l1.4 2h3.6v9.5h-15z"/><circle cx="10" cy="11" r="3"/>`,
  swap: svg`<path d="M3 7h12m-3-3 3 3-3 3M17 13H5m3-3-3 3 3 3"/>`,
  arrow: svg`<path d="M3 10h14m-5-5 5 5-5 5"/>`,
  cross: svg`<path d="m5 5 10 10M15 5 5 15"/>`,
  copy: svg`<rect x="7" y="7" width="10" height="10" rx="1.5"/><path d="M4.5 13H3V3h10v1.5"/>`,
  key: svg`<circle cx="6.5" cy="13.5" r="3.5"/><path d="m9 11 7.5-7.5M13.5 6.5l2.5 2.5M11.2 8.8l1.6 1.6"/>`,
  people: svg`<circle cx="7.5" cy="7" r="3"/><path d="M2 16.5c0-3 2.4-5 5.5-5s5.5 2 5.5 5M13 4.4a3 3 0 0 1 0 5.3M15.3 12c1.7.8 2.7 2.4 2.7 4.5"/>`,
  chart: svg`<path d="M2.5 3v14h15"/><path d="m5.5 13 3.5-4.5 3 2.5 4.5-6"/>`,
  list: svg`<path d="M7 5h10M7 10h10M7 15h10M3 5h.5M3 10h.5M3 15h.5"/>`,
  gear: svg`<circle cx="10" cy="10" r="2.6"/><path d="M10 2.5v2.2M10 15.3v2.2M2.5 10h2.2M15.3 10h2.2M4.7 4.7l1.6 1.6M13.7 13.7l1.6 1.6M15.3 4.7l-1.6 1.6M6.3 13.7l-1.6 1.6"/>`,
  search: svg`<circle cx="8.5" cy="8.5" r="5.5"/><path d="m12.7 12.7 4.8 4.8"/>`,
  folder: svg`<path d="M2.5 5h5l1.5 2h8.5v8.5h-15z"/>`,
  home: svg`<path d="M3 9.5 10 3l7 6.5V17h-5v-5H8v5H3z"/>`,
  lock: svg`<rect x="4" y="9" width="12" height="8" rx="1.5"/><path d="M6.5 9V6.5a3.5 3.5 0 0 1 7 0V9"/>`,
  server: svg`<rect x="3" y="3.5" width="14" height="5.5" rx="1"/><rect x="3" y="11" width="14" height="5.5" rx="1"/><path d="M6 6.2h.5M6 13.8h.5"/>`,
  book: svg`<path d="M10 5.5C8.5 4 5.5 3.8 2.5 4.2v11c3-.4 6-.2 7.5 1.3 1.5-1.5 4.5-1.7 7.5-1.3v-11c-3-.4-6-.2-7.5 1.3v11"/>`,
  fold: svg`<path d="M3 4h14v12H3zM8 4v12"/>`,
  down: svg`<path d="m5.5 8 4.5 4.5L14.5 8"/>`,
  dot: svg`<circle class="filled" cx="10" cy="10" r="4.5"/>`,
};

/** @param {keyof typeof PATHS} name */
export function icon(name) {
  return html`<svg class="icon" viewBox="0 0 20 20" aria-hidden="true">${PATHS[name]}</svg>`;
}

/** Quorate's mark: three voters, one of which leads. */
export function mark() {
  return html`<svg class="mark" viewBox="0 0 32 32" aria-hidden="true">
    <rect class="mark-ground" width="32" height="32" rx="7" />
    <path class="mark-lines" d="M16 10 10 21M16 10l6 11M10 21h12" />
    <circle class="mark-leader" cx="16" cy="10" r="4" />
    <circle class="mark-voter" cx="10" cy="21" r="3.4" />
    <circle class="mark-voter" cx="22" cy="21" r="3.4" />
  </svg>`;
}
