import test from 'ava';
import { SubscribedFeed } from '../../../../node-agent/feeds/subscribed-feed.js';
import { followGatewayPorts } from '../../../../node-agent/network/firewall/gateway-ports.js';
import { type EndpointSliceItem, endpointSliceFeed } from '../../../../schemas/messages/service-feeds.js';

const NODE = '192.0.2.1';

const slice = (port: number, more: Partial<EndpointSliceItem>, address = NODE): EndpointSliceItem => ({
  service: 'shop/web-clusterset',
  family: 'IPv4',
  ports: [{ name: '', protocol: 'TCP', port }],
  ends: [{ addresses: [address], ready: true }],
  ...more,
});

test("a node opens only the gateway's own ports, each once, and closes them with their slices", (t) => {
  const feed = new SubscribedFeed(endpointSliceFeed);
  const reported: unknown[] = [];
  followGatewayPorts(feed, [NODE], (ports) => reported.push(ports?.map(({ port }) => port)));
  const items = Object.entries({
    gateway: slice(61_000, { service: 'troupe-federation-agent/gateway' }),
    eu: slice(62_000, { cluster: 'eu' }),
    us: slice(62_000, { cluster: 'us' }),
    ssh: slice(22, { cluster: 'eu' }),
    ordinary: slice(63_000, {}),
    elsewhere: slice(64_000, { cluster: 'eu' }, '192.0.2.2'),
  });
  feed.receive({ kind: 'snapshot', feed: 'ends', replaces: [''], position: '1', page: 0, pages: 1, items });
  feed.receive({ kind: 'difference', after: '1', position: '2', changed: [], gone: ['ordinary'] });
  feed.receive({ kind: 'difference', after: '2', position: '3', changed: [], gone: ['gateway', 'eu', 'us'] });
  t.deepEqual(reported, [[61_000, 62_000], undefined]);
});
