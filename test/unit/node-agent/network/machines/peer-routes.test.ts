import test from 'ava';
import {
  destinationsIn,
  linkEnd,
  macOf,
  routesTo,
  tunnelEnd,
  tunnelEntries,
  tunnelNumber,
  type Transport,
  transportsIn,
} from '../../../../../node-agent/network/machines/peer-routes.js';
import { networksOfMachine } from '../../../../../node-agent/network/machines/machine-networks.js';
import { parseIpRange } from '../../../../../schemas/go/ip-address.js';

const range = parseIpRange('10.208.2.0/24')!;
const peer = { range, machine: '10.99.0.2', next: '10.99.0.2' };
const own = { device: 'vxlanabc', wireguard: 'wg-abc', metric: 7 };
const ways = (transport: Transport, ...setUp: readonly Transport[]) => ({
  transport,
  setUp: new Set(setUp),
  isLost: false,
});

test('an on-link peer gets direct routes for its pod CIDR and its probe address', (t) => {
  t.deepEqual(
    [...routesTo(peer, ways('link', 'link'), own)],
    [
      ['10.208.2.255', 'via 10.99.0.2 proto 84 metric 7'],
      ['10.208.2.0/24', 'via 10.99.0.2 proto 84 metric 7'],
    ],
  );
});

test('with a tunnel, the direct route to the probe address is kept to detect when the link recovers', (t) => {
  t.deepEqual(
    [...routesTo(peer, ways('tunnel', 'link', 'tunnel'), own)],
    [
      ['10.208.2.0', 'dev vxlanabc proto 84 metric 7'],
      ['10.208.2.255', 'via 10.99.0.2 proto 84 metric 7'],
      ['10.208.2.0/24', 'via 10.208.2.0 dev vxlanabc onlink proto 84 metric 7'],
    ],
  );
  t.deepEqual([...routesTo(peer, ways('tunnel', 'tunnel'), own).keys()], ['10.208.2.0', '10.208.2.0/24']);
  const { ip, bridge } = tunnelEntries(peer, own);
  t.is(ip, 'neigh replace 10.208.2.0 lladdr 02:54:0a:d0:02:00 dev vxlanabc nud permanent');
  t.is(bridge, 'fdb replace 02:54:0a:d0:02:00 dev vxlanabc dst 10.99.0.2 vni 708610');
});

test('IPv6 has its own routes and shares the tunnel with IPv4', (t) => {
  const six = { range: parseIpRange('fd01:2:3::ad0:200/120')!, machine: '10.99.0.2', next: 'fd99::2' };
  t.deepEqual(
    [...routesTo(six, ways('link', 'link', 'tunnel'), own)],
    [
      ['fd01:2:3::ad0:200', 'dev vxlanabc proto 84 metric 7'],
      ['fd01:2:3::ad0:2ff', 'via fd99::2 proto 84 metric 7'],
      ['fd01:2:3::ad0:200/120', 'via fd99::2 proto 84 metric 7'],
    ],
  );
  t.is(tunnelEntries(six, own).bridge, tunnelEntries(peer, own).bridge);
});

test('different pod CIDRs get different probe addresses, MAC addresses and VNIs', (t) => {
  const ranges = ['10.208.2.0/26', '10.208.2.64/26', '10.208.3.0/26'].map((text) => parseIpRange(text)!);
  for (const of of [linkEnd, tunnelEnd, macOf, tunnelNumber]) t.is(new Set(ranges.map((range) => of(range))).size, 3);
});

test('WireGuard traffic uses the WireGuard interface, also for a node reached through a relay', (t) => {
  const hub = { range: parseIpRange('10.208.1.0/24')!, machine: '10.99.0.1', next: '10.99.0.1' };
  const routeOf = (...by: Parameters<typeof routesTo>) => routesTo(...by).get('10.208.2.0/24');
  t.is(routeOf(peer, ways('wireguard'), own), 'dev wg-abc proto 84 metric 7');
  t.is(routeOf(peer, ways('link'), own, { peer: hub, transport: 'wireguard' }), 'dev wg-abc proto 84 metric 7');
  t.is(routeOf(peer, ways('link'), own, { peer: hub, transport: 'link' }), 'via 10.99.0.1 proto 84 metric 7');
});

test('only routes with the metric of this cluster are recognised', (t) => {
  const listed =
    '10.208.2.0/24 via 10.99.0.2 dev eth0 metric 7 \n10.208.2.0 dev vxlanabc scope link metric 7 \n10.9.0.0/24 dev eth0 metric 77 \n';
  t.deepEqual(destinationsIn(listed, 7), ['10.208.2.0/24', '10.208.2.0']);
  t.deepEqual(destinationsIn('', 7), []);
  t.deepEqual(
    [...transportsIn(`${listed}10.208.4.0/24 dev wg-abc scope link metric 7 \n`, own)],
    [
      ['10.208.2.0/24', 'link'],
      ['10.208.2.0', 'tunnel'],
      ['10.208.4.0/24', 'wireguard'],
    ],
  );
});

test('a node lists its networks, widest first, without duplicates or routes to single pods', (t) => {
  const routes = ['172.17.0.0/16 docker0', '10.208.0.5/32 veth1', '10.0.0.0/8 tun0', '10.0.0.0/8 tun1'].map((line) => {
    const [text = '', device = ''] = line.split(' ');
    return { device, range: parseIpRange(text)! };
  });
  t.is(networksOfMachine(routes), '10.0.0.0/8,172.17.0.0/16');
});
