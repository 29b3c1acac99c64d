/** What one reconcile knows about a workload, and what it decides. */
import type { RecordedAuction } from '../../../../schemas/federation/allocation.js';
import type { Placement, PlacementProblem } from '../../../../schemas/federation/placement.js';
import type { Manifest } from '../../../../schemas/federation/work.js';
import type { HubViews } from '../hub-views.js';
import type { Member } from '../members.js';
import type { Source } from '../objects/sources.js';
import type { WorkItem } from '../objects/work-view.js';
import { podsOf, templatePathOf } from '../objects/workload-pods.js';
import type { Auctions, Bidder, Offer } from './auctions.js';
import type { FailoverTimers } from './failover-timers.js';
import { type Shares, sizeOf } from './shares.js';
import type { WorkloadMemory } from './workload-memory.js';

export interface WorkloadState {
  readonly source: Source;
  readonly placement: Placement;
  readonly selected: ReadonlyMap<string, Member>;
  /** By member, the Works of this object that are not tombstones. */
  readonly works: ReadonlyMap<string, WorkItem>;
  /** All Works of this name, including tombstones and those of an earlier object. */
  readonly allWorks: readonly WorkItem[];
  readonly shares: Shares;
  readonly views: HubViews;
  readonly auctions: Auctions;
  readonly timers: FailoverTimers;
  readonly memory: WorkloadMemory;
  /** The version that the member would run. Undefined if an override fails. */
  manifestFor(member: Member): Manifest | undefined;
}

export interface Decision {
  readonly shares: Shares;
  readonly auction?: RecordedAuction;
  readonly problems: readonly PlacementProblem[];
}

/** Splits the selected members into those that are asked for bids and the others. */
export function biddersOf(
  state: WorkloadState,
  shares: Shares,
  exclusionOf: (member: Member) => string | undefined = () => undefined,
): Pick<Offer, 'bidders' | 'excluded'> {
  const bidders: Bidder[] = [];
  const [excluded, { kind }] = [new Map<string, string>(), state.source];
  for (const member of state.selected.values()) {
    const { name } = member;
    const manifest = state.manifestFor(member);
    const reason = inactivityOf(member) ?? (manifest ? exclusionOf(member) : 'an override does not apply');
    const pods = reason ? undefined : podsOf(kind, manifest!);
    if (pods) bidders.push({ name, manifest: manifest!, ...pods, current: sizeOf(shares.get(name)) });
    else excluded.set(name, reason ?? `the object has no valid pod template at ${templatePathOf(kind)}`);
  }
  return { bidders, excluded };
}

function inactivityOf({ isActive, isFenced, isSilent }: Member): string | undefined {
  if (isActive) return undefined;
  if (isFenced) return 'fenced';
  return isSilent ? 'unreachable' : 'held after a restore of the hub';
}
