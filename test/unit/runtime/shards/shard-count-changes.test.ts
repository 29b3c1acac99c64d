import test from 'ava';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import type { HostMembership } from '../../../../runtime/shards/host-membership.js';
import { OwnedShards } from '../../../../runtime/shards/owned-shards.js';
import { Placement } from '../../../../runtime/shards/placement.js';
import { SHARDS_GUARD } from '../../../../runtime/shards/resharding.js';
import { ShardCountChanges } from '../../../../runtime/shards/shard-count-changes.js';
import { ShardLayout } from '../../../../runtime/shards/shard-layout.js';
import { MemoryStore } from '../../../../runtime/snapshots/memory-store.js';
import { hosts as limits } from '../../../../schemas/limits.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const TYPE = 'configmaps';

function createHost(count: number) {
  const clock = new ManualClock();
  const store = new MemoryStore({ clock, turn: new SystemTurn(), incarnation: 'a' });
  const counts = new Map([[TYPE, count]]);
  const placement = new Placement(new Map(), new ShardLayout(counts));
  const dependencies = { store, clock, placement, shards: new OwnedShards(store, 'a') };
  const changes = new ShardCountChanges({ ...dependencies, membership: {} as HostMembership }, () => {});
  const mayServe = async (slot: number) => changes.confirm(TYPE, await store.claim(TYPE, [slot], 'a'));
  return { clock, store, mayServe };
}

test('the claimant of slot 0 records a new count and fences the earlier owners', async (t) => {
  const { store, mayServe } = createHost(2);
  await store.claim(TYPE, [7], 'earlier');
  t.false(await mayServe(1));
  t.is(await store.guard(TYPE, SHARDS_GUARD), null);
  t.false(await mayServe(0));
  t.is(await store.guard(TYPE, SHARDS_GUARD), '2');
  t.is((await store.owner(TYPE, 7)).token, undefined);
  t.true(await mayServe(1));
});

test('the claimant of another slot completes a change that was abandoned', async (t) => {
  const { clock, store, mayServe } = createHost(8);
  t.true(await mayServe(0));
  await store.setGuards(TYPE, new Map([[SHARDS_GUARD, 'changing 0 0.1.gone']]));
  t.false(await mayServe(3));
  t.not(await store.guard(TYPE, SHARDS_GUARD), '8');
  await clock.advance(2 * limits.leaseTtlMs);
  t.false(await mayServe(3));
  t.true(await mayServe(3));
});
