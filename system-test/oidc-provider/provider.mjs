// An OpenID Connect provider on loopback for SingleSignOnIT: node provider.mjs CERTIFICATE KEY. It prints its port, and then reads
// its redirect URIs from standard input. It ends with that input. A login name lists the user's groups: ada+dev+ops.
import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { createInterface } from 'node:readline';
import Provider from 'oidc-provider';

const server = createServer({ cert: readFileSync(process.argv[2]), key: readFileSync(process.argv[3]) }).listen(0, '127.0.0.1');
await once(server, 'listening');
console.log(`port ${server.address().port}`);
const [redirects] = await once(createInterface({ input: process.stdin }).on('close', () => process.exit()), 'line');

const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
const provider = new Provider(`https://localhost:${server.address().port}`, {
  clients: [
    { client_id: 'quorate', token_endpoint_auth_method: 'none', redirect_uris: redirects.split(' ') },
    { client_id: 'confidential', client_secret: 'a+b:c', redirect_uris: redirects.split(' ') },
  ],
  jwks: { keys: [privateKey.export({ format: 'jwk' })] },
  cookies: { keys: ['test'] },
  claims: { profile: ['name', 'preferred_username', 'groups'] },
  conformIdTokenClaims: false,
  pkce: { required: () => true },
  // The built-in pages load fonts from the internet.
  features: { devInteractions: { enabled: false } },
  renderError: (context, error) => (context.body = error),
  findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, name: sub.split('+')[0], preferred_username: sub.startsWith('u-17+') ? 'hedy' : undefined, groups: sub.split('+').slice(1) }) }),
});

/** The claims that are changed in the ID tokens of these users. All but the forged one are signed again. */
const FAULTS = { forged: { groups: ['ops'] }, expired: { exp: 1 }, replayed: { nonce: 'earlier' }, misdirected: { aud: 'other' } };

provider.use(async (context, next) => {
  if (context.path.startsWith('/interaction/')) return interact(context);
  await next();
  if (!context.body?.id_token) return;
  const [header, payload, signature] = context.body.id_token.split('.');
  const claims = JSON.parse(Buffer.from(payload, 'base64url'));
  if (!FAULTS[claims.name]) return;
  const signed = `${header}.${Buffer.from(JSON.stringify({ ...claims, ...FAULTS[claims.name] })).toString('base64url')}`;
  context.body.id_token = `${signed}.${claims.name === 'forged' ? signature : sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`;
});

async function interact(context) {
  const accountId = context.query.login;
  if (!accountId) {
    context.body = '<form><label>Login <input name="login"></label><button>Continue</button></form>';
    return;
  }
  const { params } = await provider.interactionDetails(context.req, context.res);
  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  context.redirect(await provider.interactionResult(context.req, context.res, { login: { accountId }, consent: { grantId: await grant.save() } }));
}

server.on('request', provider.callback());
console.log('ready');
