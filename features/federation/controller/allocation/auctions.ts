/** Collects the members' bids, and tracks what they have won until they report its pods. */
import type { Clock } from '../../../../runtime/process/clock.js';
import type { MemberBids } from '../../../../runtime/reconcile/member-bids.js';
import { ServiceUnavailableError } from '../../../../schemas/errors.js';
import type { RecordedAuction } from '../../../../schemas/federation/allocation.js';
import {
  type CallForClusterBids,
  type ClusterBid,
  RESERVATION_TTL_MS,
  type RestoredReservation,
} from '../../../../schemas/federation/bid.js';
import { MEMBER_SILENCE_MS } from '../../../../schemas/messages/member-link.js';
import { formatTime } from '../../../../schemas/meta/time.js';
import { messageOf } from '../../../../actors/controllers/write-errors.js';
import { quote } from '../problems.js';

/** Bounds the size of an Allocation. */
const RECORDED_BIDS_MAX = 200;
/** Bounds the size of a call. The next auction restores more. */
const RESTORED_MAX = 50;
const ATTEMPTS_MAX = 4;
/** Bounds what a member can claim. */
const FITS_MAX = 1_000_000;

export interface Bidder extends Pick<CallForClusterBids, 'manifest' | 'template' | 'selector' | 'current'> {
  readonly name: string;
}

type Reservations = (member: string) => RestoredReservation | undefined;

export interface Offer extends Pick<CallForClusterBids, 'count' | 'countMin' | 'isWhole'> {
  readonly bidders: readonly Bidder[];
  /** Why each other selected member is not asked. */
  readonly excluded: ReadonlyMap<string, string>;
}

export interface Auction {
  /** Only of the members that responded. */
  readonly bids: ReadonlyMap<string, ClusterBid>;
  /** Releases what was not won. `reserved` is the number of new pods, if it differs. Throws if the bids are stale. */
  close(won: ReadonlyMap<string, number>, reserved?: ReadonlyMap<string, number>): RecordedAuction;
}

function checkedBid(bid: Partial<ClusterBid> | undefined): ClusterBid {
  const { fits = -1, reason, exists } = bid ?? {};
  if (!Number.isSafeInteger(fits) || fits < 0) throw new Error('the bid is malformed');
  return {
    fits: Math.min(fits, FITS_MAX),
    exists: exists === true,
    ...(reason !== undefined && { reason: quote(reason) }),
  };
}

export class Auctions {
  /** By member, the workloads for which it must hold a reservation. */
  readonly #outstanding = new Map<string, Set<string>>();
  /** The same by workload. */
  readonly #awaited = new Map<string, Set<string>>();
  /** What each awaited workload has won. Unknown from the start of an auction until its result is committed. */
  readonly #committed = new Map<string, Reservations>();
  /** By member, changes with each `expectUnbid`. */
  readonly #unbid = new Map<string, number>();
  readonly #startedMs: number;
  #count = 0;

  constructor(
    private readonly members: MemberBids,
    private readonly clock: Clock,
  ) {
    this.#startedMs = clock.monotonic();
  }

  /** After a restart of the hub, members count as reachable for this long, although they have yet to reconnect. */
  get isStarting(): boolean {
    return this.clock.monotonic() - this.#startedMs < MEMBER_SILENCE_MS;
  }

  expect(workload: string, member: string): void {
    this.#outstanding.set(member, (this.#outstanding.get(member) ?? new Set<string>()).add(workload));
    this.#awaited.set(workload, (this.#awaited.get(workload) ?? new Set<string>()).add(member));
  }

  /** Like `expect`, for pods that the member has not just bid for. A bid that is in flight may not count them. */
  expectUnbid(workload: string, member: string): void {
    if (this.#awaited.get(workload)?.has(member)) return;
    this.#unbid.set(member, ++this.#count);
    this.expect(workload, member);
  }

  /** Forgets the members that need no reservation for the workload any more. */
  settle(workload: string, isSettled: (member: string) => boolean): void {
    const awaited = this.#awaited.get(workload);
    for (const member of awaited ?? []) {
      if (!isSettled(member)) continue;
      awaited!.delete(member);
      const outstanding = this.#outstanding.get(member)!;
      if (outstanding.delete(workload) && outstanding.size === 0) this.#outstanding.delete(member);
    }
    if (awaited?.size === 0) for (const known of [this.#awaited, this.#committed]) known.delete(workload);
  }

  /** Call with the committed result, so that a member that loses its reservation can get it back. */
  describe(workload: string, reservations: Reservations): void {
    if (this.#awaited.has(workload)) this.#committed.set(workload, reservations);
  }

  /** Asks again if the member has lost reservations, or has needed another one since the call was sent. */
  async #ask(member: string, call: Omit<CallForClusterBids, 'outstanding'>): Promise<ClusterBid> {
    let restored: RestoredReservation[] = [];
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const outstanding = () => [...(this.#outstanding.get(member) ?? [])].filter((other) => other !== call.workload);
      const unbid = this.#unbid.get(member);
      const bid = await this.members.bid(member, { ...call, outstanding: outstanding(), restored });
      if (!Array.isArray(bid?.lost) && unbid === this.#unbid.get(member)) return bid;
      const lost = new Set(Array.isArray(bid?.lost) ? bid.lost : []);
      restored = outstanding()
        .filter((other) => lost.has(other))
        .slice(0, RESTORED_MAX)
        .flatMap((other) => this.#committed.get(other)?.(member) ?? []);
      if (lost.size > 0 && restored.length === 0) break;
    }
    throw new Error('waiting for the pods of other workloads');
  }

  /** Never rejects. A member that fails to respond has made no bid, which is not the same as having no room. */
  async hold(workload: string, { bidders, excluded, ...offer }: Offer): Promise<Auction> {
    const [auction, startMs] = [`${this.clock.now()}.${++this.#count}`, this.clock.monotonic()];
    const [bids, absences] = [new Map<string, ClusterBid>(), new Map(excluded)];
    const earlier = new Set(this.#awaited.get(workload));
    this.#committed.delete(workload);
    const ask = async ({ name, ...own }: Bidder) => {
      try {
        bids.set(name, checkedBid(await this.#ask(name, { auction, workload, ...own, ...offer })));
        if (bids.get(name)!.fits > 0) this.expect(workload, name);
      } catch (error) {
        absences.set(name, `no bid: ${quote(messageOf(error))}`);
      }
    };
    await Promise.all(bidders.map(ask));
    const close: Auction['close'] = (won, reserved = won) => {
      if (this.clock.monotonic() - startMs > RESERVATION_TTL_MS / 2)
        throw new ServiceUnavailableError('the bids have expired');
      for (const { name } of bidders)
        if (bids.get(name)?.fits !== 0) this.members.award(name, { auction, workload, won: reserved.get(name) ?? 0 });
      this.settle(workload, (name) => !earlier.has(name) && !reserved.get(name));
      const all = [
        ...Array.from(bids, ([cluster, { fits, reason }]) => ({
          cluster,
          fits,
          won: won.get(cluster) ?? 0,
          ...(reason && { reason }),
        })),
        ...Array.from(absences, ([cluster, reason]) => ({ cluster, won: 0, reason })),
      ].sort((a, b) => b.won - a.won || (a.cluster < b.cluster ? -1 : 1));
      const time = formatTime(this.clock.now());
      return { time, replicas: offer.count, clusters: all.length, bids: all.slice(0, RECORDED_BIDS_MAX) };
    };
    return { bids, close };
  }
}
