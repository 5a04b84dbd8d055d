// @ts-check
// The content of the dialog Add node, in a cluster whose machines join by a token.

import { html } from '../vendor/lit/index.js';
import { dateTime } from '../components/format.js';
import { copyButton } from '../components/parts.js';

export function joinFields() {
  return html`<p>One command adds a machine. Creating its token needs the role admin.</p>
    <label
      >Servers
      <select name="role">
        <option value="both">A node and a gateway</option>
        <option value="node">Only a node</option>
      </select></label
    >`;
}

/** @param {Api['MachineToken']} created @param {string | undefined} joined the node that has appeared since */
export function joinSteps(created, joined) {
  const command = `echo ${created.token} | quorate join --token-file -`;
  return html`<p>
      Install the package on the new machine, and run this command there as root. It works for one machine, until
      ${dateTime(created.expires_at)}. Keep it secret, because it gives full control of the cluster.
    </p>
    <div class="section-head"><strong>Command</strong>${copyButton('the command', command)}</div>
    <pre tabindex="0" role="group" aria-label="Command">${command}</pre>
    ${joinStatus(joined ?? 'the machine', !!joined)}`;
}

/** @param {string} name @param {boolean} hasJoined */
export function joinStatus(name, hasJoined) {
  return html`<p role="status" class="notice ${hasJoined ? 'ok' : 'off'}">
    ${hasJoined ? `${name} has joined. It gets replicas from the autopilot, or when you move some to it.` : `Waiting for ${name} to join…`}
  </p>`;
}
