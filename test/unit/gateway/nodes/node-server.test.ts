import type { Duplex } from 'node:stream';
import test from 'ava';
import type { AccessAttributes } from '../../../../gateway/access/authorizer.js';
import { Authenticator } from '../../../../gateway/access/authenticator.js';
import type { PodStreamCall } from '../../../../gateway/pod-ports.js';
import { NodeServer } from '../../../../gateway/nodes/node-server.js';
import type { ProxyCall } from '../../../../gateway/proxy-port.js';
import { silentLogger } from '../../../../runtime/process/logger.js';

/** The token `t` belongs to a user with permission for the node subresource `may`. */
function aServer(may: string, accessLease?: { held(): Promise<void> }) {
  const passed: string[] = [];
  const asked: AccessAttributes[] = [];
  const streams: [string, PodStreamCall][] = [];
  const pods = new Map([
    ['n/here', { object: { spec: { nodeName: 'n1' } } }],
    ['n/there', { object: { spec: { nodeName: 'n2' } } }],
  ]);
  const parts = {
    logger: silentLogger,
    accessLease,
    authorizer: {
      authorize: (attributes: AccessAttributes) => {
        asked.push(attributes);
        return { allowed: attributes.subresource === may, reason: '' };
      },
    },
    proxy: {
      pass: async ({ path }: ProxyCall) => {
        passed.push(path);
        return { status: 200, headers: {}, body: Buffer.from('ok') };
      },
    },
    podStreams: { upgrade: async (kind: string, call: PodStreamCall) => void streams.push([kind, call]) },
    caches: { of: async () => ({ fresh: async () => undefined, get: (key: string) => pods.get(key) }) },
  };
  const verifier = { verify: (token: string) => (token === 't' ? { name: 'monitor', groups: [] } : undefined) };
  const server = new NodeServer('n1', parts as never, new Authenticator(verifier));
  const request = (target: string, token?: string, method = 'GET') => {
    const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
    return { method, target, headers, body: undefined, identity: undefined };
  };
  const get = async (target: string, token?: string) => (await server.handle(request(target, token))).status;
  const open = (target: string) => server.upgrade(request(target, 't', 'POST'), {} as Duplex, Buffer.alloc(0));
  return { passed, asked, streams, get, open };
}

test('every request needs a valid token, including health checks', async (t) => {
  const { get, passed } = aServer('metrics');
  t.deepEqual([await get('/healthz'), await get('/metrics'), await get('/metrics', 'bad')], [401, 401, 401]);
  t.deepEqual(passed, []);
});

test('each path requires the same permission as on the kubelet', async (t) => {
  const open = async (may: string) => {
    const { get } = aServer(may);
    const paths = ['/metrics/cadvisor', '/stats/summary', '/logs/', '/pods', '/healthz', '/containerLogs/n/p/c'];
    const statuses = await Promise.all(paths.map((path) => get(path, 't')));
    return paths.filter((_, i) => statuses[i] === 200);
  };
  t.deepEqual(await open('metrics'), ['/metrics/cadvisor']);
  t.deepEqual(await open('stats'), ['/stats/summary']);
  t.deepEqual(await open('log'), ['/logs/']);
  t.deepEqual(await open('pods'), ['/pods']);
  t.deepEqual(await open('proxy'), ['/pods', '/healthz', '/containerLogs/n/p/c']);
  const { asked, get } = aServer('metrics');
  await get('/metrics?x=1', 't');
  t.like(asked[0], { verb: 'get', group: '', resource: 'nodes', subresource: 'metrics', name: 'n1' });
});

test('paths are normalized before authorization, so one permission does not open other paths', async (t) => {
  const { get, passed } = aServer('metrics');
  for (const detour of ['/metrics/../pods', '/metrics/%2e%2e/pods', '/metrics\\..\\pods', '/metrics/..//pods'])
    t.is(await get(detour, 't'), 403, detour);
  t.is(await get('http://elsewhere/metrics', 't'), 400);
  t.deepEqual(passed, []);
  t.is(await get('/stats/../metrics/resource?a=b', 't'), 200);
  t.deepEqual(passed, ['/metrics/resource?a=b'], 'the forwarded path is the one that was authorized');
});

test('exec and port-forward reach only pods on this node, and accept the kubelet parameter names', async (t) => {
  const { open, streams } = aServer('proxy');
  await open('/exec/n/here/main?command=ls&command=-l+x&output=1&error=1');
  await open('/exec/n/here/uid-1/main?command=id&input=1&tty=1');
  await open('/portForward/n/here');
  const [[, exec], [, byUid], [kind]] = streams as [(typeof streams)[0], (typeof streams)[0], (typeof streams)[0]];
  t.deepEqual([exec.query.all('command'), exec.query.get('container')], [['ls', '-l x'], 'main']);
  t.deepEqual(
    [exec.query.boolean('stdout'), exec.query.boolean('stderr'), exec.query.boolean('stdin')],
    [true, true, undefined],
  );
  t.deepEqual([byUid.query.get('container'), byUid.query.boolean('stdin')], ['main', true]);
  t.is(kind, 'portforward');
  await t.throwsAsync(open('/exec/n/there/main?command=ls'), { message: 'pods "there" not found' });
  await t.throwsAsync(open('/exec/n/%/main?command=ls'), { message: 'invalid path' });
  await t.throwsAsync(aServer('metrics').open('/exec/n/here/main?command=ls'), {
    message: /cannot POST resource "nodes\/proxy"/,
  });
});

test('a request is authorized only once the cached roles are known to be current', async (t) => {
  const renewal = Promise.withResolvers<void>();
  const { get, asked } = aServer('metrics', { held: () => renewal.promise });
  const status = get('/metrics', 't');
  await new Promise(setImmediate);
  t.is(asked.length, 0);
  renewal.resolve();
  t.is(await status, 200);
});
