import test from 'ava';
import type { Node, Service } from '../../../../schemas/meta/object.js';
import {
  type BalancedService,
  balancedService,
  balancerNode,
  planBalancer,
} from '../../../../networking/services/balancer-addresses.js';
import { toNetworkCondition, NETWORK_CONDITION } from '../../../../networking/services/node-network-condition.js';

const aNode = (
  taken: readonly string[] | undefined,
  more: { labels?: object; address?: string; ready?: string } = {},
) =>
  ({
    metadata: { name: 'n', labels: more.labels },
    status: {
      addresses: [{ type: 'InternalIP', address: more.address ?? '192.0.2.1' }],
      conditions: [
        { type: NETWORK_CONDITION, status: 'False', ...toNetworkCondition(taken) },
        { type: 'Ready', status: more.ready ?? 'True' },
      ],
    },
  }) as unknown as Node;

test('a node serves load balancers if it is ready, has a Service network and is not excluded', (t) => {
  t.deepEqual(balancerNode(aNode([])), { name: 'n', address: '192.0.2.1', taken: [] });
  t.deepEqual(balancerNode(aNode(['22/TCP', '80/TCP']))?.taken, ['22/TCP', '80/TCP']);
  t.is(balancerNode(aNode(undefined)), undefined);
  t.is(balancerNode(aNode([], { ready: 'Unknown' })), undefined);
  t.is(balancerNode(aNode([], { address: '127.0.0.1' })), undefined);
  t.is(
    balancerNode(aNode([], { labels: { 'node.kubernetes.io/exclude-from-external-load-balancers': '' } })),
    undefined,
  );
});

const service = (spec: object, ingress: readonly object[] = []) =>
  balancedService('a/s', {
    metadata: { name: 's', uid: 'u' },
    spec: { type: 'LoadBalancer', ports: [{ port: 80 }], ...spec },
    status: { loadBalancer: { ingress } },
  } as unknown as Service);

test('a Service with another loadBalancerClass, or an address from another load balancer, is ignored', (t) => {
  t.deepEqual(service({})?.ports, ['80/TCP']);
  t.is(service({ loadBalancerClass: 'example.com/x' }), undefined);
  t.is(service({ type: 'NodePort' }), undefined);
  t.is(service({}, [{ ip: '192.0.2.200', ipMode: 'VIP' }]), undefined);
  t.deepEqual(service({}, [{ ip: '192.0.2.1', ipMode: 'Proxy' }])?.addresses, ['192.0.2.1']);
});

const wanting = (ports: string[], addresses: string[] = []): BalancedService => ({
  key: 'b/other',
  uid: '',
  ports,
  isLocal: false,
  addresses,
});
const nodes = [
  { name: 'b', address: '192.0.2.2', taken: ['22/TCP'] },
  { name: 'a', address: '192.0.2.1', taken: [] },
];

test('a load balancer is served on each node where its ports are free, and conflicts are reported', (t) => {
  t.deepEqual(planBalancer(wanting(['80/TCP']), nodes, [], undefined), {
    addresses: ['192.0.2.1', '192.0.2.2'],
    obstacles: [],
  });
  t.deepEqual(planBalancer(wanting(['80/TCP', '22/TCP']), nodes, [], undefined), {
    addresses: ['192.0.2.1'],
    obstacles: ['a process on node b is already listening on port 22/TCP'],
  });
  t.deepEqual(planBalancer(wanting(['80/TCP']), nodes, [wanting(['80/TCP'], ['192.0.2.1'])], undefined), {
    addresses: ['192.0.2.2'],
    obstacles: ['port 80/TCP of the nodes is already used by Service b/other'],
  });
  t.deepEqual(planBalancer(wanting(['80/UDP']), nodes, [wanting(['80/TCP'], ['192.0.2.1'])], undefined).obstacles, []);
});

test('with externalTrafficPolicy Local, only the addresses of nodes with endpoints are published', (t) => {
  t.deepEqual(planBalancer(wanting(['80/TCP']), nodes, [], new Set(['b'])).addresses, ['192.0.2.2']);
  t.deepEqual(planBalancer(wanting(['80/TCP']), nodes, [], new Set()).addresses, []);
});

test('an external address is published once, and either address of a node holds its ports', (t) => {
  const behindNat = nodes.map((node) => ({ ...node, externalAddress: '203.0.113.7' }));
  const planned = (...held: string[]) =>
    planBalancer(wanting(['80/TCP']), behindNat, [wanting(['80/TCP'], held)], undefined).addresses;
  t.deepEqual(planned(), ['203.0.113.7']);
  t.deepEqual(planned('203.0.113.7'), []);
  t.deepEqual(planned('192.0.2.1', '192.0.2.2'), []);
  t.deepEqual(planned('203.0.113.6'), [], 'the holder still has the former address');
});
