import test from 'ava';
import type { EndpointItem, EndpointSliceItem, ServiceItem } from '../../../../schemas/messages/service-feeds.js';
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

test('the API is reached where this node has it, whatever its endpoints are', (t) => {
  const api = { host: '10.96.0.5', port: 80, endpoint: { address: '10.200.0.1', port: 6_443 } };
  const [front] = frontendsOf(plain, [ends({})], { ...place, api });
  t.deepEqual(front?.ends, [api.endpoint]);
  const spare = { ...api, isSpare: true };
  t.deepEqual(frontendsOf(plain, [], { ...place, api: spare })[0]?.ends, [api.endpoint]);
  t.notDeepEqual(
    frontendsOf(plain, [ends({})], { ...place, api: spare })[0]?.ends,
    [api.endpoint],
    'an endpoint is nearer',
  );
  const [other] = frontendsOf({ ...plain, clusterIPs: ['10.96.0.6'] }, [ends({})], { ...place, api });
  t.deepEqual(other?.ends, [{ address: '10.1.0.1', port: 8_080 }]);
});

const cases: readonly Case[] = [
  { title: 'all ready ends serve, on whatever node', service: plain, states: [here, {}], externalTarget: [1, 2] },
  { title: 'an end that is not ready gets nothing', service: plain, states: [unready, {}], externalTarget: [2] },
  {
    title: 'one that leaves gets nothing while others serve',
    service: plain,
    states: [leaving, {}],
    externalTarget: [2],
  },
  {
    title: 'the last that leave are better than nobody',
    service: plain,
    states: [leaving, unready],
    externalTarget: [1],
  },
  {
    title: 'one that leaves and answers no more is nobody',
    service: plain,
    states: [{ ...leaving, serving: false }],
    externalTarget: 'refuse',
  },
  { title: 'where nobody serves a client is refused', service: plain, states: [], externalTarget: 'refuse' },
  {
    title: 'a local Service leads to ends of this node alone',
    service: localInside,
    states: [here, {}],
    externalTarget: [1],
  },
  {
    title: 'a local Service that is served elsewhere drops',
    service: localInside,
    states: [{}],
    externalTarget: 'drop',
  },
  {
    title: 'a local Service that nobody serves refuses',
    service: localInside,
    states: [unready],
    externalTarget: 'refuse',
  },
  {
    title: 'a local end that leaves is taken if it is the last here',
    service: localInside,
    states: [{ ...here, ...leaving }, {}],
    externalTarget: [1],
  },
  { title: 'a node port leads to all ends', service: onNode, states: [here, {}], externalTarget: [1, 2] },
  {
    title: 'a local node port is for all ends to who asks from inside',
    service: localOutside,
    states: [here, {}],
    externalTarget: [1],
    fromInside: [1, 2],
  },
  {
    title: 'a local node port without ends here drops what is from outside',
    service: localOutside,
    states: [{}],
    externalTarget: 'drop',
    fromInside: [1],
  },
  {
    title: 'ends for this zone are preferred',
    service: plain,
    states: [{ forZones: ['z1'] }, { forZones: ['z2'] }],
    externalTarget: [1],
  },
  {
    title: 'ends for this node are preferred to those for its zone',
    service: plain,
    states: [
      { forZones: ['z1'], forNodes: ['b'] },
      { forZones: ['z1'], forNodes: ['a'] },
    ],
    externalTarget: [2],
  },
  {
    title: 'hints are worth nothing where one end has none',
    service: plain,
    states: [{ forZones: ['z1'] }, {}],
    externalTarget: [1, 2],
  },
  {
    title: 'hints for other zones alone are worth nothing',
    service: plain,
    states: [{ forZones: ['z2'] }, { forZones: ['z3'] }],
    externalTarget: [1, 2],
  },
  {
    title: 'a hint of an end that is not ready does not count',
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

test('each port leads to the ends of its own name, and what has no number leads nowhere', (t) => {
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

test('a Service of both families leads to the ends of each, and one end counts once though two slices have it', (t) => {
  const six: EndpointSliceItem = { ...ends({ addresses: ['fd00::1'] }), family: 'IPv6' };
  const fronts = frontendsOf({ ...plain, clusterIPs: ['10.96.0.5', 'fd96::5'] }, [ends({}), ends({}), six], place);
  t.deepEqual(
    fronts.map(({ ends: list }) => list.map(({ address }) => address)),
    [['10.1.0.1'], ['fd00::1']],
  );
});

test('a client stays for the seconds that the Service says, on its node port too', (t) => {
  const service = { ...onNode, clusterIPs: ['10.96.0.5'], affinitySeconds: 60 };
  t.deepEqual(
    frontendsOf(service, [], place).map(({ affinitySeconds }) => affinitySeconds),
    [60, 60],
  );
});

test("an end on a loopback is not led to, since it would be the client's own", (t) => {
  t.deepEqual(frontendsOf(plain, [ends({ addresses: ['127.0.0.1'] })], place)[0]?.ends, []);
});

const balanced: ServiceItem = { ...plain, clusterIPs: [], type: 'LoadBalancer', nodeIPs: ['192.0.2.1', '192.0.2.2'] };

test("the cluster's DNS is the node's own until pods take its place, and again when they are gone", (t) => {
  const own = { ...ends({}), ends: [{ addresses: ['10.96.0.5'], ready: true }] };
  const ledTo = (...states: readonly State[]) => {
    const [front] = frontendsOf(plain, [own, ends(...states)], place);
    return front?.ends.map(({ address }) => address);
  };
  t.deepEqual(ledTo(), ['10.96.0.5']);
  t.deepEqual(ledTo(unready), ['10.96.0.5']);
  t.deepEqual(ledTo(unready, {}), ['10.1.0.2']);
});

test('a node without a DNS of its own leads to the pods that serve it, and refuses while there are none', (t) => {
  const own = { ...ends({}), ends: [{ addresses: ['10.96.0.5'], ready: true }] };
  const ledTo = (...states: readonly State[]) => {
    const [front] = frontendsOf(plain, [own, ends(...states)], { ...place, isDnsExternal: true });
    return [front?.ends.map(({ address }) => address), front?.whenEmpty];
  };
  t.deepEqual(ledTo(unready), [[], 'refuse']);
  t.deepEqual(ledTo(unready, {}), [['10.1.0.2'], 'refuse']);
});

test("a load balancer is served at this node's own address, and others' are left to them", (t) => {
  const fronts = frontendsOf({ ...balanced, balancerIPs: ['198.51.100.7'] }, [ends({})], place);
  t.deepEqual(
    fronts.map(({ kind, address, port: number }) => [kind, address, number]),
    [
      ['loadBalancer', '198.51.100.7', 80],
      ['loadBalancer', '192.0.2.1', 80],
    ],
  );
});

test('a program of the machine keeps its port, whoever wants it', (t) => {
  const service = { ...balanced, externalIPs: ['192.0.2.1', '198.51.100.7'] };
  const fronts = frontendsOf(service, [], { ...place, listening: new Set(['80/TCP']) });
  t.deepEqual(
    fronts.map(({ kind, address }) => [kind, address]),
    [['externalIP', '198.51.100.7']],
  );
});

test('source ranges are for the load balancer alone, each for addresses of its family', (t) => {
  const sourcesOf = (...sourceRanges: string[]) =>
    frontendsOf({ ...balanced, clusterIPs: ['10.96.0.5'], sourceRanges }, [], place).map(({ sources }) => sources);
  t.deepEqual(sourcesOf('10.0.0.0/8', 'fd00::/8', ' 192.168.0.0/16'), [undefined, ['10.0.0.0/8', '192.168.0.0/16']]);
  t.deepEqual(sourcesOf('fd00::/8'), [undefined, undefined]);
  t.deepEqual(sourcesOf('10.0.0.0/8', '0.0.0.0/0'), [undefined, undefined]);
});

test('a pod that got the address of one that ends is led to, in whatever order they are listed', (t) => {
  const [old, next] = [ends({ ...leaving, serving: false }), ends({})];
  for (const slices of [
    [old, next],
    [next, old],
  ])
    t.deepEqual(frontendsOf(plain, slices, place)[0]?.ends, [{ address: '10.1.0.1', port: 8_080 }]);
});
