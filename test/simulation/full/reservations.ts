/**
 * Observes the reservations and awards of bidders. No protocol exposes them, so this wraps methods of the ledger and
 * the bidder. A process is identified by its clock.
 */
import { RecoveryHold } from '../../../actors/scheduler/auction/recovery-hold.js';
import { BidderActor } from '../../../actors/scheduler/bidding/bidder-actor.js';
import { Ledger } from '../../../actors/scheduler/bidding/ledger.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import type { Clock } from '../../../runtime/process/clock.js';

export interface Reservation {
  readonly uid: string;
  readonly node: string;
  readonly bidder: string;
}

const held = new WeakMap<Ledger, Map<string, Reservation>>();
const ledgersOf = new WeakMap<Clock, Map<BidderActor, Ledger>>();
/**
 * award: a bidder receives an award, before it reserves. hold: awards are suspended while agents report their running
 * pods.
 */
export type Noticed = 'award' | 'hold';

const listeners = new WeakMap<Clock, (what: Noticed) => void>();
let awarded: BidderActor | undefined;

const contextOf = (bidder: BidderActor): ActorContext => (bidder as unknown as { self: ActorContext }).self;

function whileAwarded<T>(bidder: BidderActor, fn: () => T): T {
  awarded = bidder;
  try {
    return fn();
  } finally {
    awarded = undefined;
  }
}

/* oxlint-disable typescript/unbound-method -- each is called with the `this` of the call that it is wrapped in */
const { award, stop } = BidderActor.prototype;
BidderActor.prototype.award = function (this: BidderActor, message) {
  listeners.get(contextOf(this).clock)?.('award');
  return whileAwarded(this, () => award.call(this, message)); // Reserves before its first await.
};
BidderActor.prototype.stop = function (this: BidderActor) {
  ledgersOf.get(contextOf(this).clock)?.delete(this);
  stop.call(this);
};

const { run } = RecoveryHold.prototype;
RecoveryHold.prototype.run = async function (this: RecoveryHold, nodes, stopped) {
  const held = run.call(this, nodes, stopped);
  const { clock } = (this as unknown as { self: Pick<ActorContext, 'clock'> }).self;
  await held;
  if (await this.allowsTakeBack(0)) listeners.get(clock)?.('hold'); // The hold waited for agents, however briefly.
};

const { reserve, observe, release } = Ledger.prototype;
Ledger.prototype.reserve = function (this: Ledger, uid, node, request) {
  reserve.call(this, uid, node, request);
  if (!awarded) return;
  const { clock, name } = contextOf(awarded);
  const reservations = held.get(this) ?? new Map<string, Reservation>();
  held.set(this, reservations.set(uid, { uid, node, bidder: name }));
  const ledgers = ledgersOf.get(clock) ?? new Map<BidderActor, Ledger>();
  ledgersOf.set(clock, ledgers.set(awarded, this));
};
Ledger.prototype.observe = function (this: Ledger, uid, node, request) {
  observe.call(this, uid, node, request);
  held.get(this)?.delete(uid);
};
Ledger.prototype.release = function (this: Ledger, uid) {
  release.call(this, uid);
  held.get(this)?.delete(uid);
};

/** Returns the reservations of a process's bidders for pods that no view shows as bound. */
export function reservationsOf(clock: Clock): Reservation[] {
  return [...(ledgersOf.get(clock)?.values() ?? [])].flatMap((ledger) => [...(held.get(ledger)?.values() ?? [])]);
}

/** Registers a listener for the awards and holds of a process's scheduler actors. */
export function notice(clock: Clock, listener: (what: Noticed) => void): void {
  listeners.set(clock, listener);
}
