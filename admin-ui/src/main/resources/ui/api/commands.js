// @ts-check
// Requests as a shell would send them: the same API, so that what was clicked once can be scripted.

import { ROOT } from './address.js';

/** A word for a shell: what others have written must not be commands. @param {string} text */
export function quoted(text) {
  return /^[\w./:@%=+-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/**
 * The members of a body as the CLI's options of the same names. A list repeats its option, true is a flag, and null is
 * "none".
 * @param {Record<string, unknown>} members
 */
export function options(members) {
  return Object.entries(members)
    .flatMap(([name, values]) =>
      [values]
        .flat()
        .filter((value) => value !== undefined && value !== false)
        .map(
          (value) => ` --${name.replaceAll('_', '-')}${value === true ? '' : `=${quoted(String(value ?? 'none'))}`}`,
        ),
    )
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
