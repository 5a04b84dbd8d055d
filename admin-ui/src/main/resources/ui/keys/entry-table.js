// @ts-check
// The table of a folder's keys and subfolders. Where it is narrow, the style sheet stacks each row's cells.

import { html, nothing } from '../vendor/lit/index.js';
import { repeat } from '../vendor/lit-html/directives/repeat.js';
import { bytesOf, differs, escaped, label, textOf, visibleText } from '../api/bytes.js';
import { userText } from '../api/names.js';
import { bytes, count, plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { authorText } from './author.js';
import './times.js';

/**
 * @typedef {import('./listing.js').Entry} Entry
 * @typedef {{folder: Uint8Array, open: Uint8Array | null, showsValues: boolean, address: (entry: Entry) => string}} View
 */

const UNKNOWN = html`<span title="Not read for this list">–</span>`;

/** @param {Entry[]} entries @param {View} view */
export function entryTable(entries, view) {
  return html`<table class="tree" role="table" aria-labelledby="keys">
    <thead role="rowgroup">
      <tr role="row">
        <th role="columnheader" scope="col">Name</th>
        <th role="columnheader" scope="col" class="preview">Value</th>
        <th role="columnheader" scope="col" class="size">Size</th>
        <th role="columnheader" scope="col" class="expiry">Expires in</th>
        <th role="columnheader" scope="col" class="changed">Last change</th>
      </tr>
    </thead>
    <tbody role="rowgroup" @click=${followRow}>
      ${repeat(
        entries,
        ({ key, isFolder }) => `${isFolder} ${escaped(key)}`,
        (entry) => row(entry, view),
      )}
    </tbody>
  </table>`;
}

/** A click anywhere in a row opens it, unless it selects text. @param {MouseEvent & {target: Element}} event */
function followRow({ target }) {
  if (!target.closest('a') && !getSelection()?.toString()) target.closest('tr')?.querySelector('a')?.click();
}

/** @param {Entry} entry @param {View} view */
function row(entry, { folder, open, showsValues, address }) {
  const { key, isFolder, record } = entry;
  const isOpen = open && !isFolder && !differs(open, key);
  const name = label(key.slice(folder.length)) || label(key);
  return html`<tr role="row">
    <th role="rowheader" scope="row">
      <a href=${address(entry)} aria-current=${isOpen ? 'true' : nothing}
        >${icon(isFolder ? 'folder' : 'key')}<span>${name}</span></a
      >
    </th>
    <td role="cell" class="preview">${record ? (showsValues ? preview(record) : html`<i>hidden</i>`) : nothing}</td>
    <td role="cell" class="size">${size(entry)}</td>
    <td role="cell" class="expiry">${expiry(entry)}</td>
    <td role="cell" class="changed">${record ? lastChange(record) : nothing}</td>
  </tr>`;
}

/** @param {Api['Record']} record */
function preview({ value_start: start, size = 0 }) {
  if (start === undefined) return UNKNOWN;
  const value = bytesOf(start);
  const text = textOf(value);
  if (!text) return html`<i>${text === null ? 'binary' : 'empty'}</i>`;
  return html`<code>${visibleText(text.replace(/[ \t\r\n]+/g, ' '))}${value.length < size ? '…' : ''}</code>`;
}

/** @param {Entry} entry */
function size({ record, count: keys, more }) {
  if (record?.size !== undefined) return bytes(record.size);
  if (keys === undefined) return UNKNOWN;
  return more ? `${count(keys)}+ keys` : plural(keys, 'key');
}

/** @param {Entry} entry */
function expiry({ record, expiresAt }) {
  if (expiresAt === undefined)
    return record?.lease ? html`<span title="Lease ${record.lease}">with its lease</span>` : nothing;
  return html`${icon('clock')}<q-relative-time left .at=${expiresAt}></q-relative-time>`;
}

/** @param {Api['Record']} record */
function lastChange({ modified_at: at, modified_by: author }) {
  if (!at) return html`<span title="An earlier release wrote this key">–</span>`;
  return html`<q-relative-time .at=${Date.parse(at)}></q-relative-time>${
      author ? html` <span title=${authorText(author)}>by ${userText(author.user ?? '')}</span>` : nothing
    }`;
}
