// @ts-check
// The parts from which actions are described. The dialog in change.js shows and sends an action.

import { curl } from '../api/commands.js';
import { parseSize, typedDuration, zonedTime } from './format.js';

/** @typedef {import('./change.js').Action} Action */
/** @typedef {import('./change.js').Field} Field */

/** @param {Field} field @param {string} text */
function parsed({ kind }, text) {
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
 */
export function membersOf(fields, text) {
  /** @type {Record<string, any>} */
  const members = {};
  for (const field of fields) {
    const given = text(field);
    if (!given) continue;
    const [outer, inner] = field.member.split('.');
    const value = parsed(field, given);
    if (inner) members[outer] = { ...members[outer], [inner]: value };
    else members[outer] = value;
  }
  return members;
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
 * @param {string} cli what does the same, after `quorate`
 * @param {Partial<Action>} [more]
 * @returns {Action}
 */
export function plainAction(title, effect, method, path, cli, more = {}) {
  // Fields that must be filled in stand there by their names.
  const example = membersOf(
    more.fields ?? [],
    (field) => field.value ?? (field.required ? field.member.toUpperCase() : ''),
  );
  const body = more.body && { ...more.body, ...(more.shape ?? ((all) => all))(example, '') };
  return {
    title,
    act: title,
    effect,
    method,
    path,
    commands: { cli: `quorate ${cli}`, curl: curl(method, path, body, more.headers) },
    ...more,
  };
}
