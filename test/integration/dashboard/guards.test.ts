/** The guards of both loopback dashboards, `troupe up`'s and `troupe dashboard`'s, on a real cluster. */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import test from 'ava';
import { parse, stringify } from 'yaml';
import { CLOSE_UNAUTHORIZED, dashboardPaths } from '../../../schemas/dashboard/protocol.js';
import { codeOf, DashboardClient } from '../../harness/cluster/dashboard-client.js';
import { type LoginLink, printLink } from '../../harness/cluster/dashboard-links.js';
import { waitFor } from '../../harness/deadlines.js';
import { type RawApi, rawApi } from '../../harness/cluster/raw-api.js';
import { removeTroupe, TroupeProcess, troupeEntryPoint } from '../../harness/cluster/troupe-process.js';

const POD = '/api/v1/namespaces/default/pods/web';
const BINDINGS = '/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings';

const troupe = new TroupeProcess({});
const links: LoginLink[] = [];
let api: RawApi;
let admin: DashboardClient;
/** A ServiceAccount with `edit`, through `troupe dashboard`. */
let editor: DashboardClient;

const create = async (collection: string, object: object) =>
  (await api('POST', collection, JSON.stringify(object))).body;

test.before(async () => {
  api = rawApi((await troupe.ready()).kubeconfig);
  const metadata = { name: 'editor', namespace: 'default' };
  await create('/api/v1/namespaces/default/serviceaccounts', { metadata });
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'edit' };
  const binding = { metadata, roleRef, subjects: [{ kind: 'ServiceAccount', ...metadata }] };
  await waitFor(async () => (await create(BINDINGS, binding)).kind === 'RoleBinding');
  const spec = { serviceAccountName: 'editor', containers: [{ name: 'web', image: 'web', stdin: true }] };
  await create(path.dirname(POD), { metadata: { name: 'web' }, spec });
  const { status } = await create('/api/v1/namespaces/default/serviceaccounts/editor/token', { spec: {} });
  const config = parse(readFileSync(troupe.kubeconfig, 'utf8'));
  config.users[0].user = { token: status.token };
  const file = path.join(troupe.dataDirectory, 'editor.kubeconfig');
  writeFileSync(file, stringify(config));
  for (const kubeconfig of [troupe.kubeconfig, file]) links.push(await printLink(kubeconfig));
  [admin, editor] = [await DashboardClient.fromLink(links[0]!.url), await DashboardClient.fromLink(links[1]!.url)];
  await waitFor(async () => JSON.parse((await editor.call('GET', POD)).text).status?.phase === 'Running');
});

test.after.always(async () => {
  await Promise.all(links.map((link) => link.stop()));
  await removeTroupe(troupe);
});

test.serial('a link works once, and nothing works without a session', async (t) => {
  for (const { url } of links) {
    const stranger = new DashboardClient(new URL(url).origin);
    t.is((await stranger.logIn({ method: 'link', code: codeOf(url) })).status, 401);
    t.is((await stranger.call('GET', POD)).status, 401);
    t.is(await (await stranger.openSocket()).closed, CLOSE_UNAUTHORIZED);
    t.is(await (await stranger.openSocket(`${POD}/attach?stdout=true`)).closed, CLOSE_UNAUTHORIZED);
  }
});

test.serial('no code or token is in the output, the log or the data directory', (t) => {
  const directory = path.join(troupe.dataDirectory, 'dashboard-logins');
  const files = readdirSync(directory).map((name) => name + readFileSync(path.join(directory, name), 'utf8'));
  t.is(files.length, 1);
  t.is(statSync(directory).mode & 0o777, 0o700);
  t.regex(troupe.output, /Dashboard +run `.* dashboard --data /);
  t.notRegex([troupe.output, troupe.log(), ...files].join(), new RegExp(`#code|${admin.token}`));
});

test.serial('a foreign Host or Origin is refused, and writes and WebSockets need an Origin', async (t) => {
  for (const client of [admin, editor]) {
    const { port } = new URL(client.origin);
    const statusWith = async (method: string, target: string, headers: Record<string, string | undefined>) =>
      (await client.call(method, target, { headers })).status;
    for (const host of [`rebound.example:${port}`, `127.0.0.1.example:${port}`, `localhost.example`])
      for (const target of ['/', POD]) t.is(await statusWith('GET', target, { host, origin: undefined }), 403, host);
    for (const origin of ['http://example.com', 'http://127.0.0.1:8080', 'null', undefined]) {
      t.is(await statusWith('DELETE', `${POD}?dryRun=All`, { origin }), 403);
      t.is(await statusWith('GET', POD, { origin }), origin ? 403 : 200);
      await t.throwsAsync(client.connect(dashboardPaths.streams, origin ? { origin } : {}), { message: /403/ });
    }
    t.is(await statusWith('DELETE', `${POD}?dryRun=All`, {}), 200);
    t.is(await statusWith('GET', POD, { host: 'localhost:9', origin: 'http://localhost:9' }), 200, 'an SSH tunnel');
  }
});

test.serial("a pod's page is not served through a proxy path, however that is spelled", async (t) => {
  const served = await api('GET', `${POD}/proxy/`);
  t.is(served.status, 200, 'the API itself serves it');
  const spellings = ['proxy', 'proxy/', 'proxy/a.html?b', '%70roxy/', 'PROXY/', 'proxy%2F', '/proxy/', './proxy/'];
  const targets = [
    ...[...spellings, 'log/../proxy/', 'log/%2e%2E/proxy/', '%2570roxy/', 'proxy;/'].map((rest) => `${POD}/${rest}`),
    `${POD}%2Fproxy/`,
    `${POD}:80/proxy/`,
    `/version/..${POD}/proxy/`,
    '/api/v1/watch/namespaces/default/pods/web/proxy/',
    '/api/v1/namespaces/default/services/web/proxy/',
    '/api/v1/nodes/node-1/proxy/pods',
  ];
  for (const client of [admin, editor]) {
    const socket = await client.openSocket();
    for (const [index, target] of targets.entries()) {
      const refusal = /does not forward proxy requests|not in canonical form/;
      t.regex((await client.call('GET', target)).text, refusal, target);
      await socket.open(index + 1, target);
      t.regex((await socket.errorOf(index + 1)).message!, refusal, target);
    }
    await socket.open(99, '/metrics');
    t.is((await socket.errorOf(99)).code, 403);
    t.is((await (await client.openSocket(`${POD}/portforward?ports=80`)).errorOf(0)).code, 400);
    socket.webSocket.close();
  }
});

test.serial('headers cannot change the user', async (t) => {
  const review = '/apis/authentication.k8s.io/v1/selfsubjectreviews';
  const headers = { 'impersonate-user': 'eve', 'impersonate-group': 'system:masters' };
  const userOf = async (client: DashboardClient) =>
    JSON.parse((await client.call('POST', review, { headers, body: {} })).text).status.userInfo.username;
  t.is(await userOf(admin), 'kubernetes-admin');
  t.is(await userOf(editor), 'system:serviceaccount:default:editor');
  t.is((await editor.call('GET', '/api/v1/nodes')).status, 403);
});

test.serial('the page has a strict policy and loads at most 250 kB at first; no other file is served', async (t) => {
  const { headers, text } = await admin.call('GET', '/resources/pods');
  t.regex(
    String(headers['content-security-policy']),
    /^default-src 'none'; script-src 'self' 'sha256-[\w+/]{43}=';.*frame-ancestors 'none'/,
  );
  let bytes = gzipSync(text).length;
  for (const [asset] of text.matchAll(/\/assets\/[^"]+/g)) {
    const response = await admin.call('HEAD', asset, { headers: { 'accept-encoding': 'gzip' } });
    t.is(response.headers['content-encoding'], 'gzip');
    bytes += Number(response.headers['content-length']);
  }
  t.true(bytes > 50_000 && bytes <= 250_000, `${bytes} bytes`);
  for (const target of ['/assets/../../bundle/main.js', '/assets/..%2f..%2fbundle%2fmain.js', '/assets/', '/-/x'])
    t.is((await admin.call('GET', target)).status, 404, target);
});

test.serial('a terminal relays output and the exit status', async (t) => {
  for (const client of [admin, editor]) {
    const terminal = await client.openSocket(`${POD}/exec?command=echo&command=hello&stdout=true`);
    t.is(await terminal.closed, 1000);
    t.true(terminal.frames.map(String).includes('\u0001hello\n'));
    t.like(JSON.parse(terminal.frames.at(-1)!.subarray(1).toString()), { status: 'Success' });
  }
});

test.serial('revoking a role ends the open watches, logs and terminals that needed it', async (t) => {
  const socket = await editor.openSocket();
  const targets = [`${path.dirname(POD)}?watch=true`, `${POD}/log?follow=true`, '/troupe/v1/logs?follow=true'];
  for (const [index, target] of targets.entries()) await socket.open(index + 1, target);
  const terminal = await editor.openSocket(`${POD}/attach?stdout=true`);
  t.true([1, 2, 3].every((id) => socket.has('opened', id)) && terminal.has('opened', 0));
  await api('DELETE', `${BINDINGS}/editor`);
  t.regex((await socket.errorOf(1)).message!, /cannot watch resource "pods"/);
  t.regex((await socket.errorOf(2)).message!, /cannot get resource "pods\/log"/);
  t.regex((await socket.errorOf(3)).message!, /interrupted/);
  t.regex((await terminal.errorOf(0)).message!, /resource "pods\/attach"/);
  await socket.open(4, targets[2]!);
  t.is((await socket.errorOf(4)).code, 403);
});

test.serial('a browser logs in although the link is not on its command line', async (t) => {
  const [browser, record] = ['browser', 'browser.json'].map((name) => path.join(troupe.dataDirectory, name));
  const script = `const url = process.argv[2];
    fetch(url, { redirect: 'manual' }).then(({ headers }) =>
      require('node:fs').writeFileSync(${JSON.stringify(record)}, JSON.stringify([url, headers.get('location')])));`;
  writeFileSync(browser!, `#!${process.execPath}\n${script}`, { mode: 0o700 });
  const args = [troupeEntryPoint, 'dashboard', '--kubeconfig', troupe.kubeconfig];
  const { stdout } = await promisify(execFile)(process.execPath, args, { env: { ...process.env, BROWSER: browser } });
  await waitFor(() => statSync(record!, { throwIfNoEntry: false })?.size);
  const [argument, link] = JSON.parse(readFileSync(record!, 'utf8')) as string[];
  t.notRegex(argument!, /code/);
  t.is(link, stdout.trim());
});

test.serial(
  'a restart ends all sessions and links, which another listener on the port may have received',
  async (t) => {
    const unused = await printLink(troupe.kubeconfig);
    await troupe.crash();
    t.is((await admin.call('GET', POD)).status, 401);
    await t.throwsAsync(DashboardClient.fromLink(unused.url), { message: /already been used/ });
    admin = await DashboardClient.fromLink((await printLink(troupe.kubeconfig)).url);
    t.is((await admin.call('GET', POD)).status, 200);
  },
);

test.serial('a logout ends a session with its sockets', async (t) => {
  const socket = await admin.openSocket();
  t.deepEqual(socket.messages, [{ type: 'ready' }]);
  await admin.call('DELETE', dashboardPaths.session);
  t.is(await socket.closed, CLOSE_UNAUTHORIZED);
  t.is((await admin.call('GET', POD)).status, 401);
});
