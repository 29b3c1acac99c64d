import test from 'ava';
import { BalancerPoolController } from '../../../../../actors/controllers/networking/balancer-pool-controller.js';
import { INGRESS_PROXY_CONDITION, toIngressProxyCondition } from '../../../../../networking/proxy/node-condition.js';
import {
  announcerOf,
  parseBalancerPool,
  GATEWAY_BALANCER,
  standbyOf,
} from '../../../../../schemas/addresses/balancer-pool.js';
import { NETWORK_CONDITION, toNetworkCondition } from '../../../../../networking/services/node-network-condition.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';
import { aService } from './reachable-pods.js';

const aNode = (name: string, ready = 'True') => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name },
  status: {
    addresses: [{ type: 'InternalIP', address: `192.0.2.${name.charCodeAt(0)}` }],
    conditions: [
      { type: 'Ready', status: ready },
      { type: NETWORK_CONDITION, status: 'False', ...toNetworkCondition([]) },
    ],
  },
});

test('each LoadBalancer Service gets its own address, which one node announces at a time', async (t) => {
  const pool = parseBalancerPool('192.0.2.200-192.0.2.201');
  if (typeof pool === 'string') return t.fail(pool);
  const [stage, controller] = [new Stage(), new BalancerPoolController(pool)];
  await stage.start(controller);
  const put = async (type: string, object: object) => {
    stage.store.put(type, object);
    await stage.run(controller);
  };
  const seen = (name: string) => {
    const { loadBalancer, conditions = [] } = stage.get('services', 'default', name).status ?? {};
    return [loadBalancer?.ingress?.[0]?.ip, conditions[0]?.message];
  };
  await put('nodes', aNode('a'));
  for (const name of ['one', 'two', 'three']) await put('services', aService(name, { type: 'LoadBalancer' }));
  t.deepEqual(['one', 'two', 'three'].map(seen), [
    ['192.0.2.200', 'a'],
    ['192.0.2.201', 'a'],
    [undefined, undefined],
  ]);
  t.regex(stage.messages.at(-1)!, /^SyncLoadBalancerFailed: .* there is no free address/);
  await put('nodes', aNode('b'));
  t.deepEqual(seen('one'), ['192.0.2.200', 'a']);
  await put('nodes', aNode('a', 'Unknown'));
  t.deepEqual(seen('one'), ['192.0.2.200', 'b']);
  stage.store.remove('services', 'default/two');
  await stage.run(controller);
  t.deepEqual(seen('three'), ['192.0.2.201', 'b']);
});

test('a Gateway address is announced by an ingress proxy node, preferably a healthy one', async (t) => {
  const pool = parseBalancerPool('192.0.2.200');
  if (typeof pool === 'string') return t.fail(pool);
  const [stage, controller] = [new Stage(), new BalancerPoolController(pool)];
  await stage.start(controller);
  const announcerWith = async (...nodes: object[]) => {
    for (const node of nodes) stage.store.put('nodes', node);
    await stage.run(controller);
    return stage.get('services', 'default', 'gw').status.conditions[0]?.message;
  };
  const anEdge = (name: string, problem?: string) => {
    const { status, ...node } = aNode(name);
    const said = problem ? [{ type: INGRESS_PROXY_CONDITION, ...toIngressProxyCondition({ problem }) }] : [];
    const metadata = { name, labels: { 'troupe.dev/edge': '' } };
    return { ...node, metadata, status: { ...status, conditions: [...status.conditions, ...said] } };
  };
  stage.store.put('services', aService('gw', { type: 'LoadBalancer', loadBalancerClass: GATEWAY_BALANCER }));
  t.is(await announcerWith(aNode('a')), 'a');
  t.is(await announcerWith(anEdge('b', 'HAProxy is missing')), 'b');
  t.is(await announcerWith(anEdge('c')), 'c');
});

test('the controller stops assigning and announcing after another one replaces its address twice', async (t) => {
  const pool = parseBalancerPool('192.0.2.200');
  if (typeof pool === 'string') return t.fail(pool);
  const [stage, controller] = [new Stage(), new BalancerPoolController(pool)];
  stage.store.put('nodes', aNode('a'));
  stage.store.put('services', aService('web', { type: 'LoadBalancer' }));
  await stage.start(controller);
  await stage.run(controller);
  const loadBalancer = { ingress: [{ ip: '198.51.100.9', ipMode: 'VIP' }] };
  const overwrite = async () => {
    const service = stage.get('services', 'default', 'web');
    stage.store.put('services', { ...service, status: { ...service.status, loadBalancer } });
    await stage.run(controller);
    return stage.get('services', 'default', 'web').status;
  };
  t.is((await overwrite()).loadBalancer.ingress[0].ip, '192.0.2.200');
  t.deepEqual(await overwrite(), { loadBalancer, conditions: [] });
});

test('the standby of an address is the node that gets it when its announcer fails', async (t) => {
  const pool = parseBalancerPool('192.0.2.200-192.0.2.209');
  if (typeof pool === 'string') return t.fail(pool);
  const [stage, controller] = [new Stage(), new BalancerPoolController(pool)];
  const names = ['one', 'two', 'three', 'four', 'five'];
  stage.store.put('nodes', aNode('a'));
  for (const name of names) stage.store.put('services', aService(name, { type: 'LoadBalancer' }));
  await stage.start(controller);
  const servicesWith = async (...nodes: object[]) => {
    for (const node of nodes) stage.store.put('nodes', node);
    await stage.run(controller);
    return names.map((name) => stage.get('services', 'default', name) as never);
  };
  t.true((await servicesWith()).every((service) => standbyOf(service) === undefined));
  const standbys = (await servicesWith(aNode('b'), aNode('c'), aNode('d'))).map(standbyOf);
  const after = await servicesWith(aNode('a', 'Unknown'));
  t.deepEqual(after.map(announcerOf), standbys);
  t.true(after.every((service) => ![undefined, 'a', announcerOf(service)].includes(standbyOf(service))));
});

test("a Service gets no node's address, and gives its own up to a node that joins with it", async (t) => {
  const pool = parseBalancerPool('192.0.2.97-192.0.2.99');
  if (typeof pool === 'string') return t.fail(pool);
  const [stage, controller] = [new Stage(), new BalancerPoolController(pool)];
  await stage.start(controller);
  const addressWith = async (node: object) => {
    stage.store.put('nodes', node);
    await stage.run(controller);
    return stage.get('services', 'default', 'web').status.loadBalancer.ingress[0].ip;
  };
  stage.store.put('services', aService('web', { type: 'LoadBalancer' }));
  t.is(await addressWith(aNode('a')), '192.0.2.98');
  t.is(await addressWith(aNode('b')), '192.0.2.99');
});
