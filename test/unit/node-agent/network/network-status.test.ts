import test from 'ava';
import { getRouteStatus } from '../../../../node-agent/network/network-status.js';
import { parseIpRange } from '../../../../schemas/go/ip-address.js';

const route = (range: string, device: string) => ({ range: parseIpRange(range)!, device });

test('the network status lists routes to Services and remote pod CIDRs, and counts local pods', (t) => {
  const routes = [
    route('10.96.0.0/12', 'lo'),
    route('10.214.140.2/32', 'veth1'),
    route('10.214.140.3/32', 'veth2'),
    route('10.214.141.0/24', 'eth0'),
    route('10.214.141.255/32', 'eth0'),
    route('192.0.2.0/24', 'eth0'),
  ];
  const ranges = { pods: '10.214.140.0/24', services: '10.96.0.0/12', remotePodRanges: new Set(['10.214.141.0/24']) };
  t.deepEqual(getRouteStatus(routes, ranges), {
    routes: [
      { to: '10.96.0.0/12', device: 'lo' },
      { to: '10.214.141.0/24', device: 'eth0' },
    ],
    joinedPods: 2,
  });
});
