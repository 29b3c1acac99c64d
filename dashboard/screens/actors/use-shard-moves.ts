import { useEffect, useState } from 'react';
import type { HostItem } from '../../../schemas/chaos/actors-api.js';
import { NO_MOVES, type ShardMoves, trackMoves } from './shard-moves.js';
import { type Items, itemsOf } from './use-items.js';

/** The moves since the screen was opened. */
export function useShardMoves(items: Items<HostItem> | undefined): ShardMoves {
  const [moves, setMoves] = useState(NO_MOVES);
  useEffect(() => {
    const [groups, nowMs] = [itemsOf(items, 'shards'), Date.now()];
    if (groups.length > 0) setMoves((before) => trackMoves(before, groups, nowMs));
  }, [items]);
  return moves;
}
