import test from 'ava';
import { SubscribedFeed } from '../../../../node-agent/feeds/subscribed-feed.js';
import { LocalEndpoints } from '../../../../node-agent/offline/local-endpoints.js';
import { endpointSliceFeed, serviceFeed } from '../../../../schemas/messages/service-feeds.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

/** A node that has lost the node `dead`. `send` replaces one slice of a Service. */
function afterLoss(view: object = {}, spec: object = {}) {
  const clock = new ManualClock();
  const slices = new SubscribedFeed(endpointSliceFeed);
  const service = serviceFeed.project({ metadata: {}, spec: { clusterIPs: ['10.96.0.9'], ...spec } } as never);
  const known = new Map<unknown, unknown>([
    [endpointSliceFeed, slices],
    [serviceFeed, { items: new Map([['shop/web', service]]) }],
  ]);
  const feeds = { subscribe: (feed: never) => known.get(feed) ?? new SubscribedFeed(feed) };
  const local = new LocalEndpoints({ nodeName: 'here', clock, feeds: feeds as never, pods: () => [] });
  local.setNeighbors([{ node: 'dead', machine: '192.168.1.2', isLost: true, report: undefined, ...view }]);
  const send = (key: string, ...ends: object[]) => {
    const item = { service: 'shop/web', family: 'IPv4', ports: [], ends } as never;
    const after = slices.position;
    slices.receive({ kind: 'difference', after, position: `${after}+`, changed: [[key, item]], gone: [] });
    clock.jump(100);
  };
  const inUse = () =>
    [...slices.items.values()].flatMap(({ ends }) => ends.flatMap(({ ready, addresses }) => (ready ? addresses : [])));
  return { send, inUse };
}

const end = (address: string, node?: string, ready = true) => ({ addresses: [address], node, ready });

test('a lost endpoint is in use only while no slice of its Service has another', (t) => {
  const { send, inUse } = afterLoss();
  send('one', end('10.1.0.2', 'dead'));
  t.deepEqual(inUse(), ['10.1.0.2']);
  send('two', end('10.2.0.2', 'alive'));
  t.deepEqual(inUse(), ['10.2.0.2']);
  send('two', end('10.2.0.2', 'alive', false));
  t.deepEqual(inUse(), ['10.1.0.2']);
});

test("an endpoint without a node name is lost with its machine, as are the API's", (t) => {
  const { send, inUse } = afterLoss();
  send('one', end('192.168.1.2'), end('192.168.1.3'), end('10.1.0.2'));
  t.deepEqual(inUse(), ['192.168.1.3', '10.1.0.2']);
});

test('a pod without an agent that cannot be probed is in use only while its Service has no other', (t) => {
  const { send, inUse } = afterLoss({ isLost: false, lastResorts: ['10.1.0.2'] });
  send('one', end('10.1.0.2', 'dead', false), end('10.1.0.3', 'dead', false));
  t.deepEqual(inUse(), ['10.1.0.2']);
  send('two', end('10.2.0.2', 'alive'));
  t.deepEqual(inUse(), ['10.2.0.2']);
});

test('the report of a neighbor that has just returned counts before the feed shows its pods as ready', (t) => {
  const report = { pods: [{ uid: 'web', addresses: ['10.1.0.2'], state: 'ready' }], isDetached: false };
  for (const hasReturned of [true, false]) {
    const { send, inUse } = afterLoss({ isLost: false, hasReturned, report });
    send('one', end('10.1.0.2', 'dead', false));
    t.deepEqual(inUse(), hasReturned ? ['10.1.0.2'] : []);
  }
});

test('a Service with publishNotReadyAddresses keeps a pod that becomes unready, but not one that is down', (t) => {
  const isUsed = (state: string, publishNotReadyAddresses: boolean) => {
    const report = { pods: [{ uid: 'web', addresses: ['10.1.0.2'], state }], isDetached: true };
    const { send, inUse } = afterLoss({ isLost: false, report }, { publishNotReadyAddresses });
    send('one', end('10.1.0.2', 'dead'), end('10.2.0.2', 'alive'));
    return inUse().includes('10.1.0.2');
  };
  t.deepEqual([isUsed('unready', true), isUsed('unready', false), isUsed('down', true)], [true, false, false]);
});
