import test from 'ava';
import { serviceGroups } from '../../../../../actors/controllers/networking/endpoints/service-slices.js';
import { podsView } from '../../../../../actors/controllers/pod-view.js';
import { aPod, aService, type Reachable } from './reachable-pods.js';

const zones: Record<string, string> = { n1: 'a', n2: 'b', bare: '' };

function groups(spec: object, ...pods: (Reachable & { ip?: string })[]): any[] {
  const items = pods
    .map(({ ip = '10.0.0.1', ...more }, i) => aPod(`p${i}`, ip, more))
    .map((pod) => podsView.project(pod, `default/${pod.metadata.name}`)!)
    .filter(({ address }) => address);
  return [...serviceGroups(aService('web', spec), items, (node) => zones[node])];
}

const first = (spec: object, pod: Reachable) => groups(spec, pod)[0].endpoints[0];
const named = (name: string, containerPort: number, protocol?: string) => ({ name, containerPort, protocol });
const withPorts = (...ports: object[]) => ({ containers: [{ name: 'c', ports }] });

test('an endpoint has the address, node, zone and conditions of its pod', (t) => {
  t.deepEqual(groups({}, {}), [
    {
      addressType: 'IPv4',
      ports: [{ name: 'http', protocol: 'TCP', port: 8080 }],
      endpoints: [
        {
          addresses: ['10.0.0.1'],
          conditions: { ready: true, serving: true, terminating: false },
          targetRef: { kind: 'Pod', namespace: 'default', name: 'p0', uid: 'uid-p0' },
          nodeName: 'n1',
          zone: 'a',
        },
      ],
    },
  ]);
});

const everything = { publishNotReadyAddresses: true };
for (const [title, spec, pod, ready, serving, terminating] of [
  ['is ready', {}, {}, true, true, false],
  ['is not ready', {}, { ready: false }, false, false, false],
  ['is terminating but still serving', {}, { terminating: true }, false, true, true],
  ['ends', {}, { terminating: true, ready: false }, false, false, true],
  ['is not ready, with publishNotReadyAddresses', everything, { ready: false }, true, false, false],
  ['is terminating, with publishNotReadyAddresses', everything, { terminating: true }, true, true, true],
] as const) {
  test(`conditions of a pod that ${title}`, (t) => {
    t.deepEqual(first(spec, pod).conditions, { ready, serving, terminating });
  });
}

for (const [title, spec, pod, count] of [
  ['without an address', {}, { ip: '' }, 0],
  ['that has succeeded', {}, { phase: 'Succeeded' }, 0],
  ['that has failed', {}, { phase: 'Failed' }, 0],
  ['on a deleted node', {}, { node: 'lost' }, 0],
  ['on a deleted node, with publishNotReadyAddresses,', everything, { node: 'lost' }, 1],
  ['with an address of another IP family', {}, { ip: 'fd00::1' }, 0],
] as const) {
  test(`a pod ${title} yields ${count} endpoints`, (t) => {
    const [group, ...others] = groups(spec, pod);
    t.is(group.endpoints.length, count);
    if (count === 0) t.deepEqual(group, { addressType: 'IPv4', ports: [], endpoints: [] });
    t.deepEqual(others, []);
  });
}

test('each IP family of a Service gets its own group, with addresses in canonical form', (t) => {
  const both = { ipFamilies: ['IPv6', 'IPv4'] };
  const found = groups(both, { ips: ['10.0.0.1', 'FD00:0::0001'] });
  t.deepEqual(
    found.map(({ addressType, endpoints }) => [addressType, endpoints[0].addresses]),
    [
      ['IPv6', ['fd00::1']],
      ['IPv4', ['10.0.0.1']],
    ],
  );
  const old = { ipFamilies: undefined };
  t.deepEqual(
    groups({ ...old, clusterIP: 'fd00::9' }, {}).map(({ addressType }) => addressType),
    ['IPv6'],
  );
  t.deepEqual(
    groups({ ...old, clusterIP: 'None' }, {}).map(({ addressType }) => addressType),
    ['IPv4', 'IPv6'],
  );
});

test('pods are grouped by the number of their named port, and an unresolved port is omitted', (t) => {
  const ports = [
    { name: 'a', port: 80, targetPort: 'http', protocol: 'TCP', appProtocol: 'h2c' },
    { name: 'b', port: 81, targetPort: 'http', protocol: 'UDP' },
  ];
  const sidecar = { name: 's', restartPolicy: 'Always', ports: [named('http', 83)] };
  const init = { name: 'i', ports: [named('http', 99)] };
  const found = groups(
    { ports },
    { spec: withPorts(named('http', 80)) },
    { spec: withPorts(named('http', 80), named('other', 1)) },
    { spec: withPorts(named('http', 81, 'UDP')) },
    { spec: { ...withPorts(), initContainers: [init, sidecar] } },
    { spec: withPorts() },
  );
  t.deepEqual(
    found.map((group) => [group.endpoints.length, group.ports.map(({ name, port }: any) => `${name}:${port}`)]),
    [
      [2, ['a:80']],
      [1, ['b:81']],
      [1, ['a:83']],
      [1, []],
    ],
  );
  t.is(found[0].ports[0].appProtocol, 'h2c');
});

test('an endpoint has a hostname only if the subdomain of its pod matches the Service', (t) => {
  t.is(first({}, { spec: { hostname: 'db-0', subdomain: 'web' } }).hostname, 'db-0');
  t.is(first({}, { spec: { hostname: 'db-0', subdomain: 'other' } }).hostname, undefined);
  t.is(first({}, { spec: { subdomain: 'web' } }).hostname, undefined);
});

const zoneA = { forZones: [{ name: 'a' }] };
const nodeHint = (name: string) => ({ forNodes: [{ name }] });
for (const [trafficDistribution, pod, hints] of [
  [undefined, {}, undefined],
  ['PreferClose', {}, zoneA],
  ['PreferSameZone', {}, zoneA],
  ['PreferSameZone', { node: 'bare' }, undefined],
  ['PreferSameNode', {}, { ...zoneA, ...nodeHint('n1') }],
  ['PreferSameNode', { node: 'bare' }, nodeHint('bare')],
  ['PreferSameNode', { ready: false }, undefined],
] as const) {
  test(`${trafficDistribution} hints ${JSON.stringify(hints)} for ${JSON.stringify(pod)}`, (t) => {
    t.deepEqual(first({ trafficDistribution }, pod).hints, hints);
  });
}
