import test from 'ava';
import { IngressController } from '../../../../../actors/controllers/networking/ingress-controller.js';
import {
  INGRESS_PROXY_CONDITION,
  toIngressProxyCondition,
  type NodeIngressProxy,
} from '../../../../../networking/proxy/node-condition.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const INGRESSES = 'ingresses.networking.k8s.io';
const CLASSES = 'ingressclasses.networking.k8s.io';

const aNode = (name: string, edge?: NodeIngressProxy, isReady = true) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name },
  status: {
    addresses: [{ type: 'InternalIP', address: `192.0.2.${name}` }],
    conditions: [
      { type: 'Ready', status: isReady ? 'True' : 'Unknown' },
      ...(edge ? [{ type: INGRESS_PROXY_CONDITION, ...toIngressProxyCondition(edge) }] : []),
    ],
  },
});

const anIngress = (ingressClassName: string | undefined, more: object = {}) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { name: 'web', namespace: 'shop' },
  spec: { ingressClassName, defaultBackend: { service: { name: 'web', port: { number: 80 } } } },
  ...more,
});

async function start(edge = 'on') {
  const records = new Map([['cluster/edge', Buffer.from(edge)]]);
  const stage = new Stage();
  const controller = new IngressController({
    getRecord: async (name) => records.get(name),
    putRecordIfAbsent: async (name, bytes) => records.set(name, Buffer.from(bytes)) && bytes,
  });
  await stage.start(controller);
  const run = () => stage.run(controller);
  const put = async (type: string, object: object) => {
    stage.store.put(type, object);
    await run();
  };
  const statusOf = () => stage.get(INGRESSES, 'shop', 'web').status?.loadBalancer?.ingress;
  const addresses = () => (statusOf() ?? []).map(({ ip }: { ip: string }) => ip);
  await run();
  return { stage, run, put, statusOf, addresses };
}

const serving = (address: string): NodeIngressProxy => ({ addresses: [address] });

test('the status of an Ingress of the troupe class follows the addresses of the serving nodes', async (t) => {
  const { put, addresses } = await start();
  await put(INGRESSES, anIngress('troupe'));
  t.deepEqual(addresses(), []);
  await put('nodes', aNode('2', serving('192.0.2.2')));
  await put('nodes', aNode('1', serving('192.0.2.1')));
  t.deepEqual(addresses(), ['192.0.2.1', '192.0.2.2']);
  await put('nodes', aNode('1', undefined));
  t.deepEqual(addresses(), ['192.0.2.1', '192.0.2.2'], 'a restarted node agent has not reported yet');
  await put('nodes', aNode('1', { problem: 'port 80 is taken' }));
  t.deepEqual(addresses(), ['192.0.2.2']);
  await put('nodes', aNode('2', serving('192.0.2.2'), false));
  t.deepEqual(addresses(), []);
});

test('the status is cleared when the class changes, unless another controller wrote it', async (t) => {
  const { stage, put, addresses, statusOf } = await start();
  await put('nodes', aNode('1', serving('192.0.2.1')));
  await put(INGRESSES, anIngress('troupe'));
  const { status } = stage.get(INGRESSES, 'shop', 'web');
  await put(INGRESSES, anIngress('other', { status }));
  t.deepEqual(addresses(), []);
  await put(INGRESSES, anIngress('other', { status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } } }));
  t.deepEqual(statusOf(), [{ ip: '192.0.2.1' }]);
});

test('the IngressClass is created once, as the default, and only if the ingress proxy is enabled', async (t) => {
  const { stage, run } = await start();
  const { metadata, spec } = stage.store.of(CLASSES).get('troupe')!;
  t.is(metadata.annotations?.['ingressclass.kubernetes.io/is-default-class'], 'true');
  t.is(spec.controller, 'troupe.dev/edge');
  stage.store.remove(CLASSES, 'troupe');
  await run();
  t.false(stage.store.of(CLASSES).has('troupe'));
  t.false((await start('off')).stage.store.of(CLASSES).has('troupe'));
});

test('an Ingress without a class is served while the troupe class is the default', async (t) => {
  const { put, addresses } = await start();
  await put('nodes', aNode('1', serving('192.0.2.1')));
  await put(INGRESSES, anIngress(undefined));
  t.deepEqual(addresses(), ['192.0.2.1']);
  await put(CLASSES, {
    metadata: {
      name: 'newer',
      creationTimestamp: '2027-01-01T00:00:00Z',
      annotations: { 'ingressclass.kubernetes.io/is-default-class': 'true' },
    },
    spec: { controller: 'other.example/x' },
  });
  t.deepEqual(addresses(), []);
});

test('each problem with an Ingress emits one event, after a short delay', async (t) => {
  const { stage, run, put } = await start();
  await put('nodes', aNode('1', { problem: 'port 80 is taken by nginx' }));
  await put(INGRESSES, anIngress('troupe'));
  const pass = async () => {
    for (const key of stage.later) stage.queue.add(key);
    await run();
  };
  await pass();
  const said = [
    'ServiceNotFound: Service shop/web was not found',
    'Unserved: no node serves this Ingress: node 1: port 80 is taken by nginx',
  ];
  t.deepEqual(stage.messages, said);
  await put('services', { metadata: { name: 'other', namespace: 'shop' }, spec: { ports: [{ port: 80 }] } });
  await pass();
  t.deepEqual(stage.messages, said);
});
