/** Follows shards from host to host, by comparing the hosts' successive reports. Pure. */
import type { ShardGroup } from '../../../schemas/chaos/actors-api.js';

export interface Shard {
  readonly type: string;
  readonly slot: number;
}

interface OwnedShard extends Shard {
  readonly host: string;
  readonly epoch: number;
}

export interface ShardMove {
  readonly from: string;
  /** Undefined while no host reports the shards. */
  readonly to: string | undefined;
  readonly shards: readonly Shard[];
}

export interface CompletedMove extends ShardMove {
  readonly to: string;
  /** When the first shard arrived. */
  readonly timeMs: number;
}

export interface ShardMoves {
  /** The last known owner of each shard. */
  readonly owners: ReadonlyMap<string, OwnedShard>;
  readonly pending: readonly ShardMove[];
  /** Newest first. */
  readonly completed: readonly CompletedMove[];
}

export const NO_MOVES: ShardMoves = { owners: new Map(), pending: [], completed: [] };

const MOVES_MAX = 6;
/** A host claims the shards of one failover in several rounds. */
const SAME_MOVE_MS = 10_000;

export const shardName = ({ type, slot }: Shard): string => `${type}#${slot}`;

export function trackMoves(before: ShardMoves, groups: readonly ShardGroup[], nowMs: number): ShardMoves {
  const current = ownersOf(groups);
  const slotsByType = new Map(groups.map(({ type, slots }) => [type, slots]));
  const existing = [...before.owners].filter(([, { type, slot }]) => slot < (slotsByType.get(type) ?? 0));
  const departed = existing.filter(([name, { host }]) => current.get(name)?.host !== host).map(([, shard]) => shard);
  const moves = groupByRoute(departed, current);
  let { completed } = before;
  for (const { to, ...move } of moves)
    if (to !== undefined) completed = addMove(completed, { ...move, to, timeMs: nowMs });
  return { owners: new Map([...existing, ...current]), pending: moves.filter(({ to }) => to === undefined), completed };
}

/** During a handover, two hosts may report the same shard. The later claim has the higher epoch. */
function ownersOf(groups: readonly ShardGroup[]): Map<string, OwnedShard> {
  const claims = groups.flatMap(({ host, type, shards }) =>
    shards.map(([slot, epoch]) => ({ host, type, slot, epoch })),
  );
  return new Map(claims.sort((a, b) => a.epoch - b.epoch).map((shard) => [shardName(shard), shard]));
}

function groupByRoute(departed: readonly OwnedShard[], current: ShardMoves['owners']): ShardMove[] {
  const destinationOf = (shard: Shard): string | undefined => current.get(shardName(shard))?.host;
  const routes = Map.groupBy(departed, (shard) => JSON.stringify([shard.host, destinationOf(shard)]));
  return Array.from(routes.values(), (shards) => ({ from: shards[0]!.host, to: destinationOf(shards[0]!), shards }));
}

function addMove(moves: readonly CompletedMove[], move: CompletedMove): readonly CompletedMove[] {
  const same = moves.find(
    ({ from, to, timeMs }) => from === move.from && to === move.to && move.timeMs - timeMs < SAME_MOVE_MS,
  );
  if (!same) return [move, ...moves].slice(0, MOVES_MAX);
  const shards = new Map([...same.shards, ...move.shards].map((shard) => [shardName(shard), shard]));
  return moves.with(moves.indexOf(same), { ...same, shards: [...shards.values()] });
}
