import test from 'ava';
import { firstRanked, collectHomes, podsHome } from '../../../../runtime/shards/ranking.js';
import { slotOf, slotsOf } from '../../../../runtime/snapshots/slots.js';

const none = collectHomes([], []);
const types = ['pods', 'events', 'nodes', 'configmaps', 'deployments.apps', 'replicasets.apps', 'services', 'secrets'];
const shards = types.flatMap((type) => Array.from({ length: slotsOf(type) }, (_, slot) => [type, slot] as const));
const ranks = (hosts: readonly string[]) => shards.map(([type, slot]) => firstRanked(hosts, type, slot, none));

test('the ranking of a shard does not depend on the order of the hosts', (t) => {
  t.deepEqual(ranks(['a', 'b', 'c']), ranks(['c', 'a', 'b']));
  t.is(firstRanked([], 'pods', 0, none), undefined);
});

test('shards are spread: none of three hosts has less than a fifth or more than a half', (t) => {
  const owners = ranks(['host-1', 'host-2', 'host-3']);
  for (const host of ['host-1', 'host-2', 'host-3']) {
    const share = owners.filter((owner) => owner === host).length / owners.length;
    t.true(share > 0.2 && share < 0.5, `${host}: ${share}`);
  }
});

test('shards with the same home are assigned to the same host', (t) => {
  const actors = [{ type: 'auctioneer', homes: { main: podsHome } }];
  const homes = collectHomes(actors, [{ name: 'a-controller', home: podsHome }, { name: 'b-controller' }]);
  t.deepEqual([...homes.keys()], [`auctioneer#${slotOf('auctioneer', 'main')}`, 'controller-a-controller#0']);
  for (const hosts of [
    ['a', 'b'],
    ['host-1', 'host-2', 'host-3'],
    ['x', 'y', 'z', 'w'],
  ]) {
    const owner = firstRanked(hosts, 'controller-a-controller', 0, homes);
    t.is(firstRanked(hosts, 'auctioneer', slotOf('auctioneer', 'main'), homes), owner);
  }
});

test('a leaving host moves only its own shards, and a joining host takes only those it ranks first for', (t) => {
  const before = ranks(['a', 'b', 'c']);
  const without = ranks(['a', 'c']);
  before.forEach((owner, i) => owner !== 'b' && t.is(without[i], owner));
  const joined = ranks(['a', 'b', 'c', 'd']);
  joined.forEach((owner, i) => owner !== 'd' && t.is(owner, before[i]));
});
