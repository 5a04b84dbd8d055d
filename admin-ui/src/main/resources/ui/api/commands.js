// @ts-check
// Requests as a shell would send them: the same API, so that what was clicked once can be scripted.

import { ROOT } from './address.js';

/** A word for a shell: what others have written must not be commands. @param {string} text */
export function quoted(text) {
  return /^[\w./:@%=+-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/** The members of a body as the CLI's options of the same names. @param {Record<string, string>} members */
export function options(members) {
  return Object.entries(members)
    .map(([name, value]) => ` --${name}=${quoted(value)}`)
    .join('');
}

/** @param {string} method @param {string} path @param {object} [body] @param {Record<string, string>} [headers] */
export function curl(method, path, body, headers = {}) {
  const more = Object.entries(headers)
    .map(([name, value]) => ` -H ${quoted(`${name}: ${value}`)}`)
    .join('');
  const data = body ? ` -H 'Content-Type: application/json' -d ${quoted(JSON.stringify(body))}` : '';
  return `curl -X ${method} -H "Authorization: Bearer $TOKEN"${more}${data} ${quoted(location.origin + ROOT + path)}`;
}
