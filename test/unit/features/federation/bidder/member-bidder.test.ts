import test from 'ava';
import { MemberBidder } from '../../../../../features/federation/bidder/member-bidder.js';
import type { MemberState } from '../../../../../features/federation/bidder/member-capacity.js';
import { SystemRandom } from '../../../../../runtime/process/random.js';
import { type CallForClusterBids, RESERVATION_TTL_MS } from '../../../../../schemas/federation/bid.js';
import type { Node, Pod } from '../../../../../schemas/meta/object.js';

const spec = { containers: [{ name: 'app', image: 'app', resources: { requests: { cpu: '1' } } }] };
const nodes = [
  { metadata: { name: 'one' }, status: { allocatable: { cpu: '10', memory: '1Gi', pods: '100' } } },
] as unknown as Node[];
const empty: MemberState = { nodes, pods: [], quotas: [] };

const podsOf = (app: string, count: number, nodeName?: string) =>
  Array.from({ length: count }, (_, i) => ({
    metadata: { name: `${app}-${i}`, namespace: 'shop', uid: `${app}-${i}`, labels: { app } },
    spec: { ...spec, nodeName },
  })) as unknown as Pod[];

const call = (app: string, count: number, fields: Partial<CallForClusterBids> = {}): CallForClusterBids => ({
  auction: '1',
  workload: app,
  manifest: { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: app, namespace: 'shop' } },
  template: { metadata: { labels: { app } }, spec },
  selector: { matchLabels: { app } },
  current: 0,
  count,
  isWhole: false,
  outstanding: [],
  ...fields,
});

function aBidder() {
  const clock = { nowMs: 0, monotonic: () => clock.nowMs };
  return { clock, bidder: new MemberBidder(clock, new SystemRandom()) };
}

test('a bid reserves what was offered, until an award releases what was not won', (t) => {
  const { bidder } = aBidder();
  t.deepEqual(bidder.bid(call('web', 8), empty), { fits: 10 });
  t.deepEqual(bidder.bid(call('api', 5), empty), { fits: 2, reason: '0/1 nodes are available: 1 Insufficient cpu.' });
  bidder.award({ auction: 'earlier', workload: 'web', won: 0 });
  t.is(bidder.bid(call('api', 5), empty).fits, 2);
  bidder.award({ auction: '1', workload: 'web', won: 3 });
  t.is(bidder.bid(call('api', 5), empty).fits, 7);
});

test('reserved pods count once, whether they are missing, pending or bound, and not after they are removed', (t) => {
  const { bidder } = aBidder();
  bidder.bid(call('web', 4), empty);
  const fits = (pods: readonly Pod[]) => bidder.bid(call('api', 1), { ...empty, pods }).fits;
  t.deepEqual([[], podsOf('web', 4), podsOf('web', 2, 'one'), podsOf('web', 4, 'one'), []].map(fits), [6, 6, 6, 6, 10]);
});

test("the member's own pending pods come first", (t) => {
  t.is(aBidder().bidder.bid(call('web', 1), { ...empty, pods: podsOf('local', 3) }).fits, 7);
});

test('a reservation expires unless the hub names it, and a member that has lost one declines', (t) => {
  const { clock, bidder } = aBidder();
  bidder.bid(call('web', 4), empty);
  const fitsLater = (outstanding: readonly string[]) => {
    clock.nowMs += RESERVATION_TTL_MS * 0.75;
    return bidder.bid(call('api', 1, { outstanding }), empty).fits;
  };
  t.deepEqual([['web'], [], [], ['web']].map(fitsLater), [6, 6, 10, 0]);
});

test('a bid that is too small for a whole workload reserves nothing', (t) => {
  const { bidder } = aBidder();
  t.is(bidder.bid(call('db', 11, { countMin: 11 }), empty).fits, 10);
  t.is(bidder.bid(call('web', 1), empty).fits, 10);
});

test("the namespace's quota limits a bid, and reservations count against it", (t) => {
  const { bidder } = aBidder();
  const status = { hard: { 'requests.cpu': '6' }, used: { 'requests.cpu': '1' } };
  const state = {
    ...empty,
    quotas: [{ metadata: { name: 'team', namespace: 'shop' }, status }],
  } as unknown as MemberState;
  t.is(bidder.bid(call('web', 2), state).fits, 5);
  t.deepEqual(bidder.bid(call('api', 4), state), { fits: 3, reason: 'exceeded quota: team, resource: requests.cpu' });
});

test("an extended resource that no node has fits if one of the member's DeviceClasses provides it", (t) => {
  const containers = [{ name: 'app', image: 'app', resources: { limits: { cpu: '1', 'example.com/gpu': '1' } } }];
  const wanting = call('web', 2, { template: { spec: { containers } } });
  t.is(aBidder().bidder.bid(wanting, empty).fits, 0);
  t.is(aBidder().bidder.bid(wanting, { ...empty, deviceResources: ['example.com/gpu'] }).fits, 10);
});
