// @ts-check
// The parts from which actions are described. The dialog in change.js shows and sends an action.

import { parseSize, typedDuration, zonedTime } from './format.js';

/** @typedef {import('./change.js').Action} Action */
/** @typedef {import('./change.js').Field} Field */

/** @param {Field} field @param {string} text */
function parsed({ kind }, text) {
  if (!text) return undefined;
  switch (kind) {
    case 'number':
      return Number(text);
    case 'check':
      return true;
    case 'time':
      return zonedTime(text);
    case 'size':
      return parseSize(text);
    case 'duration':
      return typedDuration(text);
    case 'grants':
      return JSON.parse(text);
    case 'rows':
      return text.split(/\r?\n/).filter((row) => row);
    case 'list':
      return text
        .split(',')
        .map((one) => one.trim())
        .filter((one) => one);
    default:
      return text;
  }
}

/**
 * What fields say, as the API wants it: a member that is a path, such as `quota.max_bytes`, is one of an object.
 * @param {Field[]} fields @param {(field: Field) => string} text
 * @param {(field: Field, text: string) => unknown} [valueOf] undefined leaves the member out
 */
export function membersOf(fields, text, valueOf = parsed) {
  /** @type {Record<string, any>} */
  const members = {};
  for (const field of fields) {
    const value = valueOf(field, text(field));
    if (value === undefined) continue;
    const [outer, inner] = field.member.split('.');
    if (inner) members[outer] = { ...members[outer], [inner]: value };
    else members[outer] = value;
  }
  return members;
}

/** A field's value if the user has changed it; null if the user has cleared it. @param {Field} field @param {string} text */
function changed(field, text) {
  return text === (field.value ?? '') ? undefined : (parsed(field, text) ?? null);
}

/**
 * The members that a form sends, and those that its commands show. There, a password and a field that must still be
 * filled in stand by their names.
 * @param {Action} action @param {Field[]} fields @param {(field: Field) => string} text
 */
export function formValues({ sendsChanges }, fields, text) {
  const sent = sendsChanges ? changed : parsed;
  return {
    members: membersOf(fields, text, sent),
    shown: membersOf(fields, text, (field, given) =>
      (given ? field.kind === 'password' : field.required)
        ? field.member.replace(/.*\./, '').toUpperCase()
        : sent(field, given),
    ),
  };
}

/**
 * The choice of a job's priority. Normal is the API's default, so it is left out of the body.
 * @param {boolean} owned whether a tenant's owner acts, who can't choose high @param {string} [present]
 * @returns {Field}
 */
export function priorityField(owned, present = 'normal') {
  const choices = [
    ['low', 'Low: spares requests, takes longer'],
    ['', 'Normal'],
    ['high', 'High: never pauses for requests'],
  ];
  return {
    label: 'Priority',
    member: 'priority',
    value: present === 'normal' ? '' : present,
    choices: choices.filter(([value]) => value !== 'high' || !owned || present === 'high'),
  };
}

/**
 * An action whose effect is said in words.
 * @param {string} title @param {string} effect @param {string} method @param {string} path
 * @param {Action['cli']} cli
 * @param {Partial<Action>} [more]
 * @returns {Action}
 */
export function plainAction(title, effect, method, path, cli, more = {}) {
  return { title, act: title, effect, method, path, cli, ...more };
}
