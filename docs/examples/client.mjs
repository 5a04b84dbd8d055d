// Quorate over plain HTTP. Set QUORATE_URL, and QUORATE_TOKEN to an API key.
import { setTimeout as sleep } from 'node:timers/promises';

const KEY = 'examples/node';

/** @param {string} method @param {string} path @param {string} [body] @param {Record<string, string>} [headers] */
async function call(method, path, body, headers) {
  const response = await fetch(process.env.QUORATE_URL + path, {
    method, body, headers: { Authorization: `Bearer ${process.env.QUORATE_TOKEN}`, ...headers },
    signal: AbortSignal.timeout(60_000), // This also replaces a watch whose connection is dead.
  });
  if (!response.ok) throw Object.assign(new Error(await response.text()), { status: response.status });
  return response;
}

/** Yields a position and its changes. After an interruption, it resumes without a gap. @param {string} key */
async function* watch(key, position = '') {
  for (;; await sleep(1000)) {
    try {
      const response = await call('GET', `/v1/watch?key=${key}`, undefined, position ? { 'Last-Event-ID': position } : {});
      const decoder = new TextDecoder();
      let rest = '';
      for await (const chunk of response.body) {
        const events = (rest + decoder.decode(chunk, { stream: true })).split('\n\n');
        rest = events.pop();
        for (const event of events) {
          const field = (name) => event.split('\n').find((line) => line.startsWith(name))?.slice(name.length);
          position = field('id: ') ?? position;
          if (field('data: ')) yield { position, changes: JSON.parse(field('data: ')).changes ?? [] };
        }
      }
    } catch (error) {
      if (error.status < 429) throw error; // After 410, read the keys again: the position has left the history.
      console.log('reconnecting:', error.message);
    }
  }
}

await call('PUT', `/v1/kv/${KEY}`, 'one');
const current = await call('GET', `/v1/kv/${KEY}`);
console.log('get:', await current.text());
let start;
for await ({ position: start } of watch(KEY)) break;

// Only the first of two writes with the same ETag succeeds.
for (const value of ['two', 'three']) {
  try {
    await call('PUT', `/v1/kv/${KEY}`, value, { 'If-Match': current.headers.get('ETag') });
  } catch (error) {
    if (error.status !== 412) throw error;
    console.log('conflict:', value);
  }
}

// The watch resumes, and gets the change that it has missed.
for await (const { changes } of watch(KEY, start)) {
  if (changes.length === 0) continue;
  console.log('watch:', changes[0].value);
  break;
}

// For work that outlasts the TTL, renew the lease with PUT /v1/leases/{id}.
const lock = await (await call('POST', `/v1/locks/${KEY}?ttl=30s&wait=10s`)).json();
try {
  console.log(`lock: ${lock.fencing_token}`);
} finally {
  await call('DELETE', `/v1/leases/${lock.lease}`);
}
