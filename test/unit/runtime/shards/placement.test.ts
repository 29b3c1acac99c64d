import test from 'ava';
import { Placement } from '../../../../runtime/shards/placement.js';
import { firstRanked, podsHome } from '../../../../runtime/shards/ranking.js';
import { ShardLayout } from '../../../../runtime/shards/shard-layout.js';

function ownersOf(type: string, hosts: readonly string[]) {
  const placement = new Placement(new Map(), new ShardLayout(new Map()));
  return Array.from({ length: placement.slotsOf(type) }, (_, slot) => placement.hostOf(hosts, type, slot));
}

const hostsOf = (length: number) => Array.from({ length }, (_, i) => `host-${i + 1}`);

test("no host has two more of a type's shards than another, whatever the order of the hosts", (t) => {
  for (const type of ['secrets', 'configmaps', 'node-link'])
    for (let count = 1; count <= 12; count++) {
      const hosts = hostsOf(count);
      const owners = ownersOf(type, hosts);
      const loads = hosts.map((host) => owners.filter((owner) => owner === host).length);
      t.true(Math.max(...loads) - Math.min(...loads) <= 1, `${type}: ${loads.join(' ')}`);
      t.deepEqual(ownersOf(type, hosts.toReversed()), owners);
    }
});

test('a type is placed only on the hosts that can serve it', (t) => {
  const candidatesOf = (hosts: readonly string[], type: string) => (type === 'secrets' ? hosts.slice(2) : hosts);
  const placement = new Placement(new Map(), new ShardLayout(new Map()), undefined, candidatesOf);
  for (let slot = 0; slot < placement.slotsOf('secrets'); slot++) {
    t.is(placement.hostOf(hostsOf(3), 'secrets', slot), 'host-3');
    t.is(placement.hostOf(hostsOf(2), 'secrets', slot), undefined);
  }
});

test("the scheduler's host gets fewer namespaces, and the others equally many", (t) => {
  for (let count = 2; count <= 20; count++) {
    const hosts = hostsOf(count);
    const owners = ownersOf('deployments.apps', hosts);
    const loadOf = (host: string | undefined) => owners.filter((owner) => owner === host).length;
    const scheduler = firstRanked(hosts, 'auctioneer', 0, new Map([['auctioneer#0', podsHome]]));
    const loads = hosts.filter((host) => host !== scheduler).map(loadOf);
    t.is(loadOf(undefined), 0);
    t.true(Math.max(...loads) - Math.min(...loads) <= 1 && loadOf(scheduler) < Math.max(...loads), loads.join(' '));
    t.deepEqual(ownersOf('pods', hosts.toReversed()), [...owners, ...owners, ...owners, ...owners]);
  }
});
