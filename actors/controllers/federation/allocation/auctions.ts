/** Collects the members' bids, and tracks what they have won until they report its pods. */
import type { Clock } from '../../../../runtime/process/clock.js';
import type { MemberBids } from '../../../../runtime/reconcile/member-bids.js';
import { ServiceUnavailableError } from '../../../../schemas/errors.js';
import type { RecordedAuction } from '../../../../schemas/federation/allocation.js';
import { type CallForClusterBids, type ClusterBid, RESERVATION_TTL_MS } from '../../../../schemas/federation/bid.js';
import type { Manifest } from '../../../../schemas/federation/work.js';
import type { LabelSelector } from '../../../../schemas/meta/label-selector.js';
import type { PodTemplateSpec } from '../../../../schemas/meta/object.js';
import { formatTime } from '../../../../schemas/meta/time.js';
import { messageOf } from '../../write-errors.js';
import { quote } from '../problems.js';

/** Bounds the size of an Allocation. */
const RECORDED_BIDS_MAX = 200;
/** Bounds what a member can claim. */
const FITS_MAX = 1_000_000;

export interface Offer extends Pick<CallForClusterBids, 'count' | 'countMin' | 'isWhole'> {
  readonly bidders: readonly { readonly name: string; readonly manifest: Manifest; readonly current: number }[];
  /** Why each other selected member is not asked. */
  readonly excluded: ReadonlyMap<string, string>;
}

export interface Auction {
  /** Only of the members that responded. */
  readonly bids: ReadonlyMap<string, ClusterBid>;
  /** Releases what was not won. `reserved` is the number of new pods, if it differs. Throws if the bids are stale. */
  close(won: ReadonlyMap<string, number>, reserved?: ReadonlyMap<string, number>): RecordedAuction;
}

interface WorkloadSpec {
  readonly template: PodTemplateSpec;
  readonly selector?: LabelSelector;
  readonly jobTemplate?: { readonly spec: WorkloadSpec };
}

function podsOf({ kind, metadata, spec }: Manifest): Pick<CallForClusterBids, 'template' | 'selector'> {
  const { template, selector, jobTemplate } = spec as WorkloadSpec;
  if (kind === 'ReplicationController')
    return { template, selector: { matchLabels: selector as Record<string, string> } };
  return {
    template: jobTemplate?.spec.template ?? template,
    selector: selector ?? { matchLabels: { 'job-name': metadata.name } },
  };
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
  #count = 0;

  constructor(
    private readonly members: MemberBids,
    private readonly clock: Clock,
  ) {}

  expect(workload: string, member: string): void {
    this.#outstanding.set(member, (this.#outstanding.get(member) ?? new Set<string>()).add(workload));
    this.#awaited.set(workload, (this.#awaited.get(workload) ?? new Set<string>()).add(member));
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
    if (awaited?.size === 0) this.#awaited.delete(workload);
  }

  /** Never rejects. A member that fails to respond has made no bid, which is not the same as having no room. */
  async hold(workload: string, { bidders, excluded, ...offer }: Offer): Promise<Auction> {
    const [auction, startMs] = [`${this.clock.now()}.${++this.#count}`, this.clock.monotonic()];
    const [bids, absences] = [new Map<string, ClusterBid>(), new Map(excluded)];
    const earlier = new Set(this.#awaited.get(workload));
    const ask = async ({ name, manifest, current }: Offer['bidders'][number]) => {
      const outstanding = [...(this.#outstanding.get(name) ?? [])].filter((other) => other !== workload);
      const call = { auction, workload, manifest, ...podsOf(manifest), current, ...offer, outstanding };
      try {
        bids.set(name, checkedBid(await this.members.bid(name, call)));
        if (bids.get(name)!.fits > 0) this.expect(workload, name);
      } catch (error) {
        absences.set(name, `no response: ${quote(messageOf(error))}`);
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
