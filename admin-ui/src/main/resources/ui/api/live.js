// @ts-check
// The live overview: one stream of server-sent events, read by fetch so that it carries the UI's header and tells its
// status. The stream says something every second; when it does not, what the page shows is the past, and says so.

import { ROOT } from './address.js';
import { ApiError, UI_HEADERS, errorOf } from './api.js';

/** @typedef {Extract<Api['Event'], {event: 'overview'}>['data']} Overview */

const SILENCE_MS = 4_000;
const RETRY_MS = [300, 1_000, 2_000, 4_000];

/** Emits `change`. */
export class Live extends EventTarget {
  constructor() {
    super();
    /** @type {'off' | 'connecting' | 'live' | 'stale' | 'paused' | 'forbidden'} */
    this.status = 'off';
    /** @type {Overview | null} */
    this.overview = null;
    /** When the gateway last looked at the cluster. @type {Date | null} */
    this.checkedAt = null;
    /** Why there is nothing newer. @type {ApiError | null} */
    this.problem = null;
    /** @type {AbortController | null} */
    this.controller = null;
    this.attempt = 0;
    /** @type {(sentAt: number) => Promise<boolean>} */
    this.onExpired = async () => false;
  }

  start() {
    if (this.controller) return;
    const controller = new AbortController();
    this.controller = controller;
    this.set(this.overview ? 'stale' : 'connecting', null);
    this.run(controller.signal);
  }

  /** @param {'off' | 'paused'} status */
  stop(status) {
    this.controller?.abort();
    this.controller = null;
    if (status === 'off') this.overview = null;
    this.set(status, null);
  }

  /** @param {AbortSignal} signal */
  async run(signal) {
    this.attempt = 0;
    while (!signal.aborted) {
      const sentAt = performance.now();
      const problem = await this.readOnce(signal);
      if (signal.aborted) return;
      // The token that opened the stream has expired, but the cookie may have a newer one: the next response decides.
      if (problem?.code === 'token_ended') continue;
      if (problem?.status === 403) {
        this.set('forbidden', problem);
        return;
      }
      this.set(this.overview ? 'stale' : 'connecting', problem);
      if (problem?.status === 401) {
        await this.onExpired(sentAt);
        continue;
      }
      const wait = RETRY_MS[Math.min(this.attempt++, RETRY_MS.length - 1)];
      await new Promise((resolve) => setTimeout(resolve, wait * (0.8 + 0.4 * Math.random())));
    }
  }

  /** Reads until the stream ends. @param {AbortSignal} outer @returns {Promise<ApiError | null>} */
  async readOnce(outer) {
    const inner = new AbortController();
    const stop = () => inner.abort();
    outer.addEventListener('abort', stop);
    let watchdog = setTimeout(stop, SILENCE_MS);
    try {
      const headers = { ...UI_HEADERS, Accept: 'text/event-stream' };
      const response = await fetch(`${ROOT}/admin/v1/events`, { headers, signal: inner.signal, cache: 'no-store' });
      if (!response.ok || !response.body) return await errorOf(response);
      const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
      let buffer = '';
      for (;;) {
        const { value, done } = await reader.read();
        if (done) return new ApiError(0, 'stream_ended', 'The live stream ended.', '');
        clearTimeout(watchdog);
        watchdog = setTimeout(stop, SILENCE_MS);
        const events = (buffer + value).split('\n\n');
        buffer = events.pop() ?? '';
        for (const event of events) {
          const ended = this.take(event);
          if (ended) return ended;
        }
      }
    } catch (broken) {
      // fetch reports every broken connection this way, and an abort by us or by the watchdog too.
      return new ApiError(0, 'no_answer', 'The gateway does not respond.', '');
    } finally {
      clearTimeout(watchdog);
      outer.removeEventListener('abort', stop);
    }
  }

  /** @param {string} event @returns {ApiError | null} the end of the stream */
  take(event) {
    const { event: name, data } = /** @type {Api['Event']} */ ({
      event: /^event: (.*)$/m.exec(event)?.[1],
      data: JSON.parse(/^data: (.*)$/m.exec(event)?.[1] ?? '{}'),
    });
    if (name === 'ended') return new ApiError(0, 'token_ended', 'The live stream ended.', '');
    if (name === 'overview') this.overview = data;
    if (data.checked_at) {
      this.attempt = 0;
      this.checkedAt = new Date(data.checked_at);
      this.set('live', null);
    }
    return null;
  }

  /** @param {Live['status']} status @param {ApiError | null} problem */
  set(status, problem) {
    this.status = status;
    this.problem = problem;
    this.dispatchEvent(new Event('change'));
  }
}
