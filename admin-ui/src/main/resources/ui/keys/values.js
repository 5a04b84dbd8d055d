// @ts-check
// Values as JSON, YAML, text or hex: their detection, validation, formatting, highlighting and comparison.

import { html } from '../vendor/lit/index.js';
import {
  classHighlighter,
  diffLines,
  highlightCode,
  jsonLanguage,
  parseAllDocuments,
  yamlLanguage,
} from '../vendor/editor/editor.js';
import { codePoint, differs, textOf } from '../api/bytes.js';

/** @typedef {'Text' | 'JSON' | 'YAML' | 'Hex'} Syntax */

const MAX_SHOWN = 64 << 10;
const HEX_COLUMNS = 16;
const MAX_INDENT = 32;
const DIFF_MS = 500;
const CONTEXT_LINES = 3;
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s{}[\],:"]+/g;
const HIDDEN = /((?! )[\p{Cf}\p{Z}]|\r(?!\n))/u;

/** @param {Syntax} syntax */
export function languageOf(syntax) {
  return syntax === 'JSON' ? jsonLanguage : syntax === 'YAML' ? yamlLanguage : null;
}

/** Why a text is invalid; empty if it is valid. @param {string} text @param {Syntax} syntax */
export function syntaxError(text, syntax) {
  try {
    if (syntax === 'JSON') JSON.parse(text);
    // The search for duplicate keys takes quadratic time.
    const errors =
      syntax === 'YAML'
        ? parseAllDocuments(text, { uniqueKeys: text.length <= MAX_SHOWN }).flatMap((one) => one.errors)
        : [];
    return errors[0]?.message.split(':\n')[0] ?? '';
  } catch (error) {
    return /** @type {Error} */ (error).message;
  }
}

/**
 * Guesses by the name, and else by the content.
 * @param {string} name
 * @param {string | null} text null: binary
 * @returns {Syntax}
 */
export function syntaxOf(name, text) {
  if (text === null) return 'Hex';
  if (/\.ya?ml$/i.test(name)) return 'YAML';
  if (/\.json$/i.test(name) || /^\s*\{\s*"/.test(text) || (/^\s*[{[]/.test(text) && !syntaxError(text, 'JSON'))) {
    return 'JSON';
  }
  return text.length <= MAX_SHOWN && text.includes('\n') && /^[\w.-]+:( |$)/m.test(text) && !syntaxError(text, 'YAML')
    ? 'YAML'
    : 'Text';
}

/**
 * The usual ways to lay out JSON. The first is the one that the UI shows.
 * @type {{words: string, indent?: string, space: string}[]}
 */
export const LAYOUTS = [
  { words: 'indented by two spaces', indent: '  ', space: ' ' },
  { words: 'on one line', space: '' },
  { words: 'on one line', space: ' ' },
  { words: 'indented by four spaces', indent: '    ', space: ' ' },
  { words: 'indented by tabs', indent: '\t', space: ' ' },
];

/**
 * Changes only the white space of valid JSON. Parsing would round numbers, and reorder or drop members.
 * @param {string} text
 */
export function formatted(text, { indent, space } = LAYOUTS[0]) {
  if (syntaxError(text, 'JSON')) return text;
  let result = '';
  let depth = 0;
  let last = '';
  for (const [token] of text.matchAll(JSON_TOKEN)) {
    const hasOpened = last === '{' || last === '[';
    const closes = token === '}' || token === ']';
    depth += Number(hasOpened) - Number(closes);
    if (indent === undefined) result += last === ',' ? space : '';
    else if (last === ',' || hasOpened !== closes) result += `\n${indent.repeat(Math.min(depth, MAX_INDENT))}`;
    result += token === ':' ? `:${space}` : token;
    last = token;
  }
  return result;
}

/** @param {Uint8Array} value */
function hex(value) {
  const lines = [];
  for (let at = 0; at < value.length; at += HEX_COLUMNS) {
    const row = [...value.subarray(at, at + HEX_COLUMNS)];
    const digits = row
      .map((byte) => byte.toString(16).padStart(2, '0'))
      .join(' ')
      .padEnd(3 * HEX_COLUMNS);
    const text = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${digits} ${text}`);
  }
  return lines.join('\n');
}

/** @param {Uint8Array} value @param {Syntax} syntax */
function excerpt(value, syntax) {
  const text = syntax === 'Hex' ? null : textOf(value);
  if (text === null) return { text: hex(value.subarray(0, MAX_SHOWN)), isCut: value.length > MAX_SHOWN };
  const whole = syntax === 'JSON' && text.length <= 4 * MAX_SHOWN ? formatted(text) : text;
  return { text: whole.slice(0, MAX_SHOWN), isCut: whole.length > MAX_SHOWN };
}

/** @param {string} text */
function visible(text) {
  return text
    .split(HIDDEN)
    .map((part, index) => (index % 2 ? html`<span class="invisible">${codePoint(part)}</span>` : part));
}

/** @param {Uint8Array} value @param {Syntax} syntax */
export function valueView(value, syntax) {
  const { text: original, isCut } = excerpt(value, syntax);
  const text = original.replaceAll('\r\n', '\n');
  const language = languageOf(syntax);
  /** @type {unknown[]} */
  const parts = language ? [] : visible(text);
  if (language) {
    highlightCode(
      text,
      language.parser.parse(text),
      classHighlighter,
      (code, classes) => parts.push(html`<span class=${classes}>${visible(code)}</span>`),
      () => parts.push('\n'),
    );
  }
  const error = isCut ? '' : syntaxError(text, syntax);
  return html`<pre class="value" tabindex="0" role="group" aria-label="Value">${parts}</pre>
    ${error ? html`<p class="invalid">This is not valid ${syntax}: ${error}</p>` : ''}
    ${isCut ? html`<p><small>Only the beginning is shown. Download the value to see all of it.</small></p>` : ''}`;
}

/** The lines that change when one value replaces another. @param {Uint8Array} from @param {Uint8Array} to */
export function difference(from, to) {
  if (!differs(from, to)) return html`<p>The values are the same.</p>`;
  const [before, after] = [from, to].map((value) =>
    excerpt(value, textOf(from) === null || textOf(to) === null ? 'Hex' : 'JSON'),
  );
  const cut =
    before.isCut || after.isCut ? html`<p><small>Only the beginnings of the values are compared.</small></p>` : '';
  if (before.text === after.text) return cut || html`<p>The values differ only in white space.</p>`;
  const changes = diffLines(before.text, after.text, { timeout: DIFF_MS }) ?? [
    { value: before.text, removed: true, added: false },
    { value: after.text, removed: false, added: true },
  ];
  const parts = changes.map(({ value, added, removed }) => {
    const lines = value.replace(/\n$/, '').split('\n');
    if (!added && !removed && lines.length > 3 * CONTEXT_LINES) {
      lines.splice(CONTEXT_LINES, lines.length - 2 * CONTEXT_LINES, '…');
    }
    const marked = (/** @type {string} */ sign) => visible(lines.map((line) => `${sign} ${line}\n`).join(''));
    if (added) return html`<ins>${marked('+')}</ins>`;
    return removed ? html`<del>${marked('−')}</del>` : marked(' ');
  });
  return html`<pre class="differences" tabindex="0" role="group" aria-label="Differences">${parts}</pre>
    ${cut}`;
}

/** The buttons that choose a syntax. @param {Syntax[]} offered @param {Syntax} chosen @param {(syntax: Syntax) => void} choose */
export function syntaxChoice(offered, chosen, choose) {
  return html`<div class="segments" role="group" aria-label="Syntax">
    ${offered.map(
      (syntax) =>
        html`<button type="button" class="small" aria-pressed=${syntax === chosen} @click=${() => choose(syntax)}>
          ${syntax}
        </button>`,
    )}
  </div>`;
}
