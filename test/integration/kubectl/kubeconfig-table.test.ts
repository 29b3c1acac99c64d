/** Each kubeconfig makes Troupe's client and the real kubectl send the same request, or makes both refuse. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TLSSocket } from 'node:tls';
import test, { type ExecutionContext } from 'ava';
import { stringify } from 'yaml';
import { kubeconfigEndpoint } from '../../../client/kubeconfig/kubeconfig-endpoint.js';
import { loadKubeconfig } from '../../../client/kubeconfig/load-kubeconfig.js';
import { ApiRequests } from '../../../client/transport/api-requests.js';
import { forwardProxy, listenForTest } from '../../harness/servers/forward-proxy.js';
import { findKubectl } from '../../harness/programs/kubectl.js';
import { KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { tlsFiles } from '../../harness/fixtures/tls-files.js';

/** `PORT` and `PROXY_URL` stand for the test's servers. */
interface Row {
  readonly cluster?: object;
  readonly user?: object;
  readonly edit?: (text: string) => string | Buffer;
  /** A file in another directory, which comes first in KUBECONFIG. */
  readonly first?: string;
  readonly proxy?: 'socks5';
  readonly context?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Troupe's message, if both must refuse. */
  readonly refusal?: RegExp;
}

const { certificatePem, keyPem, admin } = await tlsFiles();
const apiVersion = 'client.authentication.k8s.io/v1';
const credential = (status: object) => JSON.stringify({ apiVersion, kind: 'ExecCredential', status });
const exec = (script: string, more?: object) => ({
  exec: { apiVersion, command: './plugin', args: [script], env: null, interactiveMode: 'IfAvailable', ...more },
});
const printToken = (word: string) => `printf '${credential({ token: '%s' })}' "${word}"`;
const printInfo = printToken('$(echo $KUBERNETES_EXEC_INFO | base64 -w0)');
const certificate = { 'client-certificate': 'tls.crt', 'client-key': '../main/tls.key' };
const named = { server: 'https://api.example.test:PORT', 'tls-server-name': 'localhost' };
const oidc = {
  'idp-issuer-url': 'https://127.0.0.1:PORT',
  'client-id': 'c',
  'id-token': `e30.${btoa('{"exp":99999999999  }')}.x`,
};
const other = 'users: [{name: b, user: {token: b}}]\ncontexts: [{name: b, context: {cluster: a, user: b}}]\n';

const rows: Readonly<Record<string, Row>> = {
  'a token': {},
  'a CA as `kubectl config view` prints it': {
    cluster: { 'certificate-authority': undefined, 'certificate-authority-data': 'DATA+OMITTED' },
    refusal: /has no PEM certificate/,
  },
  'a final ---': { edit: (text) => `${text}---\n` },
  'a second document': { edit: (text) => `---\n${text}---\ncurrent-context: b\n` },
  'a BOM and CRLF': { edit: (text) => `\ufeff${text.replaceAll('\n', '\r\n')}` },
  'UTF-16': { edit: (text) => Buffer.from(`\ufeff${text}`, 'utf16le') },
  'JSON with tabs': {
    first: JSON.stringify({ clusters: null, users: [{ name: 'a', user: { token: 'j' } }] }, null, '\t'),
  },
  'incomplete unused entries': {
    first: 'clusters: [{name: x}]\ncontexts: [{name: x, context: {}}]\nusers: [{name: x, user: {tokenFile: gone}}]',
  },
  'a current context in an earlier file': { first: `${other}current-context: b` },
  '--context': { first: other, context: 'b' },
  'a user that an earlier file replaces': {
    first: 'users: [{name: a, user: {tokenFile: main/token}}]',
    user: certificate,
  },
  'relative paths': { user: certificate },
  'embedded certificates': {
    cluster: { 'certificate-authority': '', 'certificate-authority-data': btoa(admin.ca) },
    user: { 'client-certificate-data': btoa(admin.cert), 'client-key-data': btoa(admin.key) },
  },
  'a token and a tokenFile': { user: { token: 'old', tokenFile: 'token' } },
  'a token and a missing tokenFile': { user: { token: 'old', tokenFile: 'gone' } },
  'a password': { user: { username: 'zoë', password: 'a:b' } },
  impersonation: {
    user: { token: 't', as: 'jane', 'as-uid': '7', 'as-groups': ['a', 'b'], 'as-user-extra': { 'x.io/s': ['1'] } },
  },
  'insecure-skip-tls-verify': { cluster: { 'certificate-authority': '', 'insecure-skip-tls-verify': true } },
  'tls-server-name': { cluster: { 'tls-server-name': 'kubernetes' } },
  'a path in the server': { cluster: { server: 'https://127.0.0.1:PORT/clusters/a/' } },
  'proxy-url, despite NO_PROXY': { cluster: { 'proxy-url': 'PROXY_URL' }, env: { NO_PROXY: '*' } },
  'a SOCKS proxy': { proxy: 'socks5', cluster: { 'proxy-url': 'PROXY_URL' } },
  'a SOCKS proxy and a name': { proxy: 'socks5', cluster: { ...named, 'proxy-url': 'PROXY_URL' }, user: certificate },
  HTTPS_PROXY: { cluster: named, env: { HTTPS_PROXY: 'PROXY_URL' } },
  'HTTPS_PROXY and a loopback server': { env: { HTTPS_PROXY: 'PROXY_URL' } },
  'a plugin with variables': { user: exec(printToken('$WORD'), { env: [{ name: 'WORD', value: 'w' }] }) },
  'a plugin that reads its input': { user: exec(printInfo) },
  'a plugin that reads the cluster': {
    cluster: { extensions: [{ name: 'client.authentication.k8s.io/exec', extension: { audience: 'x' } }] },
    user: exec(printInfo, { provideClusterInfo: true }),
  },
  'a plugin with a certificate': {
    user: exec('printf %s "$OUT"', {
      env: [{ name: 'OUT', value: credential({ clientCertificateData: admin.cert, clientKeyData: admin.key }) }],
    }),
  },
  'a token and a plugin': { user: { token: 't', ...exec('exit 1') } },
  'a certificate and a plugin': { user: { ...certificate, ...exec('exit 1') } },
  'the oidc auth-provider': { user: { 'auth-provider': { name: 'oidc', config: oidc } } },
  'a failing plugin': { user: exec('exit 3'), refusal: /plugin failed: exit code 3$/ },
  'a plugin without a result': { user: exec('echo {}'), refusal: /printed no ExecCredential/ },
  'a missing plugin': {
    user: exec('', { command: './gone', installHint: 'Get it.' }),
    refusal: /not installed. Get it.$/,
  },
  'a missing tokenFile': { user: { tokenFile: 'gone' }, refusal: /cannot read its tokenFile/ },
  'a certificate without a key': { user: { 'client-certificate': 'tls.crt' }, refusal: /needs a client-key$/ },
  'an unknown context': { context: 'b', refusal: /has no context "b"$/ },
  'an unknown CA': { cluster: { 'certificate-authority': '' }, refusal: /certificate/ },
  'a wrong tls-server-name': { cluster: { 'tls-server-name': 'other' }, refusal: /altnames/ },
  'a wrong name behind a proxy': { cluster: { server: named.server, 'proxy-url': 'PROXY_URL' }, refusal: /altnames/ },
  'an unknown kind of proxy': { cluster: { 'proxy-url': 'ftp://127.0.0.1:PORT' }, refusal: /proxy-url/ },
  'a field of the wrong type': { cluster: { server: [] }, refusal: /server must be a string$/ },
};

/** Records who asks for the version. */
function startServer(t: ExecutionContext, seen: object[]): Promise<number> {
  const tls = { cert: certificatePem, key: keyPem, requestCert: true, rejectUnauthorized: false };
  const server = createServer(tls, ({ url, headersDistinct, socket }, response) => {
    const headers = Object.entries(headersDistinct).filter(([name]) => /^(impersonate-|authorization|host)/.test(name));
    const peer = socket as TLSSocket;
    const subject = peer.getPeerX509Certificate()?.subject;
    seen.push({ path: url!.split('?')[0], ...Object.fromEntries(headers), subject, servername: peer.servername });
    response.writeHead(200, { 'content-type': 'application/json' }).end('{"gitVersion":"v1.34.0"}');
  });
  return listenForTest(t, server);
}

function writeFiles(t: ExecutionContext, row: Row, fill: (text: string) => string): string[] {
  const root = mkdtempSync(path.join(tmpdir(), 'troupe-kubeconfigs-'));
  t.teardown(() => rmSync(root, { recursive: true }));
  const text = stringify({
    clusters: [
      { name: 'a', cluster: { server: 'https://127.0.0.1:PORT', 'certificate-authority': 'ca.crt', ...row.cluster } },
    ],
    users: [{ name: 'a', user: row.user ?? { token: 't' } }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    'current-context': 'a',
  });
  const files = {
    '../first': row.first ?? '',
    config: (row.edit ?? String)(fill(text)),
    'ca.crt': admin.ca,
    'tls.crt': admin.cert,
    'tls.key': admin.key,
    token: 'from-file\n',
    plugin: '#!/bin/sh\neval "$1"\n',
  };
  mkdirSync(path.join(root, 'main'));
  for (const [name, content] of Object.entries(files))
    writeFileSync(path.join(root, 'main', name), content, { mode: 0o700 });
  return ['first', 'missing', 'main/config'].map((name) => path.join(root, name));
}

const kubectl = findKubectl();
const declare = kubectl.binary === undefined ? test.serial.skip : test.serial;
const skipped = kubectl.binary === undefined ? ` (skipped: ${kubectl.why})` : '';

for (const [title, row] of Object.entries(rows))
  declare(`a kubeconfig with ${title} has the same effect as in kubectl${skipped}`, async (t) => {
    const seen: object[] = [];
    const port = await startServer(t, seen);
    const proxy = await forwardProxy(t, port, row.proxy);
    const fill = (text: string) => text.replaceAll(':PORT', `:${port}`).replaceAll('PROXY_URL', proxy.url);
    const files = writeFiles(t, row, fill);
    const env = {
      NO_PROXY: '',
      no_proxy: '',
      ...JSON.parse(fill(JSON.stringify(row.env ?? {}))),
      KUBECONFIG: files.join(':'),
    };
    const effect = () => ({ request: seen.splice(0)[0], tunnel: proxy.targets.splice(0)[0] });
    const { code, stderr } = await new KubectlSession(files[0]!).run(`version --context=${row.context ?? ''}`, { env });
    t.is(code, row.refusal ? 1 : 0, stderr);
    const expected = effect();
    const send = async () => {
      const requests = new ApiRequests(kubeconfigEndpoint(loadKubeconfig(files, row.context), env), 'test');
      await requests.json('GET', '/version').finally(() => requests.close());
    };
    await (row.refusal ? t.throwsAsync(send, { message: row.refusal }) : send());
    t.deepEqual(effect(), expected);
  });
