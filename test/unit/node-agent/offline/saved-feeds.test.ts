import { existsSync, writeFileSync } from 'node:fs';
import test, { type ExecutionContext } from 'ava';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { recordsFile } from '../../../../node-agent/dns/dns-files.js';
import { importReleasedRecords } from '../../../../migrations/readers/node-agent/dns/released-records.js';
import { FeedSubscriptions } from '../../../../node-agent/feeds/feed-subscriptions.js';
import type { SubscribedFeed } from '../../../../node-agent/feeds/subscribed-feed.js';
import type { OfflineCache } from '../../../../node-agent/offline/cache-directory.js';
import { LocalEndpoints } from '../../../../node-agent/offline/local-endpoints.js';
import { SeededRandom } from '../../../../simulator/world/seeded-random.js';
import {
  type EndpointItem,
  endpointSliceFeed,
  type ServiceItem,
  serviceFeed,
} from '../../../../schemas/messages/service-feeds.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { temporaryCache } from './open-cache.js';
import { podRangesFeed } from '../../../../schemas/messages/pod-ranges-feed.js';

const web: ServiceItem = { type: 'ClusterIP', clusterIPs: ['10.96.0.7'], ports: [] };

function sendSnapshot<Item>(feed: SubscribedFeed<Item>, position: string, items: Record<string, Item>): void {
  const about = { kind: 'snapshot', feed: feed.feed.name, replaces: [feed.position], page: 0, pages: 1 } as const;
  feed.receive({ ...about, position, items: Object.entries(items) });
}

const feedsOf = (clock: ManualClock, feedCache?: OfflineCache) =>
  new FeedSubscriptions({ bus: new MemoryBus(), clock, random: new SeededRandom(1), feedCache }, () => {});

/** An agent has saved one Service. */
async function withSavedService(t: ExecutionContext) {
  const clock = new ManualClock();
  const disk = temporaryCache(t, clock);
  const cache = await disk.open();
  sendSnapshot(feedsOf(clock, cache).subscribe(serviceFeed), 'p1', { 'shop/web': web });
  await cache.close();
  return { ...disk, restart: async () => feedsOf(clock, await disk.open()) };
}

test('an agent that starts offline continues a feed from its saved position', async (t) => {
  const { restart } = await withSavedService(t);
  const feeds = await restart();
  const services = feeds.subscribe(serviceFeed);
  const changed: string[] = [];
  services.onChange((keys) => changed.push(...keys));
  t.deepEqual([services.position, [...services.items.keys()]], ['', ['shop/web']], 'only DNS uses it this early');
  feeds.setOffline(true);
  t.deepEqual([services.position, changed], ['p1', ['shop/web']]);
  t.true(services.receive({ kind: 'difference', after: 'p1', position: 'p2', changed: [], gone: ['shop/web'] }));
  t.is(services.items.size, 0);

  const late = await restart();
  late.setOffline(true);
  t.is(late.subscribe(serviceFeed).position, 'p1');
});

test('a snapshot replaces the saved items for good', async (t) => {
  const feeds = await (await withSavedService(t)).restart();
  const services = feeds.subscribe(serviceFeed);
  sendSnapshot(services, 'p9', { 'shop/other': web });
  feeds.setOffline(true);
  t.deepEqual([services.position, [...services.items.keys()]], ['p9', ['shop/other']]);
});

test('a damaged feed is unknown, not empty, until a snapshot arrives', async (t) => {
  const { restart, files, reported } = await withSavedService(t);
  writeFileSync(files()[0]!, '');
  const feeds = await restart();
  const services = feeds.subscribe(serviceFeed);
  feeds.setOffline(true);
  t.deepEqual([services.position, services.isDamaged, reported.length], ['', true, 1]);
  sendSnapshot(services, 'p2', {});
  t.false(services.isDamaged);
});

test('the DNS records of a released agent are served, but have no position to continue from', async (t) => {
  const clock = new ManualClock();
  const { open, dataDirectory, reportDamage } = temporaryCache(t, clock);
  const file = recordsFile(dataDirectory);
  writeFileSync(file, JSON.stringify({ services: [['shop/web', web]], ends: [], namespaces: [['shop', true]] }));
  await importReleasedRecords(dataDirectory, await open(), reportDamage);
  const feeds = feedsOf(clock, await open());
  feeds.setOffline(true);
  const { position, items } = feeds.subscribe(serviceFeed);
  t.deepEqual([position, items.get('shop/web'), existsSync(file)], ['', web, false]);
});

/** One Service with these endpoints, on a node whose pods have the addresses `a` and `b`. */
function withEndpoints(ends: readonly EndpointItem[], service = web) {
  const clock = new ManualClock();
  const feeds = feedsOf(clock);
  const slices = feeds.subscribe(endpointSliceFeed);
  sendSnapshot(feeds.subscribe(serviceFeed), 'p1', { 'shop/web': service });
  sendSnapshot(slices, 'p1', { x: { service: 'shop/web', family: 'IPv4', ports: [], ends } });
  sendSnapshot(feeds.subscribe(podRangesFeed), 'p1', { there: { range: '10.1.0.0/24', isInOwnSite: true } });
  const ready = new Set(['b']);
  const pods = ['a', 'b'].map((address) => ({
    pod: { spec: {} },
    sandbox: { ips: [address] },
    status: () => ({ conditions: [{ type: 'Ready', status: ready.has(address) ? 'True' : 'False' }] }),
  }));
  const local = new LocalEndpoints({ nodeName: 'here', clock, feeds, pods: () => pods as never });
  const readiness = () => slices.items.get('x')!.ends.map((end) => end.ready);
  return { clock, slices, ready, local, readiness };
}

const end = (address: string, ready: boolean, more: object = {}) => ({
  addresses: [address],
  ready,
  node: 'here',
  ...more,
});

test('while offline, local endpoints follow their pods, until the control plane has caught up', (t) => {
  const ends = [end('a', true), end('b', false), end('a', true, { node: 'there' }), end('unknown', true)];
  const { clock, slices, ready, local, readiness } = withEndpoints(ends);
  local.setOffline(true);
  t.deepEqual(readiness(), [false, true, true, true]);
  t.deepEqual(slices.saved.items[0]![1].ends, ends, 'the saved copy must match its position');
  ready.add('a');
  local.podChanged();
  clock.jump(100);
  local.setOffline(false);
  t.deepEqual(readiness(), [true, true, true, true]);
  clock.jump(30_000);
  t.deepEqual(readiness(), [true, false, true, true]);
});

test('terminating endpoints stay unready, and published ones are not withdrawn', (t) => {
  const plain = withEndpoints([end('b', false, { terminating: true }), end('a', true, { serving: false })]);
  const headless = withEndpoints([end('a', true), end('b', false)], { ...web, clusterIPs: [] });
  for (const { local } of [plain, headless]) local.setOffline(true);
  t.deepEqual([...plain.readiness(), ...headless.readiness()], [false, true, true, true]);
  t.true(plain.slices.items.get('x')!.ends[0]!.serving);
});

test("a neighbor's report counts for its spares, and for all its pods while either node is offline", (t) => {
  const there = { node: 'there' };
  const [spare, plain, gone, machine] = ['10.1.0.2', '10.1.0.3', '10.1.0.4', '192.168.1.2'];
  const { local, readiness } = withEndpoints([
    end(spare, false, there),
    end(plain, false, there),
    end(gone, true, there),
    end(machine, true, there),
    end('10.2.0.2', true, { node: 'elsewhere' }),
  ]);
  const pods = [
    { uid: 's', addresses: [spare], state: 'ready', isSpare: true },
    { uid: 'p', addresses: [plain], state: 'ready' },
  ] as const;
  local.setNeighbors([{ ...there, isLost: false, report: { pods, isDetached: true } }]);
  t.deepEqual(readiness(), [true, true, false, true, true]);
  local.setNeighbors([{ ...there, isLost: false, report: { pods, isDetached: false } }]);
  t.deepEqual(readiness(), [true, false, true, true, true]);
  local.setOffline(true);
  t.deepEqual(readiness(), [true, true, false, true, true]);
  local.setNeighbors([{ ...there, isLost: true, report: undefined }]);
  t.deepEqual(readiness(), [false, false, false, false, true]);
});
