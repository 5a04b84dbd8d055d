// @ts-check
// How a program reaches the signed-in user's tenant.

import { html } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { quoted } from '../api/commands.js';
import { commandLine } from '../components/parts.js';

/** @param {import('../api/session.js').Session} session */
export function connectSection(session) {
  const url = location.origin + ROOT;
  // DemoIT compares these lines with the manual's guides.
  const java = [
    `QuorateClient client = QuorateClient.builder(URI.create(${JSON.stringify(url)})).build();`,
    'client.auth().loginWithApiKey(System.getenv("QUORATE_TOKEN"));',
  ].join('\n');
  const spring = ['spring.config.import=quorate:config/shop/', `quorate.url=${url}`].join('\n');
  const python = ['import quorate', `client = quorate.Client(${JSON.stringify(url)})`].join('\n');
  return html`<section class="connect" aria-labelledby="connect">
    <h2 id="connect">Connect a program</h2>
    <p>
      ${
        session.isOwner()
          ? html`<a href="${ROOT}/ui/access">Create a service account and its API key</a>.`
          : 'Ask an owner of this tenant for an API key.'
      }
      The API key selects the tenant. These examples read it from the environment variable <code>QUORATE_TOKEN</code>.
    </p>
    ${commandLine('Address', url, 'the address')}
    ${commandLine('curl', `curl -H "Authorization: Bearer $QUORATE_TOKEN" ${quoted(`${url}/v1/kv?prefix=&limit=10`)}`)}
    ${commandLine('CLI', `QUORATE_URL=${quoted(url)} quorate kv scan --limit 10`)}
    ${commandLine('Java', java, 'the Java code')} ${commandLine('Spring Boot', spring, 'the Spring Boot properties')}
    ${commandLine('Python', python, 'the Python code')}
    <p>
      The manual says how to install the libraries. For another language, generate a client from the
      <a href="${ROOT}/openapi.json">OpenAPI document</a>.
    </p>
  </section>`;
}
