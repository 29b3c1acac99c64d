import test from 'ava';
import type { ProxyCall } from '../../../../gateway/proxy-port.js';
import { startStage } from '../../../harness/stage/stage.js';
import { aGateway } from '../../../harness/stage/on-stage.js';

const ready = [{ type: 'Ready', status: 'True' }];

const aPod = (name: string, podIP: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default', labels: { app: 'web' } },
  spec: { nodeName: 'n1', containers: [{ name: 'c', image: 'i', ports: [{ name: 'http', containerPort: 8080 }] }] },
  status: { podIP, podIPs: [{ ip: podIP }], phase: 'Running', conditions: ready },
});

/** Sets up two pods, a Service that selects them and a node, and records the calls that the gateway proxies. */
async function aStage() {
  const { controlPlane } = await startStage();
  const client = controlPlane.clientFor('test');
  const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default', namespace: 'default' } };
  await client.create('serviceaccounts', account);
  for (const [name, ip] of [
    ['a', '10.0.0.1'],
    ['b', '10.0.0.2'],
  ] as const) {
    const { stored } = await client.create('pods', aPod(name, ip) as never);
    await client.replace('pods', { ...stored.object, status: aPod(name, ip).status }, { target: 'status' });
  }
  const ports = [{ name: 'web', port: 80, targetPort: 'http' }];
  await client.create('services', {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 's', namespace: 'default' },
    spec: { selector: { app: 'web' }, ports },
  });
  const status = { addresses: [{ type: 'InternalIP', address: '10.9.9.9' }] };
  await client.create('nodes', { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n1' }, status });
  const passed: ProxyCall[] = [];
  const proxy = {
    pass: async (call: ProxyCall) => {
      passed.push(call);
      return { status: 200, headers: {}, body: Buffer.from('"ok"') };
    },
    upgrade: async () => {},
  };
  const draws = [0, 0.9, 0.4];
  const random = { next: () => draws.shift() ?? 0, uuid: () => '', bytes: (count: number) => new Uint8Array(count) };
  return { passed, gateway: aGateway(controlPlane, { proxy, random }) };
}

const base = '/api/v1/namespaces/default';

test('a pod is proxied at the given port, or its first port by default', async (t) => {
  const { passed, gateway } = await aStage();
  for (const [name, port, isTls] of [
    ['a', 8080, false],
    ['a:81', 81, false],
    ['https:a:443', 443, true],
    ['http:a:', 8080, false],
  ] as const) {
    t.is((await gateway('GET', `${base}/pods/${name}/proxy/x/y?z=1`)).status, 200, name);
    const { target, path, prefix } = passed.pop()!;
    t.like(target, { node: 'n1', isTls, host: `10.0.0.1:${port}`, open: { kind: 'portForward', pod: 'a', port } });
    t.deepEqual([prefix, path], [`${base}/pods/${name}/proxy`, '/x/y?z=1']);
  }
  t.is((await gateway('POST', `${base}/pods/a:x:1/proxy/`)).body.message, 'invalid pod request "a:x:1"');
  t.is((await gateway('DELETE', `${base}/pods/none/proxy/`)).body.message, 'pods "none" not found');
});

test('a Service is proxied by port name or number, to any of its ready pods', async (t) => {
  const { passed, gateway } = await aStage();
  for (const name of ['s:web', 's:80', 'http:s:web'])
    t.is((await gateway('PATCH', `${base}/services/${name}/proxy/`)).status, 200, name);
  t.deepEqual(
    passed.map(({ target }) => target.host),
    ['10.0.0.1:8080', '10.0.0.2:8080', '10.0.0.1:8080'],
  );
  const refused = async (name: string) => {
    const { status, body } = await gateway('GET', `${base}/services/${name}/proxy/`);
    return [status, body.message];
  };
  t.deepEqual(await refused('s:81'), [503, 'no service port 81 found for service "s"']);
  t.deepEqual(await refused('s:other'), [503, 'no endpoints available for service "s:other"']);
  t.deepEqual(await refused('t'), [404, 'endpoints "t" not found']);
});

test('a node proxy targets the node agent by default, or another port on the host', async (t) => {
  const { passed, gateway } = await aStage();
  await gateway('GET', '/api/v1/nodes/n1/proxy/metrics');
  await gateway('GET', '/api/v1/nodes/n1:10250/proxy/metrics');
  await gateway('GET', '/api/v1/nodes/n1:9100/proxy/metrics');
  t.deepEqual(
    passed.map(({ target }) => 'node' in target && target.open),
    [{ kind: 'nodeHttp' }, { kind: 'nodeHttp' }, { kind: 'nodePort', port: 9100 }],
  );
});

test('a GET of the proxy path without a trailing slash is redirected', async (t) => {
  const { passed, gateway } = await aStage();
  const { status, headers } = await gateway('GET', `${base}/pods/a/proxy?x=1`);
  t.deepEqual([status, headers['location']], [301, `${base}/pods/a/proxy/?x=1`]);
  t.is((await gateway('POST', `${base}/pods/a/proxy`)).status, 200);
  t.is(passed.at(-1)?.path, '/');
});
