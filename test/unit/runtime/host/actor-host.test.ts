import test from 'ava';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import type { ActorContext } from '../../../../runtime/actor/actor.js';
import { ActorHost } from '../../../../runtime/host/actor-host.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { StoreUnavailableError } from '../../../../runtime/snapshots/snapshot-store.js';
import { OwnedShards } from '../../../../runtime/shards/owned-shards.js';
import { MemoryStore } from '../../../../runtime/snapshots/memory-store.js';
import { slotOf } from '../../../../runtime/snapshots/slots.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';

/** Like the system clock, fires timers a fraction of a millisecond early. */
class EarlyClock extends ManualClock {
  override after(ms: number, fn: () => void) {
    return super.after(ms - 0.4, fn);
  }
}

test('a resident actor that fails to start is restarted, even if timers fire slightly early', async (t) => {
  const clock = new EarlyClock();
  const shards = new OwnedShards(new MemoryStore({ clock, turn: new SystemTurn(), incarnation: 'a' }), 'a');
  await shards.claimAll(['auctioneer']);
  const host = new ActorHost({ bus: new MemoryBus(), shards, clock, logger: silentLogger }, () => ({}) as ActorContext);
  let starts = 0;
  const start = () => (++starts < 4 ? Promise.reject(new Error('the store is away')) : Promise.resolve());
  const serving = host.serve({ type: 'auctioneer', resident: ['main'], create: () => ({ start }) });
  await t.throwsAsync(serving, { message: 'the store is away' });
  for (let i = 1; i < 4; i++) {
    await settle();
    t.true(clock.step(), `crash ${i} is followed by a retry`);
  }
  await settle();
  t.is(starts, 4);
});

test('a resident actor starts soon after a long store outage, which is not logged as an error', async (t) => {
  const clock = new ManualClock();
  const shards = new OwnedShards(new MemoryStore({ clock, turn: new SystemTurn(), incarnation: 'a' }), 'a');
  await shards.claimAll(['auctioneer']);
  const errors: string[] = [];
  const logger = { ...silentLogger, error: (_fields: object, message: string) => void errors.push(message) };
  const host = new ActorHost({ bus: new MemoryBus(), shards, clock, logger }, () => ({}) as ActorContext);
  let isAway = true;
  let hasStarted = false;
  const start = async () => {
    if (isAway) throw new StoreUnavailableError('no answer');
    hasStarted = true;
  };
  await t.throwsAsync(host.serve({ type: 'auctioneer', resident: ['main'], create: () => ({ start }) }));
  for (let ms = 0; ms < 60_000; ms += 50) {
    void clock.advance(50);
    await settle();
  }
  t.false(hasStarted);
  isAway = false;
  void clock.advance(250);
  await settle();
  t.true(hasStarted);
  t.deepEqual(errors, []);
});

test('an actor that is still starting learns that its shard was dropped, and its successor is unaffected', async (t) => {
  const clock = new ManualClock();
  const shards = new OwnedShards(new MemoryStore({ clock, turn: new SystemTurn(), incarnation: 'a' }), 'a');
  await shards.claimAll(['auctioneer']);
  const host = new ActorHost({ bus: new MemoryBus(), shards, clock, logger: silentLogger }, () => ({}) as ActorContext);
  const signals: AbortSignal[] = [];
  const start = (abandoned: AbortSignal) => new Promise<void>(() => signals.push(abandoned));
  host.define({ type: 'auctioneer', resident: ['main'], create: () => ({ start }) });
  const tokens = new Map([[0, shards.token('auctioneer', 0)!]]);
  await host.open('auctioneer', tokens);
  await host.open('auctioneer', tokens);
  t.deepEqual(
    signals.map(({ aborted }) => aborted),
    [true, false],
  );
});

test('the existing actors of a claimed shard start without a message, and those of other shards do not', async (t) => {
  const clock = new ManualClock();
  const shards = new OwnedShards(new MemoryStore({ clock, turn: new SystemTurn(), incarnation: 'a' }), 'a');
  await shards.claimAll(['node-link']);
  const contextOf = (_type: string, name: string) => ({ name }) as ActorContext;
  const host = new ActorHost({ bus: new MemoryBus(), shards, clock, logger: silentLogger }, contextOf);
  const [names, started] = [Array.from({ length: 20 }, (_, i) => `node-${i}`), [] as string[]];
  const create = ({ name }: ActorContext) => ({ start: async () => void started.push(name) });
  host.define({ type: 'node-link', listExisting: async () => names, create });
  const slot = slotOf('node-link', 'node-0');
  await host.open('node-link', new Map([[slot, shards.token('node-link', slot)!]]));
  await settle();
  t.deepEqual(
    started,
    names.filter((name) => slotOf('node-link', name) === slot),
  );
  t.true(started.length < names.length);
});
