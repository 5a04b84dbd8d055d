// @ts-check
// Whether what the key browser shows is current, in words.

import { html, nothing } from '../vendor/lit/index.js';
import { clock } from '../components/format.js';
import { icon } from '../components/icons.js';
import { POLL_MS } from './follower.js';

/**
 * @typedef {import('./follower.js').Follower} Follower
 * @typedef {import('./listing.js').Listing} Listing
 */

/** @param {Follower} follower @param {Listing | null} listing @param {boolean} hasFeed whose watch reports the changes */
export function liveMark({ status }, listing, hasFeed) {
  if ((status !== 'live' && status !== 'polling') || listing?.isTooLargeToFollow()) return nothing;
  const isLive = status === 'live' || hasFeed;
  return html`<span class="follows ${isLive ? 'live' : ''}"
    ><span class="pulse"></span>${isLive ? 'Live' : `Updated every ${POLL_MS / 1000} s`}</span
  >`;
}

/** @param {Follower} follower @param {Listing | null} listing @param {() => void} refresh */
export function staleNotice({ status, currentAt, problem }, listing, refresh) {
  if (status === 'failing') {
    const text = `These keys may be out of date since ${clock(currentAt)}. ${problem?.message}`;
    return html`<p class="notice warn">${icon('warn')}<span>${text}</span></p>`;
  }
  if (status === 'paused') {
    const text = `Updates are paused since ${clock(currentAt)}. Click or press a key to continue.`;
    return html`<p class="notice off">${icon('pause')}<span>${text}</span></p>`;
  }
  if (!listing?.isTooLargeToFollow()) return nothing;
  const what = listing.scanned > 0 ? 'search reads too many keys' : 'list is too long';
  const text = `This ${what} to follow changes. It shows the keys as of ${clock(listing.readAt)}.`;
  return html`<p class="notice off">
    ${icon('clock')}<span>${text}</span><button class="small" @click=${refresh}>Refresh</button>
  </p>`;
}
