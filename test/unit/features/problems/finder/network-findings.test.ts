import test from 'ava';
import {
  refusedEndpointText,
  takenPortsOf,
  toNetworkCondition,
} from '../../../../../networking/services/node-network-condition.js';
import { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import { findLostAddresses, findUnservedService } from '../../../../../features/problems/finder/network-findings.js';
import { ProblemFinder } from '../../../../../features/problems/finder/problem-finder.js';
import { ANNOUNCED } from '../../../../../schemas/addresses/balancer-pool.js';
import type { Node } from '../../../../../schemas/meta/object.js';
import { formatTime } from '../../../../../schemas/meta/time.js';
import { startStage } from '../../../../harness/stage/stage.js';

const times = <T>(length: number, make: (index: number) => T): T[] => Array.from({ length }, (_, i) => make(i + 1));
const named = (name: string) => ({ namespace: 'default', name });
const aService = (name: string, ports: readonly number[], externalIPs: readonly string[] = []) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: named(name),
  spec: { externalIPs, ports: ports.map((port) => ({ name: `p${port}`, port })) },
});
const aPolicy = (name: string, size: number) => {
  const from = times(size, (i) => ({ podSelector: { matchLabels: { app: `a${i}` } } }));
  const spec = { podSelector: {}, ingress: [{ from, ports: times(size, (i) => ({ port: `p${i}` })) }] };
  return { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: named(name), spec };
};

test('Services and NetworkPolicies that nodes do not implement are problems, and similar ones are not', async (t) => {
  const { controlPlane, clock, container } = await startStage();
  t.teardown(() => controlPlane.stop());
  const condition = toNetworkCondition(['22/TCP', refusedEndpointText('14222/TCP', '192.0.2.9')]);
  const conditions = [{ type: 'NetworkUnavailable', status: 'False', ...condition }];
  const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n' }, status: { conditions } };
  t.deepEqual(takenPortsOf(node as Node), ['22/TCP']);
  await controlPlane.ensure([
    node,
    aPolicy('large', 80),
    aPolicy('small', 2),
    aService('large', times(500, Number)),
    aService('without-endpoints', times(500, Number)),
    aService('capturing', [80, 14_222], ['192.0.2.9']),
    aService('other-port', [80], ['192.0.2.9']),
    {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { ...named('large'), labels: { 'kubernetes.io/service-name': 'large' } },
      addressType: 'IPv4',
      endpoints: times(500, (i) => ({ addresses: [`10.1.${i >> 8}.${i % 256}`] })),
    },
  ]);
  const finder = new ProblemFinder({ caches: controlPlane.caches, kinds: container.resolve(KindCatalog), clock });
  const { problems } = await finder.find({ namespace: 'default', mayList: async () => true });
  t.deepEqual(problems.map(({ problem: { reason, owner } }) => `${reason} ${owner.name}`).sort(), [
    'ExternalIPRefused capturing',
    'NetworkPolicyTooLarge large',
    'ServiceTooLarge large',
  ]);
});

test('a load balancer address that another device has is a problem of its Service only', async (t) => {
  const condition = toNetworkCondition(['22/TCP'], [], undefined, new Map([['192.0.2.240', '02:00:00:00:00:01']]));
  const conditions = [{ type: 'NetworkUnavailable', status: 'False', ...condition }];
  const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n' }, status: { conditions } };
  t.deepEqual(takenPortsOf(node as Node), ['22/TCP']);
  const lastTransitionTime = '2020-01-05T00:00:00Z';
  const announced = (name: string, ip: string) => ({
    ...aService(name, []),
    spec: { type: 'LoadBalancer', clusterIP: '10.96.0.9', clusterIPs: ['10.96.0.9'], ports: [{ port: 80 }] },
    status: {
      loadBalancer: { ingress: [{ ip, ipMode: 'VIP' }] },
      conditions: [{ type: ANNOUNCED, status: 'True', reason: 'NodeAnswers', message: 'n', lastTransitionTime }],
    },
  });
  const problemsOf = async (service: object): Promise<string[]> => {
    const list = async () => [{ key: 'n', object: node }] as never;
    const reasons: string[] = [];
    for (const { reason, sinceMs, unless } of findUnservedService(service as Node))
      if (!(await unless?.(async () => undefined, list, 0))) reasons.push(`${reason} ${formatTime(sinceMs)}`);
    return reasons;
  };
  t.deepEqual(await problemsOf(announced('contested', '192.0.2.240')), [
    `LoadBalancerAddressInUse ${lastTransitionTime}`,
  ]);
  t.deepEqual(await problemsOf(announced('other', '192.0.2.24')), []);
});

test("a stack's address that the node has lost is a problem, and hides nothing else in the condition", (t) => {
  const sinceMs = Date.UTC(2027, 0, 5);
  const nodeWith = (addresses: string[]) => {
    const condition = toNetworkCondition(['22/TCP'], [], addresses.length > 0 ? { addresses, sinceMs } : undefined);
    return {
      metadata: { name: 'n', creationTimestamp: '2027-01-01T00:00:00Z' },
      status: { conditions: [{ type: 'NetworkUnavailable', ...condition }] },
    } as Node;
  };
  t.deepEqual(findLostAddresses(nodeWith([])), []);
  t.regex(findLostAddresses(nodeWith(['192.0.2.9']))[0]!.cause, /on 192\.0\.2\.9, which/);
  t.is(findLostAddresses(nodeWith(['192.0.2.9']))[0]!.sinceMs, sinceMs);
  t.deepEqual(takenPortsOf(nodeWith(['192.0.2.9'])), ['22/TCP']);
});
