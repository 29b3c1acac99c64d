/**
 * Shuffle sharding: assigns each flow a few of its priority level's queues. Two flows rarely share all their queues, so
 * one that floods its own does not block the others.
 */
import { hashOf } from '../../runtime/snapshots/slots.js';

/** The output function of splitmix32, a pseudo-random generator. */
function splitMix(state: number): number {
  let next = Math.imul(state ^ (state >>> 16), 0x21f0aaad);
  next = Math.imul(next ^ (next >>> 15), 0x735a2d97);
  return (next ^ (next >>> 15)) >>> 0;
}

/** Returns distinct queue numbers below `queues`. The result is deterministic for a flow. */
export function shuffleShard(flow: string, queues: number, handSize: number): readonly number[] {
  const hand = new Set<number>();
  let state = hashOf(flow);
  while (hand.size < Math.min(handSize, queues)) {
    state = (state + 0x9e3779b9) | 0;
    hand.add(splitMix(state) % queues);
  }
  return [...hand];
}
