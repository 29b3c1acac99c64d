/**
 * Ends a move: it is completed if the map was switched, and undone otherwise. Any number of processes may do this at
 * once, at any time, even while the move is still running.
 */
import type { StoreType } from '../snapshot-store.js';
import { HOME, type Move, type StoreMap, updateMap } from './store-map.js';
import type { CopyState, MoveMark, StoreServer } from './store-server.js';

/** Returns the server with this name. Throws if it is not connected. */
export type Servers = (name: string) => StoreServer;

/** A running move writes the map more often than this. The time affects only how soon others end the move. */
export const ABANDONED_AFTER_MS = 10_000;

/**
 * Ends the move with this number, unless it has ended. `lost` names a server that is being removed; its leftover copy
 * is not deleted.
 */
export async function settleMove(servers: Servers, number: number, lost?: string): Promise<void> {
  // Written even if the move is decided, because a decision that was only read may not be replicated yet.
  const { move } = await updateMap(servers(HOME), (map) => decide(map, number));
  if (move?.number !== number) return;
  const [holder, other] = move.phase === 'switched' ? [move.to, move.from] : [move.from, move.to];
  await changeMark(servers(holder), move.type, number, (seen) => reopen(move, holder, seen));
  if (other !== lost) await changeMark(servers(other), move.type, number, () => 'gone');
  await updateMap(servers(HOME), (map) => (map.move?.number === number ? { ...map, move: undefined } : map));
}

function decide(map: StoreMap, number: number): StoreMap {
  const { move } = map;
  return move?.number === number && move.phase === 'copying' ? { ...map, move: { ...move, phase: 'undone' } } : map;
}

/** Throws if the copy is incomplete, so that the other one is kept. */
function reopen(move: Move, holder: string, seen: MoveMark): CopyState {
  const isOfMove = seen.move === move.number;
  const isComplete = isOfMove
    ? seen.state !== 'incoming' && seen.state !== 'gone'
    : seen.state === 'serving' && move.phase === 'undone';
  if (isComplete) return 'serving';
  throw new Error(
    `store server ${holder} has no complete copy of ${move.type}, because data was lost: restore a backup`,
  );
}

/** Changes a copy's state for a move. Returns false, and changes nothing, if a later move has marked the copy. */
export async function changeMark(
  server: StoreServer,
  type: StoreType,
  move: number,
  next: (seen: MoveMark) => CopyState,
): Promise<boolean> {
  // A swap fails only if the mark has advanced, which it does at most three times per move.
  for (;;) {
    const seen = await server.mark(type);
    if (seen.move > move) return false;
    if (await server.swapMark(type, seen, { move, state: next(seen) })) return true;
  }
}
