import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { MemoryBus } from '../../../bus/memory-bus.js';
import { execInPod } from '../../../cli/cluster/exec-in-pod.js';
import { KubeconfigBackend } from '../../../cli/commands/dashboard/kubeconfig-backend.js';
import { withCluster } from '../../../cli/commands/federation/open-cluster.js';
import { ClusterClient } from '../../../client/cluster-client.js';
import { endpointOf } from '../../../client/endpoint-of.js';
import { HttpProxy } from '../../../gateway/streams/proxy/http-proxy.js';
import { serveProxy } from '../../../features/federation/member-agent/transport/serve-proxy.js';

/** Records the identity headers of each request. */
async function aServer(t: ExecutionContext, user: object) {
  const seen: object[] = [];
  const server = createServer(({ headersDistinct }, response) => {
    const identity = Object.entries(headersDistinct).filter(([name]) => /^(impersonate-|authorization)/.test(name));
    seen.push(Object.fromEntries(identity));
    response.setHeader('connection', 'close').end('{"status":{"userInfo":{}}}');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-impersonation-'));
  t.teardown(() => {
    server.close();
    rmSync(directory, { recursive: true });
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const config = {
    clusters: [{ name: 'a', cluster: { server: url, 'insecure-skip-tls-verify': true } }],
    users: [
      { name: 'unused', user: { 'as-groups': 'invalid' } },
      { name: 'a', user: { token: 't', ...user } },
    ],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    'current-context': 'a',
  };
  const kubeconfig = path.join(directory, 'config');
  writeFileSync(kubeconfig, JSON.stringify(config));
  return { seen, options: { kubeconfig } };
}

test("every transport sends the whole identity of a kubeconfig's `as`", async (t) => {
  const user = { as: 'zoë', 'as-uid': '7', 'as-groups': ['a, b', 'c'], 'as-user-extra': { 'x.io/S': ['1', '2'] } };
  const { seen, options } = await aServer(t, user);
  const client = await ClusterClient.connect(options);
  const dashboard = new KubeconfigBackend(client);
  const transports = {
    read: () => client.get('/'),
    write: () => client.json('POST', '/', { body: {} }),
    'federation and extensions': () => withCluster(options, (api) => api.read('/')),
    dashboard: () => dashboard.identify(),
    terminal: async () => once(await dashboard.openWebSocket('/', 'v5'), 'error'),
    exec: () => execInPod(client, '/pod', ['true'], {}).catch(() => undefined),
  };
  const expected = {
    authorization: ['Bearer t'],
    'impersonate-user': [Buffer.from('zoë').toString('latin1')],
    'impersonate-uid': ['7'],
    'impersonate-group': ['a, b', 'c'],
    'impersonate-extra-x.io%2f%53': ['1', '2'],
  };
  for (const [name, send] of Object.entries(transports)) {
    await send();
    t.deepEqual(seen.splice(0), [expected], name);
  }
});

test('an impersonation that cannot be sent is refused', async (t) => {
  for (const user of [{ as: ' ' }, { as: 0 }, { as: 'a\nb' }, { 'as-uid': '7' }, { as: 'a', 'as-groups': 'b' }]) {
    const { options } = await aServer(t, user);
    await t.throwsAsync(ClusterClient.connect(options), { message: /^the kubeconfig's user "a" is invalid: as/ });
  }
});

test("a member's agent that impersonates does not use its own credentials for the hub's users", async (t) => {
  const { seen, options } = await aServer(t, { as: 'viewer' });
  const bus = new MemoryBus();
  serveProxy(bus, 'eu', await endpointOf(options));
  const request = { method: 'GET', target: '/api', headers: {}, body: undefined, identity: undefined };
  const target = { member: 'eu', open: { user: 'jane', groups: [] }, isTls: false, host: 'eu' };
  t.is((await new HttpProxy(bus).pass({ request, target, prefix: '', path: '/api' })).status, 403);
  t.deepEqual(seen, []);
});
