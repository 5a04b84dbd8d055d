// @ts-check
// Who made a change, in words.

import { apiKeyText, userText } from '../api/names.js';

/** @param {NonNullable<Api['Record']['modified_by']>} author */
export function authorText({ user, api_key: apiKey, job, expiry }) {
  if (expiry) return 'expiry';
  return `${userText(user ?? '')}${apiKey ? ` with API key ${apiKeyText(apiKey)}` : ''}${job ? ` in job ${job}` : ''}`;
}

/** Words that follow a verb or a time; empty if the author is not known. @param {Api['Record']['modified_by']} author */
export function byAuthor(author) {
  return author ? ` by ${authorText(author)}` : '';
}
