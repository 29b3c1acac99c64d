/** A process with the flags of Troupe's trusts whom any Node trusts, although it reads them later. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { rsaCertificate } from '../harness/rsa-certificate.js';
import { root } from '../harness/source-rules.js';

const flags = readFileSync(path.join(root, 'cli', 'node-flags'), 'utf8')
  .trim()
  .split(' ');
const module = JSON.stringify(new URL('../../cli/late-authorities.js', import.meta.url).href);

/** It calls a server of its own without naming an authority. */
const program = `
  import { trustsUsualAuthoritiesWhenNeeded } from ${module};
  trustsUsualAuthoritiesWhenNeeded(process.env);
  const [tls, https] = ['tls', 'https'].map((name) => process.getBuiltinModule(name));
  const { chain, key } = ${JSON.stringify(rsaCertificate)};
  const server = https.createServer({ cert: chain, key, ca: chain }, (_, response) => response.end());
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  const trustedEarly = tls.getCACertificates().length;
  const target = { host: '127.0.0.1', port: server.address().port, servername: 'rsa.example' };
  const answer = await new Promise((resolve) =>
    https.get(target, ({ statusCode }) => resolve(statusCode)).on('error', ({ code }) => resolve(code)));
  const trusted = new Set(tls.getCACertificates().map((pem) => pem.replaceAll('\\n', '')));
  console.log(JSON.stringify({ trustedEarly, answer, trusted: [...trusted].sort() }));
  server.close().closeAllConnections();
`;

function outcome(nodeFlags: readonly string[], env: NodeJS.ProcessEnv): Record<string, unknown> {
  const line = [...nodeFlags, '--input-type=module', '--eval', program];
  return JSON.parse(execFileSync(process.execPath, line, { env, encoding: 'utf8', maxBuffer: 1e7 }));
}

function anAuthoritysFile(t: ExecutionContext): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-authority-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, 'ca.pem'), rsaCertificate.chain);
  return path.join(folder, 'ca.pem');
}

const refused = 'DEPTH_ZERO_SELF_SIGNED_CERT';
const settings: readonly [string, (file: string) => NodeJS.ProcessEnv, number | string][] = [
  ['no setting', () => ({}), refused],
  ['NODE_EXTRA_CA_CERTS', (file) => ({ NODE_EXTRA_CA_CERTS: file }), 200],
  ['SSL_CERT_FILE alone', (file) => ({ SSL_CERT_FILE: file }), refused],
  ['--use-bundled-ca', (file) => ({ SSL_CERT_FILE: file, NODE_OPTIONS: '--use-bundled-ca' }), refused],
  ['--use-openssl-ca', (file) => ({ SSL_CERT_FILE: file, NODE_OPTIONS: '--use-openssl-ca' }), 200],
  ['--use-system-ca', (file) => ({ SSL_CERT_FILE: file, NODE_OPTIONS: '--use-system-ca' }), 200],
  ['NODE_USE_SYSTEM_CA', (file) => ({ SSL_CERT_FILE: file, NODE_USE_SYSTEM_CA: '1' }), 200],
];

for (const [name, environmentOf, answer] of settings) {
  test(`with ${name}, Troupe trusts the authorities that any Node trusts`, (t) => {
    const environment = environmentOf(anAuthoritysFile(t));
    const ours = outcome(flags, environment);
    t.like(ours, { trustedEarly: 0, answer });
    t.like(outcome([], environment), { answer, trusted: ours['trusted'] });
  });
}
