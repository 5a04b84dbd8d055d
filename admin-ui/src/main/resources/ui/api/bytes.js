// @ts-check
// Keys and values are bytes. In JSON they are text, or base64 where they are no UTF-8; in addresses each byte is
// escaped.

import { quoted } from './commands.js';

/** @typedef {Api['Key']} Text bytes as the API has them */

const SLASH = 0x2f;

/** @param {Text} text */
export function bytesOf(text) {
  return typeof text === 'string'
    ? new TextEncoder().encode(text)
    : Uint8Array.from(atob(text.base64), (c) => c.charCodeAt(0));
}

/** As the store orders keys. @param {Uint8Array} a @param {Uint8Array} b */
export function compareBytes(a, b) {
  const most = Math.min(a.length, b.length);
  for (let i = 0; i < most; i++) if (a[i] !== b[i]) return a[i] - b[i];
  return a.length - b.length;
}

/**
 * Whether a property's bytes have changed, so that Lit renders again.
 * @param {Uint8Array} a
 * @param {Uint8Array | undefined} b
 */
export function differs(a, b) {
  return !b || compareBytes(a, b) !== 0;
}

/** @param {Text} text */
export function shown(text) {
  return typeof text === 'string' ? text : `base64 ${text.base64}`;
}

/** What a person can read and write; null for other bytes, such as numbers in binary. @param {Uint8Array} bytes */
export function textOf(bytes) {
  if (bytes.some((byte) => byte === 0x7f || (byte < 0x20 && byte !== 0x09 && byte !== 0x0a && byte !== 0x0d))) {
    return null;
  }
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return null; // no UTF-8
  }
}

/** @param {Uint8Array} bytes */
export function hexOf(bytes) {
  return [...bytes].map((byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** Characters that show nothing or reorder the text, and the signs that stand for them. */
const INVISIBLE = /(?! )[\p{Cc}\p{Cf}\p{Z}\p{Default_Ignorable_Code_Point}␠⟨]/gu;

/** @param {string} char */
export function codePoint(char) {
  return `⟨U+${(char.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}⟩`;
}

/** A line with codes in place of its invisible characters. @param {string} text */
export function visibleText(text) {
  return text.replace(INVISIBLE, codePoint);
}

/** A key for people to read. Only a single space within a name stays a space. @param {Uint8Array} bytes */
export function label(bytes) {
  const spaces = /(?<=^|[/ ]) | (?=$|[/ ])/g;
  const text = textOf(bytes);
  return text === null ? `0x${hexOf(bytes)}` : visibleText(text).replace(spaces, '␠');
}

/** Bytes as the API has them in JSON. @param {Uint8Array} bytes @returns {Text} */
export function encodedText(bytes) {
  return textOf(bytes) ?? { base64: btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')) };
}

/** @param {Uint8Array} bytes @param {Uint8Array} prefix */
export function startsWith(bytes, prefix) {
  return !differs(bytes.subarray(0, prefix.length), prefix);
}

/** As the CLI's option. @param {Uint8Array} prefix */
export function prefixOption(prefix) {
  const text = textOf(prefix);
  return text === null ? `--hex-key --prefix=${hexOf(prefix)}` : `--prefix=${quoted(text)}`;
}

/** As an argument of the CLI. @param {Uint8Array} key */
export function argument(key) {
  const text = textOf(key);
  return text === null ? `--hex-key ${hexOf(key)}` : `${text.startsWith('-') ? '-- ' : ''}${quoted(text)}`;
}

/** For an address. @param {Uint8Array} bytes */
export function escaped(bytes) {
  return [...bytes]
    .map((byte) => {
      const char = String.fromCharCode(byte);
      return /[A-Za-z0-9_~-]/.test(char) ? char : `%${byte.toString(16).padStart(2, '0')}`;
    })
    .join('');
}

/** A parameter of an address; null when it has none. @param {string} query @param {string} name */
export function parameter(query, name) {
  const found = query
    .slice(1)
    .split('&')
    .find((part) => part.startsWith(`${name}=`));
  if (found === undefined) return null;
  const text = found.slice(name.length + 1);
  /** @type {number[]} */
  const bytes = [];
  for (let i = 0; i < text.length; i++) {
    if (text[i] === '%' && /^[0-9a-f]{2}$/i.test(text.slice(i + 1, i + 3))) {
      bytes.push(parseInt(text.slice(i + 1, i + 3), 16));
      i += 2;
    } else {
      bytes.push(...new TextEncoder().encode(text[i]));
    }
  }
  return Uint8Array.from(bytes);
}

/** The first key behind all that begin so; null when there is no end. @param {Uint8Array} prefix */
export function endOf(prefix) {
  let length = prefix.length;
  while (length > 0 && prefix[length - 1] === 0xff) length--;
  if (length === 0) return null;
  const end = prefix.slice(0, length);
  end[length - 1]++;
  return end;
}

/**
 * The key up to and including the first slash after the prefix; null if there is no such slash.
 * @param {Uint8Array} key
 * @param {number} from
 */
export function folderOf(key, from) {
  const at = key.indexOf(SLASH, from);
  return at < 0 ? null : key.slice(0, at + 1);
}
