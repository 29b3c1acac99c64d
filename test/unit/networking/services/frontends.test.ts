import test from 'ava';
import {
  type EndpointItem,
  type EndpointSliceItem,
  type ServiceItem,
  endpointSliceFeed,
  serviceFeed,
} from '../../../../schemas/messages/service-feeds.js';
import { frontendsOf } from '../../../../networking/services/frontends.js';

const place = { node: 'a', zone: 'z1', addresses: ['192.0.2.1'] };
const port = { name: '', protocol: 'TCP', port: 80 } as const;
const plain: ServiceItem = { type: 'ClusterIP', clusterIPs: ['10.96.0.5'], ports: [port] };
const onNode: ServiceItem = { ...plain, clusterIPs: [], ports: [{ ...port, nodePort: 30_080 }] };

type State = Partial<EndpointItem>;
const leaving: State = { ready: false, serving: true, terminating: true };
const unready: State = { ready: false };

/** An EndpointSlice with the endpoints 10.1.0.1, 10.1.0.2 … in the given states. The default node is `b`. */
const ends = (...states: State[]): EndpointSliceItem => ({
  service: 'shop/web',
  family: 'IPv4',
  ports: [{ name: '', protocol: 'TCP', port: 8_080 }],
  ends: states.map((state, i) => ({ addresses: [`10.1.0.${i + 1}`], ready: true, node: 'b', ...state })),
});

interface Case {
  readonly title: string;
  readonly service: ServiceItem;
  readonly states: readonly State[];
  /** The last octets of the endpoints that the single frontend routes to, or its action if there are none. */
  readonly externalTarget: readonly number[] | 'refuse' | 'drop';
  readonly fromInside?: readonly number[];
}

const localInside: ServiceItem = { ...plain, internalPolicy: 'Local' };
const localOutside: ServiceItem = { ...onNode, externalPolicy: 'Local' };
const here: State = { node: 'a' };

test('the API Service routes to the local API endpoint, unless that is only a fallback', (t) => {
  const api = { host: '10.96.0.5', port: 80, endpoint: { address: '10.200.0.1', port: 6_443 } };
  const [front] = frontendsOf(plain, [ends({})], { ...place, api });
  t.deepEqual(front?.ends, [api.endpoint]);
  const spare = { ...api, isSpare: true };
  t.deepEqual(frontendsOf(plain, [], { ...place, api: spare })[0]?.ends, [api.endpoint]);
  t.notDeepEqual(
    frontendsOf(plain, [ends({})], { ...place, api: spare })[0]?.ends,
    [api.endpoint],
    'a Service endpoint is preferred to the fallback',
  );
  const [other] = frontendsOf({ ...plain, clusterIPs: ['10.96.0.6'] }, [ends({})], { ...place, api });
  t.deepEqual(other?.ends, [{ address: '10.1.0.1', port: 8_080 }]);
});

test('the API Service routes to the fallback if its only endpoint is its own cluster IP', (t) => {
  const api = { host: '10.96.0.5', port: 80, endpoint: { address: '10.200.0.1', port: 6_443 }, isSpare: true };
  const [front] = frontendsOf(plain, [ends({ addresses: [api.host] })], { ...place, api });
  t.deepEqual(front?.ends, [api.endpoint]);
});

test("a node port routes to the host-network endpoint at the node's own address, like to any other", (t) => {
  const slices = [ends({ ...here, addresses: place.addresses }, {})];
  const targets = (service: ServiceItem) => frontendsOf(service, slices, place)[0]!.ends.map(({ address }) => address);
  t.deepEqual(targets(onNode).sort(), ['10.1.0.2', '192.0.2.1']);
  t.deepEqual(targets(localOutside), ['192.0.2.1']);
});

test('a Service that names another proxy keeps its address for DNS, but has no frontend', (t) => {
  const metadata = { name: 'web', labels: { 'service.kubernetes.io/service-proxy-name': 'other' } };
  const item = serviceFeed.project({ metadata, spec: plain } as never)!;
  t.deepEqual(item.clusterIPs, plain.clusterIPs);
  t.deepEqual(frontendsOf(item, [ends({})], place), []);
});

test('an EndpointSlice with the headless label gets no traffic', (t) => {
  const labels = { 'kubernetes.io/service-name': 'web', 'service.kubernetes.io/headless': '' };
  const slice = { metadata: { labels }, addressType: 'IPv4', ports: [port], endpoints: [{ addresses: ['10.1.0.9'] }] };
  const slices = [endpointSliceFeed.project(slice as never)!, ends({})];
  t.deepEqual(frontendsOf(plain, slices, place)[0]?.ends, [{ address: '10.1.0.1', port: 8_080 }]);
});

const cases: readonly Case[] = [
  { title: 'all ready endpoints get traffic, on any node', service: plain, states: [here, {}], externalTarget: [1, 2] },
  { title: 'an unready endpoint gets no traffic', service: plain, states: [unready, {}], externalTarget: [2] },
  {
    title: 'a terminating endpoint gets no traffic while another is ready',
    service: plain,
    states: [leaving, {}],
    externalTarget: [2],
  },
  {
    title: 'terminating endpoints get traffic if none is ready',
    service: plain,
    states: [leaving, unready],
    externalTarget: [1],
  },
  {
    title: 'a terminating endpoint that is no longer serving gets no traffic',
    service: plain,
    states: [{ ...leaving, serving: false }],
    externalTarget: 'refuse',
  },
  { title: 'a Service without endpoints refuses connections', service: plain, states: [], externalTarget: 'refuse' },
  {
    title: 'internalTrafficPolicy Local routes only to endpoints on this node',
    service: localInside,
    states: [here, {}],
    externalTarget: [1],
  },
  {
    title: 'internalTrafficPolicy Local drops traffic if all endpoints are on other nodes',
    service: localInside,
    states: [{}],
    externalTarget: 'drop',
  },
  {
    title: 'internalTrafficPolicy Local refuses connections if no endpoint is serving',
    service: localInside,
    states: [unready],
    externalTarget: 'refuse',
  },
  {
    title: 'internalTrafficPolicy Local uses a terminating endpoint if it is the last on this node',
    service: localInside,
    states: [{ ...here, ...leaving }, {}],
    externalTarget: [1],
  },
  { title: 'a node port routes to all endpoints', service: onNode, states: [here, {}], externalTarget: [1, 2] },
  {
    title: 'externalTrafficPolicy Local still routes in-cluster clients to all endpoints',
    service: localOutside,
    states: [here, {}],
    externalTarget: [1],
    fromInside: [1, 2],
  },
  {
    title: 'externalTrafficPolicy Local drops external traffic if this node has no endpoint',
    service: localOutside,
    states: [{}],
    externalTarget: 'drop',
    fromInside: [1],
  },
  {
    title: 'endpoints hinted for this zone are preferred',
    service: plain,
    states: [{ forZones: ['z1'] }, { forZones: ['z2'] }],
    externalTarget: [1],
  },
  {
    title: 'node hints take precedence over zone hints',
    service: plain,
    states: [
      { forZones: ['z1'], forNodes: ['b'] },
      { forZones: ['z1'], forNodes: ['a'] },
    ],
    externalTarget: [2],
  },
  {
    title: 'hints are ignored if one endpoint has none',
    service: plain,
    states: [{ forZones: ['z1'] }, {}],
    externalTarget: [1, 2],
  },
  {
    title: 'hints are ignored if none is for this zone',
    service: plain,
    states: [{ forZones: ['z2'] }, { forZones: ['z3'] }],
    externalTarget: [1, 2],
  },
  {
    title: 'the hint of an unready endpoint is ignored',
    service: plain,
    states: [{ ...unready, forZones: ['z1'] }, { forZones: ['z2'] }],
    externalTarget: [2],
  },
];

const numbersOf = (list: readonly { readonly address: string }[] = []) =>
  list.map(({ address }) => Number(address.split('.').at(-1)));

for (const { title, service, states, externalTarget, fromInside } of cases)
  test(title, (t) => {
    const [front, ...others] = frontendsOf(service, [ends(...states)], place);
    t.is(others.length, 0);
    const found = front!.ends.length > 0 ? numbersOf(front!.ends) : front!.whenEmpty;
    t.deepEqual(found, externalTarget);
    t.deepEqual(front!.endsFromInside && numbersOf(front!.endsFromInside), fromInside);
  });

test('each Service port routes to the endpoint port of the same name, if that has a number', (t) => {
  const [http, admin] = [
    { ...port, name: 'http' },
    { ...port, name: 'admin', port: 81 },
  ];
  const slice = {
    ...ends({}),
    ports: [
      { ...http, port: 8_080 },
      { name: 'admin', protocol: 'TCP' as const },
    ],
  };
  const fronts = frontendsOf({ ...plain, ports: [http, admin] }, [slice], place);
  t.deepEqual(
    fronts.map(({ port: number, ends: list }) => [number, list]),
    [
      [80, [{ address: '10.1.0.1', port: 8_080 }]],
      [81, []],
    ],
  );
});

test('a dual-stack Service routes each family to its endpoints, and duplicate endpoints count once', (t) => {
  const six: EndpointSliceItem = { ...ends({ addresses: ['fd00::1'] }), family: 'IPv6' };
  const fronts = frontendsOf({ ...plain, clusterIPs: ['10.96.0.5', 'fd96::5'] }, [ends({}), ends({}), six], place);
  t.deepEqual(
    fronts.map(({ ends: list }) => list.map(({ address }) => address)),
    [['10.1.0.1'], ['fd00::1']],
  );
});

test('the session affinity timeout applies to both the cluster IP and the node port', (t) => {
  const service = { ...onNode, clusterIPs: ['10.96.0.5'], affinitySeconds: 60 };
  t.deepEqual(
    frontendsOf(service, [], place).map(({ affinitySeconds }) => affinitySeconds),
    [60, 60],
  );
});

test('a loopback endpoint gets no traffic, since that address would be the client itself', (t) => {
  t.deepEqual(frontendsOf(plain, [ends({ addresses: ['127.0.0.1'] })], place)[0]?.ends, []);
});

const balanced: ServiceItem = { ...plain, clusterIPs: [], type: 'LoadBalancer', nodeIPs: ['192.0.2.1', '192.0.2.2'] };

test('cluster DNS routes to the built-in server of the node unless a DNS pod is ready', (t) => {
  const own = { ...ends({}), ends: [{ addresses: ['10.96.0.5'], ready: true }] };
  const ledTo = (...states: readonly State[]) => {
    const [front] = frontendsOf(plain, [own, ends(...states)], place);
    return front?.ends.map(({ address }) => address);
  };
  t.deepEqual(ledTo(), ['10.96.0.5']);
  t.deepEqual(ledTo(unready), ['10.96.0.5']);
  t.deepEqual(ledTo(unready, {}), ['10.1.0.2']);
});

test('a node without built-in DNS routes to DNS pods, and refuses queries while none is ready', (t) => {
  const own = { ...ends({}), ends: [{ addresses: ['10.96.0.5'], ready: true }] };
  const ledTo = (...states: readonly State[]) => {
    const [front] = frontendsOf(plain, [own, ends(...states)], { ...place, isDnsExternal: true });
    return [front?.ends.map(({ address }) => address), front?.whenEmpty];
  };
  t.deepEqual(ledTo(unready), [[], 'refuse']);
  t.deepEqual(ledTo(unready, {}), [['10.1.0.2'], 'refuse']);
});

test('a load balancer is served on its IPs and the address of this node, not those of other nodes', (t) => {
  const fronts = frontendsOf({ ...balanced, balancerIPs: ['198.51.100.7'] }, [ends({})], place);
  t.deepEqual(
    fronts.map(({ kind, address, port: number }) => [kind, address, number]),
    [
      ['loadBalancer', '198.51.100.7', 80],
      ['loadBalancer', '192.0.2.1', 80],
    ],
  );
});

test('a Service does not take over a port on which a host process listens', (t) => {
  const service = { ...balanced, externalIPs: ['192.0.2.1', '198.51.100.7'] };
  const fronts = frontendsOf(service, [], { ...place, listening: new Set(['80/TCP']) });
  t.deepEqual(
    fronts.map(({ kind, address }) => [kind, address]),
    [['externalIP', '198.51.100.7']],
  );
});

test('source ranges apply only to load balancer addresses of the same IP family', (t) => {
  const sourcesOf = (...sourceRanges: string[]) =>
    frontendsOf({ ...balanced, clusterIPs: ['10.96.0.5'], sourceRanges }, [], place).map(({ sources }) => sources);
  t.deepEqual(sourcesOf('10.0.0.0/8', 'fd00::/8', ' 192.168.0.0/16'), [undefined, ['10.0.0.0/8', '192.168.0.0/16']]);
  t.deepEqual(sourcesOf('fd00::/8'), [undefined, undefined]);
  t.deepEqual(sourcesOf('10.0.0.0/8', '0.0.0.0/0'), [undefined, undefined]);
});

test('a pod that reuses the IP of a terminating pod gets traffic, in any order of EndpointSlices', (t) => {
  const [old, next] = [ends({ ...leaving, serving: false }), ends({})];
  for (const slices of [
    [old, next],
    [next, old],
  ])
    t.deepEqual(frontendsOf(plain, slices, place)[0]?.ends, [{ address: '10.1.0.1', port: 8_080 }]);
});

test("a node's external address is served at its own address, and at itself only if it is on an interface", (t) => {
  const externalAddress = '203.0.113.7';
  const servedAt = (nodeIPs: string[], addresses: string[]) =>
    frontendsOf({ ...balanced, nodeIPs }, [], { ...place, addresses, externalAddress }).map(({ address }) => address);
  t.deepEqual(servedAt([externalAddress], ['192.0.2.1']), ['192.0.2.1']);
  t.deepEqual(servedAt([externalAddress], ['192.0.2.1', externalAddress]), ['192.0.2.1', externalAddress]);
  t.deepEqual(servedAt(['203.0.113.8'], ['192.0.2.1']), []);
});
