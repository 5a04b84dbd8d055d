// @ts-check
// Numbers, sizes and times for people. The one setting, local or UTC time, is remembered in this browser.

const integers = new Intl.NumberFormat('en-GB');
const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
const ZONE_KEY = 'quorate.zone';

/** @param {number} n */
export function count(n) {
  return integers.format(n);
}

/** @param {number} n @param {string} one @param {string} [many] */
export function plural(n, one, many = one + 's') {
  return `${count(n)} ${n === 1 ? one : many}`;
}

/** @param {number} n */
export function bytes(n) {
  let unit = 0;
  while (n >= 1024 && unit < UNITS.length - 1) {
    n /= 1024;
    unit++;
  }
  return `${unit > 0 && n < 100 ? n.toFixed(1) : Math.round(n)} ${UNITS[unit]}`;
}

/** A size without rounding, for a field. @param {number} n */
export function exactSize(n) {
  const unit = UNITS.findLastIndex((_, power) => n % 1024 ** power === 0);
  return `${n / 1024 ** unit} ${UNITS[unit]}`;
}

/** Reads 1024, 1.5 GiB or 10MB; NaN for anything else. @param {string} text */
export function parseSize(text) {
  const [, number, unit = ' ', binary] =
    /^(\d+(?:\.\d+)?) ?(?:(?:([kmgt])(i)?)?b)?$/.exec(text.trim().toLowerCase()) ?? [];
  return Math.round(Number(number) * (binary ? 1024 : 1000) ** ' kmgt'.indexOf(unit));
}

/** @param {number} ms */
export function latency(ms) {
  if (ms >= 1000) return `${(ms / 1000).toFixed(1)} s`;
  return `${ms > 0 && ms < 10 ? ms.toFixed(1) : Math.round(ms)} ms`;
}

/** The two largest units of a duration. @param {number} ms */
export function duration(ms) {
  const s = Math.floor(ms / 1000);
  if (s < 60) return `${s} s`;
  if (s < 3600) return `${Math.floor(s / 60)} min`;
  const rest = (/** @type {number} */ n, /** @type {string} */ unit) => (n < 1 ? '' : ` ${Math.floor(n)} ${unit}`);
  if (s < 86400) return `${Math.floor(s / 3600)} h${rest((s % 3600) / 60, 'min')}`;
  return `${Math.floor(s / 86400)} d${rest((s % 86400) / 3600, 'h')}`;
}

/** A duration such as "1 h 30 min" in the API's syntax. @param {string} text */
export function typedDuration(text) {
  return text
    .toLowerCase()
    .replace(/(?<=[a-z]) +| +(?=[a-z])/g, '')
    .replace('min', 'm')
    .trim();
}

/** @returns {'local' | 'UTC'} */
export function zone() {
  return localStorage.getItem(ZONE_KEY) === 'UTC' ? 'UTC' : 'local';
}

export function switchZone() {
  localStorage.setItem(ZONE_KEY, zone() === 'UTC' ? 'local' : 'UTC');
}

/** hh:mm:ss in the chosen zone. @param {Date} date */
export function clock(date) {
  return date.toLocaleTimeString('en-GB', { timeZone: zone() === 'UTC' ? 'UTC' : undefined });
}

/**
 * The instant that a restore reached, as a sentence after another one; empty for other jobs.
 * @param {Partial<Api['Job']>} job
 */
export function restoredState(job) {
  if (job.state !== 'ok' || !job.reached_at) return '';
  const keys = job.changes ? ` ${changedKeys(job.changes)}.` : '';
  return `${keys} The restored state is that of ${dateTime(job.reached_at)}${job.warning ? `, but ${job.warning}` : ''}.`;
}

/** What a restore in place has done. @param {Api['RestoreChanges']} changes */
function changedKeys({ undeleted, overwritten, deleted, skipped }) {
  const rest = skipped > 0 ? `, ${count(skipped)} skipped` : '';
  return `${plural(undeleted, 'key')} brought back, ${count(overwritten)} changed, ${count(deleted)} deleted${rest}`;
}

/**
 * A job's warning, as a sentence after another one; empty without one, and if `restoredState` includes it.
 * @param {Partial<Api['Job']>} job
 */
export function jobWarning(job) {
  return job.warning && !restoredState(job) ? ` Warning: ${job.warning}.` : '';
}

/**
 * Date and time with the chosen zone, in a form that the API and the CLI accept.
 * @param {string} iso
 * @param {boolean} [withMs]
 */
export function dateTime(iso, withMs) {
  const date = new Date(iso);
  const timeZone = zone() === 'UTC' ? 'UTC' : undefined;
  const day = date.toLocaleDateString('en-CA', { timeZone });
  const ms = withMs ? date.toISOString().slice(-5, -1) : '';
  return `${day} ${date.toLocaleTimeString('en-GB', { timeZone })}${ms} ${timeZone ? 'UTC' : offsetOf(date)}`;
}

/** The browser's offset at an instant, such as +01:00. @param {Date} date */
function offsetOf(date) {
  const minutes = -date.getTimezoneOffset();
  const digits = (/** @type {number} */ n) => String(Math.floor(n)).padStart(2, '0');
  return minutes === 0
    ? 'UTC'
    : `${minutes < 0 ? '-' : '+'}${digits(Math.abs(minutes) / 60)}:${digits(Math.abs(minutes) % 60)}`;
}

/** Adds the chosen zone to a typed time that has none. The gateway reads all other forms. @param {string} typed */
export function zonedTime(typed) {
  const text = typed.trim();
  if (!/^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d(\.\d+)?)?$/.test(text)) return text;
  return `${text} ${zone() === 'UTC' ? 'UTC' : offsetOf(new Date(text.replace(' ', 'T')))}`;
}

/** The placeholder of a field for a time. */
export function timeHint() {
  return `5m, or ${dateTime(new Date(Date.now() - 300_000).toISOString())}`;
}

/** Orders names so that n2 comes before n10. */
export const byName = new Intl.Collator('en', { numeric: true }).compare;

/** "a", "a and b", "a, b and c". @param {string[]} names */
export function list(names) {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names[names.length - 1]}`;
}
