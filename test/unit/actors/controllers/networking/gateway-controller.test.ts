import test from 'ava';
import { GatewayController } from '../../../../../actors/controllers/networking/gateway-controller.js';
import type { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import { InvalidError } from '../../../../../schemas/errors.js';
import { INGRESS_PROXY_CONDITION, toIngressProxyCondition } from '../../../../../networking/proxy/node-condition.js';
import { parseBalancerPool, type PoolSpan } from '../../../../../schemas/addresses/balancer-pool.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const GROUP = 'gateway.networking.k8s.io';
const typeOf = (plural: string) => `${plural}.${GROUP}`;
const metadata = (name: string) => ({ name, namespace: 'shop', generation: 3 });

/** `serves` is undefined until the node agent has reported the status of its ingress proxy. */
const aNode = (name: string, addresses: readonly string[], serves?: readonly string[]) => ({
  metadata: { name },
  status: {
    addresses: addresses.map((address) => ({ type: 'InternalIP', address })),
    conditions: [
      { type: 'Ready', status: 'True' },
      ...(serves ? [{ type: INGRESS_PROXY_CONDITION, ...toIngressProxyCondition({ addresses: [...serves] }) }] : []),
    ],
  },
});

const aGateway = (name: string, more: object = {}) => ({
  metadata: { ...metadata(name), ...more },
  spec: { gatewayClassName: 'troupe', listeners: [{ name: 'http', port: 80, protocol: 'HTTP' }] },
});

async function start(pool: readonly PoolSpan[] = []) {
  const stage = new Stage();
  const records = new Map([['cluster/edge', Buffer.from('on')]]);
  const defined: { exists: boolean; without?: string; tell: (type: string) => void } = {
    exists: false,
    tell: () => {},
  };
  const kinds = {
    byType: (type: string) => (defined.exists && type !== defined.without ? {} : undefined),
    onChange: (listener: (type: string) => void) => {
      defined.tell = listener;
      return () => {};
    },
  } as unknown as KindCatalog;
  const controller = new GatewayController(
    kinds,
    {
      getRecord: async (name) => records.get(name),
      putRecordIfAbsent: async (name, bytes) => records.set(name, Buffer.from(bytes)) && bytes,
    },
    pool,
  );
  await stage.start(controller);
  const run = async () => {
    for (const key of stage.later) stage.queue.add(key);
    await stage.run(controller);
  };
  const saidOf = (plural: string, name: string) => {
    const { status } = stage.get(typeOf(plural), 'shop', name);
    const { conditions } = status.parents?.[0] ?? status;
    return conditions.map(
      ({ type, status: state, reason, observedGeneration }: Record<string, string>) =>
        `${type}=${state} ${reason} ${observedGeneration}`,
    );
  };
  return { stage, run, defined, saidOf };
}

test('once the CRDs exist, the GatewayClass is created, and Gateways and routes get their status', async (t) => {
  const { stage, run, defined, saidOf } = await start();
  await run();
  t.deepEqual(stage.client.calls, []);
  defined.exists = true;
  defined.tell(typeOf('gateways'));
  await run();
  t.true(stage.store.of(typeOf('gatewayclasses')).has('troupe'));
  stage.store.put(typeOf('gateways'), aGateway('gw'));
  stage.store.put(typeOf('httproutes'), {
    metadata: metadata('web'),
    spec: { parentRefs: [{ name: 'gw' }], rules: [{ backendRefs: [{ name: 'web', port: 80 }] }] },
    status: { parents: [{ parentRef: { name: 'x' }, controllerName: 'other.example/x', conditions: [] }] },
  });
  await run();
  t.deepEqual(saidOf('gateways', 'gw'), [
    'Accepted=True Accepted 3',
    'Programmed=False AddressNotAssigned 3',
    'ResolvedRefs=True ResolvedRefs 3',
  ]);
  const { parents } = stage.get(typeOf('httproutes'), 'shop', 'web').status;
  t.deepEqual(
    parents.map(({ controllerName }: { controllerName: string }) => controllerName),
    ['other.example/x', 'troupe.dev/edge'],
  );
  t.is(parents[1].conditions[1].reason, 'BackendNotFound');
  stage.store.put('nodes', aNode('a', [], ['192.0.2.1']));
  stage.store.put('services', { metadata: metadata('web'), spec: { ports: [{ port: 80 }] } });
  await run();
  const { status } = stage.get(typeOf('gateways'), 'shop', 'gw');
  t.deepEqual(status.addresses, [{ type: 'IPAddress', value: '192.0.2.1' }]);
  t.is(status.listeners[0].attachedRoutes, 1);
  const { length } = stage.client.calls;
  await run();
  t.is(stage.client.calls.length, length, 'an unchanged status is not written again');
});

test('a Gateway lists at most 16 addresses, and a rejected status does not block other Gateways', async (t) => {
  const { stage, run, defined } = await start();
  defined.exists = true;
  for (let i = 1; i <= 20; i++) stage.store.put('nodes', aNode(`node-${i}`, [], [`192.0.2.${i}`]));
  for (const name of ['bad', 'gw']) stage.store.put(typeOf('gateways'), aGateway(name));
  stage.client.refuse = (call, _, key) => {
    if (call === 'status' && key === 'shop/bad')
      throw new InvalidError({ group: GROUP, kind: 'Gateway', name: 'bad' }, []);
  };
  defined.tell(typeOf('gateways'));
  await run();
  t.is(stage.get(typeOf('gateways'), 'shop', 'gw').status.listeners.length, 1);
  t.deepEqual(
    stage.errors.map((error) => error instanceof InvalidError),
    [true],
    'the rejected write is retried',
  );
  stage.store.remove(typeOf('gateways'), 'shop/bad');
  await run();
  t.is(stage.get(typeOf('gateways'), 'shop', 'gw').status.addresses.length, 16);
});

test('Gateways keep their addresses while a restarted node agent has not reported its ingress proxy', async (t) => {
  const { stage, run, defined } = await start();
  defined.exists = true;
  stage.store.put('nodes', aNode('a', ['192.0.2.1'], ['127.0.0.1']));
  for (const [index, name] of ['one', 'two', 'three'].entries())
    stage.store.put(typeOf('gateways'), aGateway(name, { creationTimestamp: `2026-01-0${index + 1}T00:00:00Z` }));
  defined.tell(typeOf('gateways'));
  await run();
  const addresses = () =>
    stage.list(typeOf('gateways')).map(({ status }) => status.addresses.map(({ value }: { value: string }) => value));
  t.deepEqual(addresses(), [['127.0.0.1'], ['127.0.0.2'], ['127.0.0.3']]);
  stage.store.remove(typeOf('gateways'), 'shop/one');
  stage.store.put('nodes', aNode('a', ['192.0.2.1']));
  await run();
  t.deepEqual(addresses(), [['127.0.0.2'], ['127.0.0.3']]);
  stage.store.put(typeOf('gateways'), aGateway('new', { creationTimestamp: '2026-01-09T00:00:00Z' }));
  await run();
  t.deepEqual(
    addresses(),
    [['127.0.0.2'], ['127.0.0.3'], []],
    'a new Gateway gets no address until a node reports one',
  );
});

test('routes get their status even if their CRD is added while the other caches are starting', async (t) => {
  const { stage, run, defined, saidOf } = await start();
  Object.assign(defined, { exists: true, without: typeOf('tcproutes') });
  stage.store.put(typeOf('gateways'), {
    ...aGateway('gw'),
    spec: { gatewayClassName: 'troupe', listeners: [{ name: 'tcp', port: 5432, protocol: 'TCP' }] },
  });
  stage.store.put(typeOf('tcproutes'), {
    metadata: metadata('db'),
    spec: { parentRefs: [{ name: 'gw' }], rules: [{ backendRefs: [{ name: 'db', port: 5432 }] }] },
  });
  const viewOf = stage.views.of.bind(stage.views);
  stage.views.of = async (spec) => {
    // The nodes view is opened last.
    if (spec.type === 'nodes' && defined.without) {
      delete defined.without;
      defined.tell(typeOf('tcproutes'));
    }
    return viewOf(spec);
  };
  defined.tell(typeOf('gateways'));
  await run();
  await run();
  t.deepEqual(saidOf('tcproutes', 'db'), ['Accepted=True Accepted 3', 'ResolvedRefs=False BackendNotFound 3']);
});

const POOL = parseBalancerPool('192.0.2.200-192.0.2.201') as readonly PoolSpan[];

/** Creates two Gateways with conflicting listeners, and a node that serves at this address. */
async function rivalsAt(address: string, pool: readonly PoolSpan[]) {
  const started = await start(pool);
  const { stage, run, defined } = started;
  defined.exists = true;
  stage.store.put('nodes', aNode('a', [address], [address]));
  for (const name of ['a', 'b']) stage.store.put(typeOf('gateways'), aGateway(name));
  defined.tell(typeOf('gateways'));
  await run();
  return started;
}

test('a Gateway that conflicts on the nodes gets a load balancer, and keeps it after the conflict ends', async (t) => {
  const { stage, run, saidOf } = await rivalsAt('192.0.2.1', POOL);
  const [service, ...others] = stage.list('services');
  t.like(service, { metadata: { name: 'b-troupe' }, spec: { loadBalancerClass: 'troupe.dev/edge' } });
  t.deepEqual(others, []);
  const loadBalancer = { ingress: [{ ip: '192.0.2.200', ipMode: 'VIP' }] };
  stage.store.put('services', { ...service, status: { loadBalancer } });
  await run();
  t.is(saidOf('gateways', 'b')[1], 'Programmed=False AddressNotAssigned 3', 'no node announces the address yet');
  const conditions = [{ type: 'troupe.dev/Announced', message: 'a' }];
  stage.store.put('services', { ...service, status: { loadBalancer, conditions } });
  stage.store.remove(typeOf('gateways'), 'shop/a');
  await run();
  const gateway = stage.get(typeOf('gateways'), 'shop', 'b');
  t.deepEqual(gateway.status.addresses, [{ type: 'IPAddress', value: '192.0.2.200' }]);
  t.is(stage.list('services').length, 1);
  stage.store.put(typeOf('gateways'), { ...gateway, spec: { ...gateway.spec, gatewayClassName: 'other' } });
  await run();
  t.deepEqual(stage.list('services'), [], 'a Gateway that changes to another class releases its load balancer');
});

test('no Gateway gets a load balancer without an address pool, or if the node serves only on loopback', async (t) => {
  t.deepEqual((await rivalsAt('192.0.2.1', [])).stage.list('services'), []);
  t.deepEqual((await rivalsAt('127.0.0.1', POOL)).stage.list('services'), []);
});

test('the Service of a Gateway follows spec.infrastructure, and an unowned Service is not overwritten', async (t) => {
  const { stage, run, defined } = await start();
  defined.exists = true;
  defined.tell(typeOf('gateways'));
  const put = async (name: string, generation: number, infrastructure?: object) => {
    const gateway = aGateway(name, { generation, uid: name });
    stage.store.put(typeOf('gateways'), { ...gateway, spec: { ...gateway.spec, infrastructure } });
    await run();
  };
  const own = { [`${GROUP}/gateway-name`]: 'gw' };
  await put('gw', 1, { labels: { a: '1', b: '2' }, annotations: { c: '3' } });
  t.like(stage.get('services', 'shop', 'gw-troupe').metadata, {
    labels: { a: '1', b: '2', ...own },
    annotations: { c: '3' },
  });
  await put('gw', 2, { labels: { a: '1' } });
  t.deepEqual(stage.get('services', 'shop', 'gw-troupe').metadata.labels, { a: '1', ...own });
  await put('gw', 3);
  t.deepEqual(stage.list('services'), []);
  await put('1.dotted', 1, { labels: { a: '1' } });
  t.regex(stage.list('services')[0].metadata.name, /^gateway-[0-9a-f]{16}-troupe$/);
  const others = stage.store.put('services', { metadata: metadata('gw-troupe'), spec: {} });
  await put('gw', 4, { labels: { a: '1' } });
  await put('gw', 5);
  t.is(stage.get('services', 'shop', 'gw-troupe'), others);
  t.deepEqual(
    stage.events.map(({ reason }) => reason),
    ['ServiceRefused'],
  );
});

test('a port that another process holds emits one PortUnavailable event, on the affected Gateway only', async (t) => {
  const { stage, run, defined } = await start();
  defined.exists = true;
  const taken = [{ listener: 'tcp-22', place: '192.0.2.1:22', why: 'sshd (process 7) listens there, and keeps it' }];
  const node = aNode('a', []);
  node.status.conditions.push({
    type: INGRESS_PROXY_CONDITION,
    ...toIngressProxyCondition({ addresses: ['192.0.2.1'], taken }),
  });
  stage.store.put('nodes', node);
  const listeners = [{ name: 'ssh', port: 22, protocol: 'TCP' }];
  stage.store.put(typeOf('gateways'), { ...aGateway('git'), spec: { gatewayClassName: 'troupe', listeners } });
  defined.tell(typeOf('gateways'));
  await run();
  stage.store.put(typeOf('gateways'), aGateway('web'));
  await run();
  t.deepEqual(
    stage.events.map(({ involved, reason, message }) => [involved.name, reason, message]),
    [['git', 'PortUnavailable', 'node a: 192.0.2.1:22: sshd (process 7) listens there, and keeps it']],
  );
  t.is(stage.get(typeOf('gateways'), 'shop', 'web').status.addresses[0].value, '192.0.2.1');
});
