// Runs etcd3 for system-test/etcd-endurance. Its lock can't wait, so the waiter campaigns in an election instead.

import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { Etcd3 } from 'etcd3';

/** @typedef {() => Promise<void>} Check */

const WRITERS = 50;
const TTL_SECONDS = 45;
const PAUSE_MS = 500;
const PATIENCE_MS = 30_000;
const [hosts, username, password] = process.argv.slice(2);

/** @returns {Etcd3} */
function connect() {
  return new Etcd3({ hosts, auth: { username, password } });
}

/** @param {string} activity @returns {(error: Error) => void} */
function reporter(activity) {
  return (error) => console.log(`error ${activity}: ${error.message || error.constructor.name}`);
}

/** @returns {Promise<Check>} */
async function startWatch() {
  const client = connect();
  await client.put('node/quiet').value('first');
  const watcher = await client.watch().key('node/quiet').create();
  watcher.on('disconnected', reporter('watch')).on('error', reporter('watch'));
  const event = new Promise((resolve) => watcher.on('put', resolve));
  return async () => {
    await connect().put('node/quiet').value('last');
    assert.equal(String((await event).value), 'last');
  };
}

/** @returns {Promise<Check>} */
async function startLease() {
  const client = connect();
  const lease = client.lease(TTL_SECONDS).on('keepaliveFailed', reporter('lease')).on('lost', reporter('lease'));
  await lease.put('node/leased').value('alive');
  return async () => {
    assert.equal(await client.get('node/leased'), 'alive');
    assert(!lease.revoked());
  };
}

/** @returns {Promise<Check>} */
async function startLock() {
  const campaign = () => connect().election('node', TTL_SECONDS).campaign('').on('error', reporter('lock')).wait();
  const holder = await campaign();
  let isWaiting = true;
  const elected = campaign().then(() => (isWaiting = false));
  return async () => {
    assert(isWaiting);
    await holder.resign();
    await elected;
  };
}

/** @param {AbortSignal} finish @returns {Promise<number>} the number of rounds */
async function writeUntil(finish) {
  const client = connect();
  let rounds = 0;
  while (!finish.aborted) {
    rounds++;
    await Promise.all(Array.from({ length: WRITERS }, (_, writer) =>
      client.put(`node/written/${writer}`).value(rounds).exec().catch(reporter('write'))));
    await sleep(PAUSE_MS);
  }
  assert.deepEqual(Object.values(await client.getAll().prefix('node/written/').numbers()), Array(WRITERS).fill(rounds));
  return rounds;
}

const checks = [await startWatch(), await startLease(), await startLock()];
const finish = new AbortController();
const rounds = writeUntil(finish.signal);
console.log('ready');
await text(process.stdin);
finish.abort();
setTimeout(() => assert.fail('the checks did not end in time'), PATIENCE_MS);
for (const check of checks) await check();
console.log(`passed after ${await rounds} rounds of writes`);
process.exit();
