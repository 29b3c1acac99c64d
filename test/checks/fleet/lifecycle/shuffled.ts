/** A seeded shuffle. */
import type { SeededRandom } from '../../../../simulator/world/seeded-random.js';

export function shuffled<T>(all: readonly T[], random: SeededRandom): readonly T[] {
  return all
    .map((one) => [random.next(), one] as const)
    .toSorted(([a], [b]) => a - b)
    .map(([, one]) => one);
}
