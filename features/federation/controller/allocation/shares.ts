/** The changes of a divided workload's shares. Each returns new shares. Pure. */
import type { Share } from '../../../../schemas/federation/allocation.js';
import { removeReplicas, type Seat } from './division.js';

/** Bounds the time of one reconcile. The next one continues. */
export const REPLICAS_PER_STEP = 10_000;

export type Shares = ReadonlyMap<string, Share>;

export interface ShareContext {
  readonly workload: string;
  groupOf(member: string): string;
}

/** Replicas that should leave a member. They stay until another member has won them. */
export interface Move {
  readonly from: string;
  readonly count: number;
  /** `lost` and `running` replicas become a surplus. `stopped` ones do not run anyway. */
  readonly state: 'lost' | 'running' | 'stopped';
}

export const totalOf = (shares: Shares): number => [...shares.values()].reduce((sum, one) => sum + one.replicas, 0);

/** The replicas that the member's Work specifies. */
export const sizeOf = (share: Share | undefined): number => (share?.replicas ?? 0) + (share?.surplus ?? 0);

export const seatOf = ({ name, replicas, weight }: Share, context: ShareContext, limit: number): Seat => ({
  name,
  replicas,
  weight,
  group: context.groupOf(name),
  limit,
});

/** The stored form: sorted, and without empty fields and shares. */
export function storedShares(shares: Shares): Share[] {
  return [...shares.values()]
    .filter((share) => sizeOf(share) > 0)
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name, replicas, weight, surplus, failedOver, standIns = 0 }) => ({
      name,
      replicas,
      weight,
      ...(surplus ? { surplus, ...(failedOver && { failedOver }) } : {}),
      ...(Math.min(standIns, replicas) > 0 && { standIns: Math.min(standIns, replicas) }),
    }));
}

/** Removes `count` replicas, first from the members that are `isLeaving`. */
export function scaleDown(shares: Shares, count: number, context: ShareContext, isLeaving: (name: string) => boolean) {
  const next = new Map(shares);
  let left = Math.min(count, REPLICAS_PER_STEP);
  for (const mayLose of [isLeaving, () => true]) {
    const seats = [...next.values()].map((share) => seatOf(share, context, mayLose(share.name) ? share.replicas : 0));
    for (const [name, lost] of removeReplicas({ seats, workload: context.workload, count: left })) {
      next.set(name, { ...next.get(name)!, replicas: next.get(name)!.replicas - lost });
      left -= lost;
    }
  }
  return next;
}

/** A member's own surplus is used first, because those replicas already run. */
const gain = (share: Share, count: number): Share => ({
  ...share,
  replicas: share.replicas + count,
  surplus: Math.max(0, (share.surplus ?? 0) - count),
});

const lose = (share: Share, count: number, state: Move['state']): Share => ({
  ...share,
  replicas: share.replicas - count,
  surplus: (share.surplus ?? 0) + (state === 'stopped' ? 0 : count),
  failedOver: share.failedOver || state === 'lost',
});

/** Ends a member's failover. With `isFailback`, it takes back what the stand-ins hold. */
export function endFailover(shares: Shares, name: string, isFailback: boolean): Shares {
  const next = new Map(shares);
  let returned: Share = { ...shares.get(name)!, failedOver: false };
  for (const other of shares.values()) {
    const standIns = other.name === name ? 0 : Math.min(other.standIns ?? 0, other.replicas);
    const count = isFailback ? Math.min(standIns, returned.surplus ?? 0) : 0;
    if (count === 0) continue;
    returned = gain(returned, count);
    next.set(other.name, { ...lose(other, count, 'running'), standIns: standIns - count });
  }
  next.set(name, returned);
  if ([...next.values()].some(({ failedOver }) => failedOver)) return next;
  return new Map([...next].map(([member, share]) => [member, { ...share, standIns: 0 }]));
}

/** Adds the replicas that were won. They fill the `missing` ones first, and then let the moves take place in order. */
export function applyAwards(
  shares: Shares,
  awards: readonly { readonly name: string; readonly won: number; readonly weight: number }[],
  missing: number,
  moves: readonly Move[],
): Shares {
  const next = new Map(shares);
  let spare = awards.reduce((sum, { won }) => sum + won, 0) - missing;
  let standIns = 0;
  for (const { from, count, state } of moves) {
    const moved = Math.min(count, spare);
    if (moved <= 0) break;
    next.set(from, lose(next.get(from)!, moved, state));
    spare -= moved;
    if (state === 'lost') standIns += moved;
  }
  for (const { name, won, weight } of awards) {
    const share = gain(next.get(name) ?? { name, replicas: 0, weight }, won);
    const standing = Math.min(won, standIns);
    standIns -= standing;
    next.set(name, { ...share, weight, standIns: (share.standIns ?? 0) + standing });
  }
  return next;
}
