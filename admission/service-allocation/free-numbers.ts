/** Finds unused numbers in a range without keeping a free list. */
import type { Random } from '../../runtime/process/random.js';

/** After this many random probes the range is probably almost full, so it is scanned. */
const PROBES = 16;

/**
 * Yields free numbers in [`from`, `to`): random probes first, then a scan from a random offset, so that a full range is
 * detected.
 */
export function* freeNumbers(
  from: number,
  to: number,
  isTaken: (number: number) => boolean,
  random: Random,
): Generator<number, void> {
  const size = to - from;
  if (size <= 0) return;
  const anyOffset = () => Math.floor(random.next() * size);
  for (let i = 0; i < PROBES; i++) {
    const number = from + anyOffset();
    if (!isTaken(number)) yield number;
  }
  const start = anyOffset();
  for (let i = 0; i < size; i++) {
    const number = from + ((start + i) % size);
    if (!isTaken(number)) yield number;
  }
}
