import test from 'ava';
import { BalancerReleaseController } from '../../../../../actors/controllers/networking/balancer-release-controller.js';
import { ANNOUNCED } from '../../../../../schemas/addresses/balancer-pool.js';
import { LoadBalancerController } from '../../../../../actors/controllers/networking/load-balancer-controller.js';
import { toNetworkCondition, NETWORK_CONDITION } from '../../../../../networking/services/node-network-condition.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';
import { aService } from './reachable-pods.js';

const aNode = (name: string, address: string, taken: readonly string[] = []) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name },
  status: {
    addresses: [{ type: 'InternalIP', address }],
    conditions: [
      { type: 'Ready', status: 'True' },
      { type: NETWORK_CONDITION, status: 'False', ...toNetworkCondition(taken) },
    ],
  },
});

async function start() {
  const [stage, controller] = [new Stage(), new LoadBalancerController()];
  await stage.start(controller);
  const run = () => stage.run(controller);
  const put = async (type: string, object: object) => {
    stage.store.put(type, object);
    await run();
  };
  const addressesOf = (name: string) =>
    (stage.get('services', 'default', name).status?.loadBalancer?.ingress ?? []).map(({ ip }: { ip: string }) => ip);
  return { stage, run, put, addressesOf };
}

const balanced = (name: string, spec: object = {}) => aService(name, { type: 'LoadBalancer', ...spec });

test('the status of a LoadBalancer Service follows the addresses of the nodes', async (t) => {
  const { stage, run, put, addressesOf } = await start();
  await put('services', balanced('web'));
  t.deepEqual(addressesOf('web'), []);
  await put('nodes', aNode('b', '192.0.2.2'));
  await put('nodes', aNode('a', '192.0.2.1'));
  t.deepEqual(addressesOf('web'), ['192.0.2.1', '192.0.2.2']);
  stage.store.remove('nodes', 'b');
  await run();
  t.deepEqual(addressesOf('web'), ['192.0.2.1']);
  t.deepEqual(stage.messages, ['EnsuredLoadBalancer: Ensured load balancer']);
});

test('a second Service on the same port stays pending with an event until the port is free', async (t) => {
  const { stage, run, put, addressesOf } = await start();
  await put('nodes', aNode('a', '192.0.2.1'));
  await put('services', balanced('one'));
  await put('services', balanced('two'));
  t.deepEqual([addressesOf('one'), addressesOf('two')], [['192.0.2.1'], []]);
  t.is(
    stage.messages.at(-1),
    'SyncLoadBalancerFailed: Error syncing load balancer: port 80/TCP of the nodes is already used by Service default/one',
  );
  stage.store.remove('services', 'default/one');
  await run();
  t.deepEqual(addressesOf('two'), ['192.0.2.1']);
});

test('a node is excluded if one of its processes listens on the port', async (t) => {
  const { stage, put, addressesOf } = await start();
  await put('nodes', aNode('a', '192.0.2.1'));
  await put('services', balanced('web'));
  await put('nodes', aNode('a', '192.0.2.1', ['80/TCP']));
  t.deepEqual(addressesOf('web'), []);
  t.regex(
    stage.messages.at(-1)!,
    /^SyncLoadBalancerFailed: .*a process on node a is already listening on port 80\/TCP$/,
  );
});

test('with externalTrafficPolicy Local, only nodes with ready pods are listed', async (t) => {
  const { put, addressesOf } = await start();
  const slice = (nodeName: string) => ({
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: 'web-1', namespace: 'default', labels: { 'kubernetes.io/service-name': 'web' } },
    endpoints: [{ addresses: ['10.1.0.1'], nodeName, conditions: { ready: true } }],
  });
  await put('nodes', aNode('a', '192.0.2.1'));
  await put('nodes', aNode('b', '192.0.2.2'));
  await put('services', balanced('web', { externalTrafficPolicy: 'Local' }));
  t.deepEqual(addressesOf('web'), []);
  await put('endpointslices.discovery.k8s.io', slice('a'));
  t.deepEqual(addressesOf('web'), ['192.0.2.1']);
  await put('endpointslices.discovery.k8s.io', slice('b'));
  t.deepEqual(addressesOf('web'), ['192.0.2.2']);
});

const aSimulatedNode = (name: string, address: string) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, labels: { 'node.troupe.dev/simulated': 'true' } },
  status: { addresses: [{ type: 'InternalIP', address }], conditions: [{ type: 'Ready', status: 'True' }] },
});

test('simulated nodes serve every Service, also at the same port, until a real node joins', async (t) => {
  const { put, addressesOf } = await start();
  await put('nodes', aSimulatedNode('sim', '10.0.0.1'));
  await put('services', balanced('one'));
  await put('services', balanced('two'));
  t.deepEqual([addressesOf('one'), addressesOf('two')], [['10.0.0.1'], ['10.0.0.1']]);
  await put('nodes', aNode('a', '192.0.2.1'));
  t.deepEqual([addressesOf('one'), addressesOf('two')], [['192.0.2.1'], []]);
});

test('an event explains why a Service is pending when no node runs the service network', async (t) => {
  const { stage, put } = await start();
  await put('nodes', { ...aSimulatedNode('a', '192.0.2.1'), metadata: { name: 'a' } });
  await put('services', balanced('web'));
  t.regex(stage.messages.at(-1)!, /^SyncLoadBalancerFailed: .*no node is eligible/);
});

for (const [what, loadBalancer, theirs] of [
  ['clears', {}, []],
  ['replaces', { ingress: [{ ip: '198.51.100.9', ipMode: 'Proxy' }] }, ['198.51.100.9']],
] as const)
  test(`the controller yields for an hour to another one that ${what} its address twice`, async (t) => {
    const { stage, run, put, addressesOf } = await start();
    const overwrite = () => put('services', { ...stage.get('services', 'default', 'web'), status: { loadBalancer } });
    await put('nodes', aNode('a', '192.0.2.1'));
    await put('services', balanced('web'));
    await overwrite();
    t.deepEqual(addressesOf('web'), ['192.0.2.1']);
    await overwrite();
    await put('nodes', aNode('b', '192.0.2.2'));
    t.deepEqual(addressesOf('web'), theirs);
    t.regex(stage.messages.at(-1)!, /^LoadBalancerYielded: .*--load-balancer off$/);
    t.deepEqual(stage.outcomes.at(-1), { kind: 'again', afterMs: 3_600_000 });
    await stage.clock.advance(3_600_000);
    stage.queue.add('default/web');
    await run();
    t.deepEqual(addressesOf('web'), ['192.0.2.1', '192.0.2.2']);
  });

test('a load balancer that is switched off removes its own addresses, keeps others, and assigns none', async (t) => {
  const [stage, controller] = [new Stage(), new BalancerReleaseController()];
  const announced = [{ type: ANNOUNCED, status: 'True', message: 'a' }];
  const before = {
    node: { loadBalancer: { ingress: [{ ip: '192.0.2.1', ipMode: 'Proxy' }] } },
    pool: { loadBalancer: { ingress: [{ ip: '192.0.2.200', ipMode: 'VIP' }] }, conditions: announced },
    metallb: { loadBalancer: { ingress: [{ ip: '192.0.2.201', ipMode: 'VIP' }] } },
    cloud: { loadBalancer: { ingress: [{ ip: '198.51.100.9', ipMode: 'Proxy' }] } },
    pending: { loadBalancer: {} },
  };
  stage.store.put('nodes', aNode('a', '192.0.2.1'));
  for (const [name, status] of Object.entries(before)) stage.store.put('services', { ...balanced(name), status });
  await stage.start(controller);
  await stage.run(controller);
  const released = { loadBalancer: {}, conditions: [] };
  t.deepEqual(Object.fromEntries(stage.list('services').map(({ metadata, status }) => [metadata.name, status])), {
    ...before,
    node: released,
    pool: released,
  });
});

test('a Service gets an event for a port that Troupe reserves, whether it or the report comes first', async (t) => {
  const { stage, put } = await start();
  const warnings = () => stage.messages.filter((message) => message.includes('reserves'));
  await put('services', balanced('api', { clusterIPs: ['10.96.0.7'], ports: [{ port: 6_443, protocol: 'TCP' }] }));
  await put('nodes', aNode('a', '192.0.2.1', ['10250/TCP', '30443/TCP as a node port', '6443/TCP on localhost']));
  const ports = [{ port: 80, protocol: 'TCP', nodePort: 30_443 }];
  await put('services', aService('outer', { type: 'NodePort', clusterIPs: ['10.96.0.8'], ports }));
  await put('services', balanced('kubelet', { ports: [{ port: 10_250, protocol: 'TCP' }] }));
  t.deepEqual(warnings(), [
    'PortReserved: The Service does not get 6443/TCP on localhost, because Troupe reserves that port: choose another',
    'PortReserved: The Service does not get 30443/TCP as a node port, because Troupe reserves that port: choose another',
    'SyncLoadBalancerFailed: Error syncing load balancer: Troupe reserves port 10250/TCP of the nodes for the kubelet API',
  ]);
});
