// @ts-check
// Links into the manual's site. Only the gateways of the release packages have it, so the others show no link.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { icon } from './icons.js';

const SITE = `${ROOT}/docs/`;
const listed = document.querySelector('meta[name=manual]')?.getAttribute('content');

/** The paths in the site that explain each code. @type {Record<'findings' | 'errors', Record<string, string>> | null} */
const LINKS = listed ? JSON.parse(listed) : null;

/** The entry of the navigation. */
export function manualLink() {
  if (!LINKS) return nothing;
  return html`<a href=${SITE} target="_blank" title="Manual">${icon('book')}<span>Manual</span></a>`;
}

/** A code, with a link if the manual explains it. @param {'findings' | 'errors'} kind @param {string} code */
export function explained(kind, code) {
  const path = LINKS?.[kind][code];
  const text = html`<code>${code}</code>`;
  if (!path) return text;
  return html`<a class="explained" href=${SITE + path} target="_blank" title="Read about it in the manual">${text}</a>`;
}
