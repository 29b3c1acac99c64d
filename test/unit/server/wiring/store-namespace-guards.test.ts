import test from 'ava';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { MemoryStore } from '../../../../runtime/snapshots/memory-store.js';
import { StoreNamespaceGuards } from '../../../../server/wiring/store-namespace-guards.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const aStore = () => new MemoryStore({ clock: new ManualClock(), turn: new SystemTurn(), incarnation: 'a' });
const owners = { uids: new Set(['live']), nodes: new Set(['live']) };

test('the guards that block creates are removed long after their owner was deleted, by any process', async (t) => {
  const store = aStore();
  const kept = ['closed/live', 'closed/definition/live', 'node/live', 'auctioneer/main'];
  const removed = ['', 'definition/', 'reservation/', 'helm/'].flatMap((kind) =>
    Array.from({ length: 100 }, (_, i) => `closed/${kind}${i}`),
  );
  // Released versions wrote this value.
  await store.setGuards('pods', new Map([...kept, ...removed, 'node/gone'].map((name) => [name, '1'])));
  for (let sweep = 1; sweep <= 25; sweep++) {
    await new StoreNamespaceGuards(store).sweep(['pods'], async () => owners);
    t.deepEqual([...(await store.guards('pods')).keys()], sweep <= 24 ? [...kept, ...removed] : kept);
  }
});

test('a guard that is closed again during its last sweep stays', async (t) => {
  const store = aStore();
  const guards = new StoreNamespaceGuards(store);
  await store.setGuards('services', new Map([['closed/reservation/a', '25']]));
  await guards.sweep(['services'], () => guards.close('services', 'reservation/a').then(() => owners));
  t.is(await store.guard('services', 'closed/reservation/a'), '1');
});
