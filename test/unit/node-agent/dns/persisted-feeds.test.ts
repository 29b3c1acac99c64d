import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { FeedRecords } from '../../../../node-agent/dns/feed-records.js';
import { PersistedFeeds } from '../../../../node-agent/dns/persisted-feeds.js';
import { SubscribedFeed } from '../../../../node-agent/feeds/subscribed-feed.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { namespaceFeed } from '../../../../schemas/messages/namespace-feed.js';
import {
  endpointSliceFeed,
  type EndpointSliceItem,
  serviceFeed,
  type ServiceItem,
} from '../../../../schemas/messages/service-feeds.js';
import { ManualClock } from '../../../harness/manual-clock.js';
import type { NodeFeed } from '../../../../schemas/messages/node-link-feeds.js';

const heard = () => ({
  services: new SubscribedFeed(serviceFeed),
  ends: new SubscribedFeed(endpointSliceFeed),
  namespaces: new SubscribedFeed(namespaceFeed),
});

function tell<Item>(
  feed: SubscribedFeed<Item>,
  { name }: NodeFeed<Item>,
  items: readonly (readonly [string, Item])[],
): void {
  feed.receive({ kind: 'snapshot', feed: name, replaces: [feed.position], position: 'p1', page: 0, pages: 1, items });
}

const web: ServiceItem = { type: 'ClusterIP', clusterIPs: [], ports: [] };
const ends: EndpointSliceItem = {
  service: 'shop/web',
  family: 'IPv4',
  ports: [],
  ends: [{ addresses: ['10.0.0.1'], ready: true }],
};

test('a restarted agent serves its persisted DNS records until it receives new snapshots', async (t) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-dns-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const parts = { file: path.join(folder, 'records.json'), clock: new ManualClock(), logger: silentLogger };
  const first = heard();
  const kept = await PersistedFeeds.open(first, parts);
  tell(first.services, serviceFeed, [['shop/web', web]]);
  tell(first.ends, endpointSliceFeed, [['shop/web-x', ends]]);
  await kept.stop();

  const second = heard();
  const { feeds } = await PersistedFeeds.open(second, parts);
  const records = new FeedRecords(feeds, () => 0);
  t.is(records.service('shop', 'web')?.endpoints[0]?.address, '10.0.0.1');
  tell(second.ends, endpointSliceFeed, []);
  t.deepEqual(records.service('shop', 'web')?.endpoints, []);
  tell(second.services, serviceFeed, []);
  t.is(records.service('shop', 'web'), undefined);
});
