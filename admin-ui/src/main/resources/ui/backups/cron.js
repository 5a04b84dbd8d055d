// @ts-check
// The usual times of a schedule in words.

const DAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday', 'Sunday'];

/** The expressions that the dialog offers. The first is the default. */
export const PRESETS = ['0 3 * * *', '0 * * * *', '0 */6 * * *', '0 3 * * 0', '0 3 1 * *'];

/** Such as "Daily at 03:00"; empty for an expression without a short translation. @param {string} cron */
export function cronWords(cron) {
  const [minute, hour, day, month, weekday, ...rest] = cron.trim().split(/\s+/);
  if (!/^[0-5]?\d$/.test(minute) || month !== '*' || !weekday || rest.length > 0) return '';
  const time = (/** @type {string} */ hours) => `${hours.padStart(2, '0')}:${minute.padStart(2, '0')}`;
  const isEveryDay = day === '*' && weekday === '*';
  if (isEveryDay && hour === '*') return `Hourly from ${time('0')}`;
  // Other steps leave a shorter interval at midnight.
  if (isEveryDay && /^\*\/([23468]|12)$/.test(hour)) return `Every ${hour.slice(2)} hours from ${time('0')}`;
  if (!/^([01]?\d|2[0-3])$/.test(hour)) return '';
  if (isEveryDay) return `Daily at ${time(hour)}`;
  if (day === '*' && /^[0-7]$/.test(weekday)) return `Every ${DAYS[Number(weekday)]} at ${time(hour)}`;
  return weekday === '*' && /^([1-9]|1\d|2[0-8])$/.test(day) ? `Monthly on day ${day} at ${time(hour)}` : '';
}
