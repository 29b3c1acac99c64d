import test from 'ava';
import { setGuardsIfOwner } from '../../../../runtime/host/owner-guards.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { slotOf } from '../../../../runtime/snapshots/slots.js';
import { MemoryStore } from '../../../../runtime/snapshots/memory-store.js';
import { formatToken } from '../../../../runtime/snapshots/snapshot-store.js';
import { ServiceUnavailableError } from '../../../../schemas/errors.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('an actor whose shard has moved cannot overwrite the guards of its successor', async (t) => {
  const store = new MemoryStore({ clock: new ManualClock(), turn: new SystemTurn(), incarnation: 'server' });
  const slot = slotOf('bidder', 'pool-1');
  const claim = async (life: string) => formatToken((await store.claim('bidder', [slot], life)).get(slot)!);
  const write = (token: string) =>
    setGuardsIfOwner(store, { type: 'bidder', name: 'pool-1', token }, 'pods', new Map([['node/a', token]]));
  const first = await claim('life-1');
  await write(first);
  const second = await claim('life-2');
  await write(second);
  await t.throwsAsync(write(first), { instanceOf: ServiceUnavailableError });
  t.is(await store.guard('pods', 'node/a'), second);
});

test('an actor that stalls between its ownership check and its write cannot overwrite newer guards', async (t) => {
  const store = new MemoryStore({ clock: new ManualClock(), turn: new SystemTurn(), incarnation: 'server' });
  const slot = slotOf('bidder', 'pool-1');
  const claim = async (life: string) => formatToken((await store.claim('bidder', [slot], life)).get(slot)!);
  const guards = (token: string) => new Map([['node/a', token]]);
  const first = await claim('life-1');
  let second = '';
  const sleepy = {
    guard: store.guard.bind(store),
    swapGuards: store.swapGuards.bind(store),
    owner: async (type: string, at: number) => {
      const found = await store.owner(type, at);
      if (second !== '') return found;
      second = await claim('life-2');
      await setGuardsIfOwner(store, { type: 'bidder', name: 'pool-1', token: second }, 'pods', guards(second));
      return found;
    },
  };
  const write = setGuardsIfOwner(sleepy, { type: 'bidder', name: 'pool-1', token: first }, 'pods', guards(first));
  await t.throwsAsync(write, { instanceOf: ServiceUnavailableError });
  t.is(await store.guard('pods', 'node/a'), second);
});

test('an actor takes over its guards even after a late write by its previous incarnation', async (t) => {
  const store = new MemoryStore({ clock: new ManualClock(), turn: new SystemTurn(), incarnation: 'server' });
  const slot = slotOf('bidder', 'pool-1');
  const token = formatToken((await store.claim('bidder', [slot], 'life-2')).get(slot)!);
  let isFirstCommit = true;
  const late = {
    owner: store.owner.bind(store),
    guard: store.guard.bind(store),
    swapGuards: async (...swap: Parameters<typeof store.swapGuards>) => {
      if (isFirstCommit) await store.setGuards('pods', new Map([['node/a', 'life-1']]));
      isFirstCommit = false;
      return store.swapGuards(...swap);
    },
  };
  await setGuardsIfOwner(late, { type: 'bidder', name: 'pool-1', token }, 'pods', new Map([['node/a', token]]));
  t.is(await store.guard('pods', 'node/a'), token);
});
