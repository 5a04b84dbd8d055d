// @ts-check
// The small pieces that pages share: states in words, icon and colour; findings; faces; commands to copy.

import { html, nothing } from '../vendor/lit/index.js';
import { repeat } from '../vendor/lit-html/directives/repeat.js';
import { label as keyLabel } from '../api/bytes.js';
import { icon } from './icons.js';
import { explained } from './manual.js';

/** @typedef {Api['Finding']} Finding */
/** @typedef {'ok' | 'warn' | 'bad' | 'off'} Tone */

/** @type {Record<string, {tone: Tone, icon: Parameters<typeof icon>[0], words: string}>} */
const STATES = {
  healthy: { tone: 'ok', icon: 'check', words: 'Healthy' },
  degraded: { tone: 'warn', icon: 'warn', words: 'Degraded' },
  no_quorum: { tone: 'bad', icon: 'stop', words: 'No quorum' },
  unreachable: { tone: 'bad', icon: 'unknown', words: 'Unreachable' },
  up: { tone: 'ok', icon: 'check', words: 'Up' },
  failed: { tone: 'bad', icon: 'stop', words: 'Failed' },
  starting: { tone: 'warn', icon: 'clock', words: 'Starting' },
  maintenance: { tone: 'off', icon: 'pause', words: 'Maintenance' },
  drained: { tone: 'off', icon: 'pause', words: 'Drained' },
  draining: { tone: 'warn', icon: 'clock', words: 'Draining' },
  stopped: { tone: 'off', icon: 'pause', words: 'Stopped' },
  silent: { tone: 'bad', icon: 'unknown', words: 'Silent' },
  low_disk: { tone: 'warn', icon: 'warn', words: 'Low disk' },
  slow_disk: { tone: 'warn', icon: 'warn', words: 'Slow disk' },
  hung_disk: { tone: 'bad', icon: 'stop', words: 'Hung disk' },
  cpu_starved: { tone: 'warn', icon: 'warn', words: 'Starved of CPU' },
  packet_loss: { tone: 'warn', icon: 'warn', words: 'Packet loss' },
  slow_apply: { tone: 'warn', icon: 'warn', words: 'Slow apply' },
  log_blocked: { tone: 'warn', icon: 'warn', words: 'Log blocked' },
  missing: { tone: 'bad', icon: 'stop', words: 'Missing' },
  running: { tone: 'warn', icon: 'clock', words: 'Running' },
  cancelling: { tone: 'warn', icon: 'clock', words: 'Cancelling' },
  ok: { tone: 'ok', icon: 'check', words: 'Done' },
  passed: { tone: 'ok', icon: 'check', words: 'Passed' },
  cancelled: { tone: 'off', icon: 'stop', words: 'Cancelled' },
  active: { tone: 'ok', icon: 'check', words: 'Active' },
  damaged: { tone: 'bad', icon: 'stop', words: 'Damaged' },
  key_missing: { tone: 'bad', icon: 'stop', words: 'Key missing' },
  suspended: { tone: 'warn', icon: 'pause', words: 'Suspended' },
  deleted: { tone: 'off', icon: 'stop', words: 'Deleted' },
  warning: { tone: 'warn', icon: 'warn', words: 'Near quota' },
  exceeded: { tone: 'bad', icon: 'stop', words: 'Quota full' },
  signing: { tone: 'ok', icon: 'check', words: 'Signing' },
  published: { tone: 'warn', icon: 'clock', words: 'Published' },
  verifying: { tone: 'off', icon: 'clock', words: 'Verifying only' },
  idle: { tone: 'off', icon: 'pause', words: 'Idle' },
  queued: { tone: 'off', icon: 'clock', words: 'Queued' },
  intact: { tone: 'ok', icon: 'check', words: 'Intact' },
  current: { tone: 'ok', icon: 'check', words: 'Current' },
  checking: { tone: 'warn', icon: 'clock', words: 'Checking' },
  waiting: { tone: 'off', icon: 'clock', words: 'Waiting' },
  unhealthy: { tone: 'bad', icon: 'warn', words: 'Unhealthy' },
  found_damage: { tone: 'warn', icon: 'warn', words: 'Found damage' },
};

/** A state that can be read without seeing colours. @param {string} state */
export function stateOf(state) {
  return STATES[state] ?? { tone: 'off', icon: 'unknown', words: state };
}

/** @param {string} state */
export function badge(state) {
  const { tone, icon: name, words } = stateOf(state);
  return html`<span class="badge ${tone}">${icon(name)}${words}</span>`;
}

const IMPAIRMENTS = ['slow_disk', 'cpu_starved', 'packet_loss', 'slow_apply', 'log_blocked'];

/** The states that name what a node or a replica lacks. @param {{findings: Finding[]}} subject */
export function impairments({ findings }) {
  return findings
    .filter(({ code }) => IMPAIRMENTS.includes(code))
    .map(({ code, severity }) => (code === 'slow_disk' && severity === 'error' ? 'hung_disk' : code));
}

/** @param {Finding[]} findings */
export function findingList(findings) {
  return html`<ul class="findings">
    ${findings.map(
      (finding) =>
        html`<li class="finding ${finding.severity === 'error' ? 'bad' : 'warn'}">
          ${icon(finding.severity === 'error' ? 'stop' : 'warn')}
          <div>
            <p class="finding-head">
              <span class="sr">${finding.severity === 'error' ? 'Error:' : 'Warning:'}</span>
              <strong>${sentence(finding.message)}</strong>
            </p>
            ${finding.remedy ? html`<p class="remedy">${withCode(finding.remedy)}</p>` : nothing}
            <p class="finding-foot">${finding.subject}${explained('findings', finding.code)}</p>
          </div>
        </li>`,
    )}
  </ul>`;
}

/** Text in backticks, or a command up to the end of its clause. Nodes of all versions write remedies as plain text. */
const CODE = /(`[^`]+`|\bquorate (?:(?! and | there|\.(?: |$))[^,;()`])+)/;

/** Sets the commands of a remedy as code. @param {string} remedy */
export function withCode(remedy) {
  return remedy.split(CODE).map((part, index) => (index % 2 ? html`<code>${part.replaceAll('`', '')}</code>` : part));
}

/** @param {string} text */
function sentence(text) {
  const end = /[.!?]$/.test(text) ? '' : '.';
  return text.replace(/^the /, 'The ') + end;
}

/**
 * What a page shows when it has nothing else to show.
 * @param {string} title @param {unknown} body @param {{tone?: Tone, requestId?: string, action?: unknown}} [more]
 */
export function face(title, body, more = {}) {
  const name = more.tone === 'bad' ? 'stop' : more.tone === 'warn' ? 'warn' : 'unknown';
  return html`<section class="face ${more.tone ?? 'off'}">
    ${icon(name)}
    <h1>${title}</h1>
    <p>${body}</p>
    ${more.requestId ? html`<p class="request-id">Request <code>${more.requestId}</code></p>` : nothing}
    ${more.action ?? nothing}
  </section>`;
}

/** What the gateway refused or failed to do. @param {import('../api/api.js').ApiError} problem */
export function refusal(problem) {
  return html`<div role="alert" class="notice bad">
    ${icon('stop')}<span
      >${problem.message}
      <span class="request-id"
        >${explained('errors', problem.code)}${
          problem.requestId ? html` Request <code>${problem.requestId}</code>` : nothing
        }</span
      ></span
    >
  </div>`;
}

/** Grey bars where rows will be. @param {string} label @param {number} rows */
export function skeleton(label, rows = 4) {
  return html`<div class="skeleton" role="status">
    <span class="sr">${label}</span>
    ${Array.from({ length: rows }, () => html`<div class="bone"></div>`)}
  </div>`;
}

/** @param {string} label @param {string} text @param {string} [what] names the text for its button */
export function commandLine(label, text, what = `${label} command`) {
  return html`<div class="command"><span>${label}</span><code>${text}</code>${copyButton(what, text)}</div>`;
}

/** The same action by other means; `cli` is empty if the CLI can't do it. @param {{curl: string, cli: string}} commands */
export function asCommands(commands) {
  return html`<details class="commands">
    <summary>Show as curl / CLI</summary>
    ${commands.cli ? commandLine('CLI', commands.cli) : nothing}${commandLine('curl', commands.curl)}
  </details>`;
}

/**
 * A table that becomes cards on narrow screens. The first column names the row. A row keeps its element when others
 * come or go, so the focus and an open menu stay with it.
 * @template T
 * @param {string} labelledBy
 * @param {[name: string, value: (row: T) => unknown, kind?: 'num' | 'whole' | 'actions'][]} columns
 * @param {T[]} rows
 * @param {{isDim?: (row: T) => boolean, key?: (row: T) => string, note?: (row: T) => unknown}} [options] `key`
 *   identifies rows whose names can repeat or change, and `note` is a long text below a row
 */
export function table(labelledBy, columns, rows, { isDim, note, key = (row) => textOf(columns[0][1](row)) } = {}) {
  const keys = distinct(rows.map((row) => key(row)));
  const heads = columns.map(
    ([name, , kind]) =>
      html`<th role="columnheader" scope="col" class=${kind === 'num' ? 'num' : ''}>
        ${kind === 'actions' ? html`<span class="sr">${name}</span>` : name}
      </th>`,
  );
  const cells = (/** @type {T} */ row) =>
    columns.map(([name, value, kind], index) => {
      if (index === 0) return html`<th role="rowheader" scope="row"><span class="name">${value(row)}</span></th>`;
      if (kind === 'actions') return html`<td role="cell" class="actions">${value(row)}</td>`;
      return html`<td role="cell" data-label=${name} class=${kind ?? ''}>
        ${kind ? value(row) : wrapped(value(row))}
      </td>`;
    });
  const noteRow = (/** @type {unknown} */ text) =>
    text
      ? html`<tr role="row" class="row-note">
          <td role="cell" class="whole" colspan=${columns.length}>${text}</td>
        </tr>`
      : nothing;
  return html`<table class="stack" role="table" aria-labelledby=${labelledBy}>
    <thead role="rowgroup">
      <tr role="row">
        ${heads}
      </tr>
    </thead>
    <tbody role="rowgroup">
      ${repeat(
        rows,
        (_, index) => keys[index],
        (row) =>
          html`<tr role="row" class=${isDim?.(row) ? 'dim' : ''}>
              ${cells(row)}
            </tr>
            ${noteRow(note?.(row))}`,
      )}
    </tbody>
  </table>`;
}

/** The texts and numbers that are bound in a cell. @param {unknown} cell @returns {string} */
function textOf(cell) {
  if (Array.isArray(cell)) return cell.map(textOf).join(' ');
  if (typeof cell === 'string' || typeof cell === 'number') return String(cell);
  return cell instanceof Object && 'values' in cell ? textOf(cell.values) : '';
}

/** Numbers equal keys, because `repeat` loses rows whose keys are not unique. @param {string[]} keys */
function distinct(keys) {
  const seen = new Map();
  return keys.map((key) => {
    seen.set(key, (seen.get(key) ?? 0) + 1);
    return `${seen.get(key)} ${key}`;
  });
}

/** Lets a long name wrap in a cell that otherwise keeps one line. @param {unknown} cell */
function wrapped(cell) {
  return typeof cell === 'string' && /\S{25}/.test(cell) ? html`<span class="name">${cell}</span>` : cell;
}

/** Where a page is. @param {[string, string][]} above paths and names @param {string} here */
export function crumbs(above, here) {
  return html`<nav class="crumbs" aria-label="Breadcrumbs">
    <ol>
      ${above.map(([path, name]) => html`<li><a href=${path}>${name}</a></li>`)}
      <li aria-current="page">${here}</li>
    </ol>
  </nav>`;
}

/**
 * Usage and its limit, as a bar and in words.
 * @param {number | undefined} used
 * @param {number | null | undefined} most
 * @param {(n: number) => string} format
 */
export function meter(used, most, format) {
  const words = used === undefined ? '–' : format(used);
  if (most && used === undefined) return html`<span>${words}<small> of ${format(most)}</small></span>`;
  return most
    ? html`<span class="meter"
        ><span>${words}<small> of ${format(most)}</small></span
        ><meter
          min="0"
          max=${most}
          low=${0.8 * most}
          high=${0.95 * most}
          optimum="0"
          value=${used}
          aria-hidden="true"
        ></meter
      ></span>`
    : words;
}

/** How many keys a preview names. */
export const NAMED_KEYS = 10;

/** @param {Uint8Array[]} keys the first ones @param {number} [total] the number of all */
export function firstNames(keys, total = keys.length) {
  return html`${keys
    .slice(0, NAMED_KEYS)
    .map(
      (key, index) => html`${index > 0 ? ', ' : ''}<code>${keyLabel(key)}</code>`,
    )}${total > NAMED_KEYS ? ', …' : ''}`;
}

/** Figures side by side. @param {[term: string, value: unknown][]} pairs */
export function tiles(pairs) {
  return html`<dl class="figures facts">
    ${pairs.map(
      ([term, value]) =>
        html`<div>
          <dt>${term}</dt>
          <dd>${value}</dd>
        </div>`,
    )}
  </dl>`;
}

/**
 * A field that filters a list while the user types.
 * @param {string} words
 * @param {(text: string) => void} filter gets lower case
 */
export function filterField(words, filter) {
  return html`<label class="filter"
    ><span class="sr">${words}</span
    ><input
      type="search"
      placeholder=${words}
      autocomplete="off"
      autocapitalize="none"
      spellcheck="false"
      @input=${(/** @type {Event & {target: HTMLInputElement}} */ event) =>
        filter(event.target.value.trim().toLowerCase())}
  /></label>`;
}

/** Only secure pages can use the clipboard. @param {string} what @param {string} text @param {string} [classes] */
export function copyButton(what, text, classes = 'quiet small') {
  if (!navigator.clipboard) return nothing;
  /** @param {Event & {currentTarget: HTMLButtonElement}} event */
  const copy = async (event) => {
    const label = event.currentTarget.querySelector('span');
    /** @param {string} words */
    const say = (words) => label && (label.textContent = words);
    await navigator.clipboard.writeText(text).then(
      () => say('Copied'),
      () => say('Copy failed'),
    );
    setTimeout(() => say('Copy'), 1500);
  };
  return html`<button type="button" class=${classes} aria-label="Copy ${what}" @click=${copy}>
    ${icon('copy')}<span>Copy</span>
  </button>`;
}
