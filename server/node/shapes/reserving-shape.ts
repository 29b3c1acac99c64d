/** Applies `--system-reserved` and `--eviction-hard` to a simulated node, where they reduce what is allocatable. Pure. */
import { SIMULATED_MEMORY_BYTES } from '../../../node-agent/containers/simulated-runtime.js';
import type { Threshold } from '../../../node-agent/housekeeping/thresholds.js';
import { SIMULATED_DISK, type SimulatedShape } from '../../../node-agent/node/simulated-fleet.js';
import { valueOf } from '../../../schemas/meta/quantity.js';
import { reservedOf } from '../reserved-resources.js';

export function withReservation(
  { node, machine }: SimulatedShape,
  thresholds: readonly Threshold[] = [],
  requested?: Readonly<Record<string, string>>,
): SimulatedShape {
  const memoryBytes = machine?.memoryBytes ?? SIMULATED_MEMORY_BYTES;
  const diskBytes = valueOf(node?.capacity?.['ephemeral-storage'] ?? SIMULATED_DISK);
  const reserved = { ...reservedOf({ memoryBytes, diskBytes }, thresholds, requested), ...node?.reserved };
  return { ...(machine && { machine }), node: { ...node, reserved } };
}
