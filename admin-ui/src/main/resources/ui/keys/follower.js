// @ts-check
// Keeps what the key browser shows up to date. Each round opens a watch, reads the page's content, and waits for the
// watch's first change. No position is kept, so a broken stream, a move and a compaction all just start the next round.
// The watch is closed at its first change, so that a busy folder's values are not streamed to the browser.

import { asApiError } from '../api/api.js';

export const POLL_MS = 5_000;
const MIN_PAUSE_MS = 1_000;
const MAX_PAUSE_MS = 15_000;
/** The pause after a round is this many times as long as its reads. */
const PAUSE_FACTOR = 4;
const OPEN_MS = 3_000;
/** A watch sends an event at least every 15 seconds. */
const SILENCE_MS = 20_000;
/** How long a tenant that has reached its limit of watches is left alone. */
const REJECTED_MS = 60_000;
/** A forgotten page must not use up its tenant's rate limit, nor keep renewing the audited token of staff. */
const IDLE_MS = 5 * 60_000;
const ACTIVITY = ['pointerdown', 'keydown', 'wheel', 'visibilitychange'];

/**
 * @typedef {object} Followed
 * @property {import('../api/api.js').Exchange} exchange
 * @property {() => string} watched the watch's query; empty to poll instead
 * @property {() => Promise<unknown>} read reads and shows the content, or fails within a deadline
 * @property {() => void} onStatus
 */

/** Resolves when a signal is aborted, or after a time. @param {AbortSignal} signal @param {number} [ms] */
function until(signal, ms) {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve(null);
    signal.addEventListener('abort', resolve);
    if (ms !== undefined) setTimeout(resolve, ms);
  });
}

/** A hidden tab has no watch and sends no request, because a browser has only six connections to a host. */
export class Follower {
  /** @param {Followed} followed */
  constructor(followed) {
    this.followed = followed;
    /** @type {'starting' | 'live' | 'polling' | 'failing' | 'paused' | 'resuming'} */
    this.status = 'starting';
    /** When the content was last known to be current. */
    this.currentAt = new Date();
    /** Why it is failing. @type {import('../api/api.js').ApiError | null} */
    this.problem = null;
    this.activeAt = Date.now();
    this.mayWatchAt = 0;
    this.life = new AbortController();
    /** Aborted when the content may have changed. */
    this.round = new AbortController();
    /** Aborted to skip the pause between two rounds. */
    this.pause = new AbortController();
    for (const type of ACTIVITY) {
      document.addEventListener(type, () => this.noticeActivity(), { signal: this.life.signal, passive: true });
    }
    this.run();
  }

  stop() {
    this.life.abort();
    this.readNow();
  }

  /** Reads again after the usual pause. */
  readSoon() {
    this.round.abort();
  }

  readNow() {
    this.round.abort();
    this.pause.abort();
  }

  noticeActivity() {
    this.activeAt = Date.now();
    if (document.hidden || this.status === 'paused') this.readNow();
  }

  async run() {
    let leastPauseMs = MIN_PAUSE_MS;
    while (!this.life.signal.aborted) {
      const round = (this.round = new AbortController());
      const pause = (this.pause = new AbortController());
      const isUnused = document.hidden || Date.now() - this.activeAt > IDLE_MS;
      // A tab that opens in the background reads once.
      if (isUnused && this.status !== 'starting') {
        this.report('paused');
        await until(pause.signal);
        this.report('resuming');
        continue;
      }
      const isWatching = !isUnused && (await this.watch(round));
      if (pause.signal.aborted) continue;
      const startMs = performance.now();
      await this.read(isWatching);
      const endMs = performance.now();
      const pauseMs = Math.min(MAX_PAUSE_MS, Math.max(leastPauseMs, PAUSE_FACTOR * (endMs - startMs)));
      const paused = until(pause.signal, pauseMs);
      await until(round.signal, this.status === 'live' ? undefined : POLL_MS);
      // Keys that change all the time are read no more often than by polling.
      const isBusy = round.signal.aborted && !pause.signal.aborted && performance.now() - endMs < pauseMs;
      leastPauseMs = isBusy ? Math.min(POLL_MS, 2 * leastPauseMs) : MIN_PAUSE_MS;
      round.abort();
      await paused;
    }
  }

  /** @param {boolean} isWatching */
  async read(isWatching) {
    try {
      await this.followed.read();
      this.currentAt = new Date();
      this.report(isWatching ? 'live' : 'polling');
    } catch (failure) {
      this.problem = asApiError(failure);
      this.report('failing');
    }
  }

  /** @param {Follower['status']} status */
  report(status) {
    this.status = status;
    this.followed.onStatus();
  }

  /**
   * Opens a watch that ends the round at its first change.
   * @param {AbortController} round
   * @returns {Promise<boolean>} whether it is open
   */
  async watch(round) {
    const query = this.followed.watched();
    if (!query || Date.now() < this.mayWatchAt) return false;
    const opening = new AbortController();
    const timer = setTimeout(() => opening.abort(), OPEN_MS);
    const signal = AbortSignal.any([round.signal, opening.signal]);
    try {
      const { ok, body } = await this.followed.exchange('GET', `/v1/watch?${query}`, { signal });
      if (ok && body) this.awaitChange(body.pipeThrough(new TextDecoderStream()).getReader(), round);
      return ok && !!body;
    } catch (failure) {
      // The round polls instead, and its read reports a failure that is not only the watch's.
      if (!signal.aborted && asApiError(failure).status === 429) this.mayWatchAt = Date.now() + REJECTED_MS;
      return false;
    } finally {
      clearTimeout(timer);
    }
  }

  /** @param {ReadableStreamDefaultReader<string>} reader @param {AbortController} round */
  async awaitChange(reader, round) {
    for (let text = ''; !/\nevent: (change|resync|ended)\n/.test(text);) {
      const timer = setTimeout(() => round.abort(), SILENCE_MS);
      // A stream that breaks is like one that ends.
      const { value } = await reader.read().catch(() => ({ value: undefined }));
      clearTimeout(timer);
      if (value === undefined) break;
      if (this.status === 'live') this.currentAt = new Date();
      text = text.slice(-32) + value;
    }
    round.abort();
  }
}
