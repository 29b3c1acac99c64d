import test from 'ava';
import { balanceZones, cpuShares } from '../../../../../actors/controllers/networking/endpoints/zone-balance.js';
import { nodesView } from '../../../../../actors/controllers/node-view.js';
import { aService } from './reachable-pods.js';

const AUTO = { 'service.kubernetes.io/topology-mode': 'Auto' };
const service = (annotations: object = AUTO, spec: object = {}) => aService('web', spec, { annotations });

/** Parses nodes such as `a:4 b:4!`: two nodes with 4 CPUs each, in zones a and b. The second is not ready. */
function sharesOf(nodes: string) {
  const items = nodes.split(' ').map((text, i) => {
    const [, zone, cpu, not] = /^(\w*):(\d+)(!?)$/.exec(text)!;
    const labels = zone ? { 'topology.kubernetes.io/zone': zone } : {};
    const status = { allocatable: { cpu }, conditions: [{ type: 'Ready', status: not ? 'False' : 'True' }] };
    const metadata: any = { name: `n${i}`, creationTimestamp: '2026-01-01T00:00:00Z', labels };
    return nodesView.project({ apiVersion: 'v1', kind: 'Node', metadata, status }, `n${i}`)!;
  });
  return cpuShares(items);
}

/**
 * Zones `aab` means two endpoints in zone a and one in zone b. `-` is not ready, and `?` has no zone. `hints` has the
 * hinted zone of each endpoint.
 */
const endpointsOf = (zones: string, hints = '') =>
  zones.split('').map((zone, i): any => ({
    addresses: [`10.0.0.${i}`],
    conditions: { ready: zone !== '-' },
    ...(/\w/.test(zone) && { zone }),
    ...(hints[i] && { hints: { forZones: [{ name: hints[i] }] } }),
  }));

function served(nodes: string, zones: string, before: readonly any[] = [], asked = service()): string {
  const group = { addressType: 'IPv4', ports: [], endpoints: endpointsOf(zones) } as const;
  const { groups, event } = balanceZones(asked, [group], before, () => sharesOf(nodes));
  const hints = groups[0]!.endpoints.map(({ hints }) => hints?.forZones?.[0]?.name ?? '.').join('');
  return event ? `${hints} ${event.reason}: ${event.message}` : hints;
}

const enabled = 'TopologyAwareHintsEnabled: Topology Aware Hints has been enabled';
for (const [title, nodes, zones, hints] of [
  ['endpoints are hinted for their own zones if each zone has enough', 'a:4 b:4', 'aabb', 'aabb'],
  ['a zone with too few endpoints gets one from another zone', 'a:4 b:4', 'aaab', 'baab'],
  ['a zone without endpoints gets them from another zone', 'a:4 b:4', 'aaaa', 'bbaa'],
  ['a zone gets endpoints in proportion to its CPUs', 'a:6 b:2', 'aabb', 'aaab'],
  ['nodes that are not ready do not count', 'a:4 b:4 b:9!', 'aabb', 'aabb'],
  ['endpoints that are not ready have no hint', 'a:4 b:4', 'aabb-', 'aabb.'],
] as const) {
  test(title, (t) => {
    const [got, ...news] = served(nodes, zones).split(' ');
    t.is(news.join(' '), enabled);
    t.deepEqual(got!.split('').sort(), hints.split('').sort());
    if (hints === zones.replace('-', '.')) t.is(got, hints);
  });
}

const noInfo = 'Insufficient Node information: allocatable CPU or zone not specified on one or more nodes';
for (const [title, nodes, zones, why] of [
  ['one zone', 'a:4 a:4', 'aa', noInfo],
  ['a node without a zone', 'a:4 b:4 :4', 'aabb', noInfo],
  ['a node without CPUs', 'a:4 b:0', 'aabb', noInfo],
  ['fewer endpoints than zones', 'a:4 b:4', 'a', 'Insufficient number of endpoints (1 endpoints, 2 zones)'],
  [
    'no allocation within the overload threshold',
    'a:4 b:4',
    'aab',
    'Unable to allocate minimum required endpoints to each zone without exceeding overload threshold (3 endpoints, 2 zones)',
  ],
  ['an endpoint without a zone', 'a:4 b:4', 'aab?', 'One or more endpoints do not have a zone specified'],
] as const) {
  test(`there are no hints with ${title}, and an event gives the reason`, (t) => {
    t.is(served(nodes, zones), `${'.'.repeat(zones.length)} TopologyAwareHintsDisabled: ${why}`);
  });
}

test('hints are kept while they are balanced, so a new pod changes no other endpoint', (t) => {
  const before = endpointsOf('aaaaaaaaaaa', 'bbbbbaaaaaa');
  t.is(served('a:4 b:4', 'aaaaaaaaaaaa', before), 'bbbbbaaaaaaa');
  t.is(served('a:4 b:4', 'aabb', endpointsOf('aabb', 'aaaa')), 'aabb');
});

test('removing the annotation emits TopologyAwareHintsDisabled, unless trafficDistribution is set', (t) => {
  const before = endpointsOf('ab', 'ab');
  t.is(
    served('a:4 b:4', 'ab', before, service({})),
    '.. TopologyAwareHintsDisabled: Topology Aware Hints has been disabled',
  );
  t.is(served('a:4 b:4', 'ab', before, service({}, { trafficDistribution: 'PreferSameZone' })), '..');
});

test('control-plane nodes count toward zone capacity unless they are tainted', (t) => {
  const role = 'node-role.kubernetes.io/control-plane';
  const sharesWith = (taints: object[]) =>
    cpuShares(
      ['a', 'b'].map((zone) => {
        const labels = { 'topology.kubernetes.io/zone': zone, ...(zone === 'a' && { [role]: '' }) };
        const metadata: any = { name: zone, creationTimestamp: '2026-01-01T00:00:00Z', labels };
        const status = { allocatable: { cpu: '4' }, conditions: [{ type: 'Ready', status: 'True' }] };
        const spec = zone === 'a' ? { taints } : {};
        return nodesView.project({ apiVersion: 'v1', kind: 'Node', metadata, spec, status } as any, zone)!;
      }),
    );
  t.deepEqual(
    [...sharesWith([])!],
    [
      ['a', 0.5],
      ['b', 0.5],
    ],
  );
  t.is(sharesWith([{ key: role, effect: 'NoSchedule' }]), undefined);
});
