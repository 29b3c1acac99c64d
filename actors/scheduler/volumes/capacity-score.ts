/** The score of VolumeBinding: prefers the nodes where a pod's unbound claims leave the most storage free. */
import { chooseVolumes, type StorageNode, type UnboundClaim } from './volume-binding.js';

interface Use {
  readonly className: string;
  readonly requestedBytes: number;
  readonly totalBytes: number;
}

/** As in Kubernetes, existing volumes decide if any is chosen, and otherwise the capacities that drivers report. */
function usesOn(unbound: readonly UnboundClaim[], node: StorageNode): readonly Use[] {
  const choices = chooseVolumes(unbound, node);
  if (typeof choices === 'string') return [];
  const existing = choices.flatMap(({ claim: { className, bytes }, volume }) =>
    volume ? { className, requestedBytes: bytes, totalBytes: volume.bytes } : [],
  );
  if (existing.length > 0) return existing;
  const seen = new Set<string>();
  return unbound.flatMap(({ claim: { className, bytes }, capacities }) => {
    const capacity = capacities?.find((each) => each.bytes >= bytes && each.isWithin(node.labels));
    if (!capacity) return [];
    const totalBytes = seen.has(className) ? 0 : capacity.totalBytes; // The claims of a class share its capacity.
    seen.add(className);
    return { className, requestedBytes: bytes, totalBytes };
  });
}

/** Returns the percentage that stays free, averaged over the storage classes; 0 if nothing is known. */
export function capacityScore(unbound: readonly UnboundClaim[], node: StorageNode): number {
  const classes = [...Map.groupBy(usesOn(unbound, node), ({ className }) => className).values()];
  const free = classes.map((uses) => {
    const sum = (field: 'requestedBytes' | 'totalBytes') => uses.reduce((total, use) => total + use[field], 0);
    return Math.max(0, 100 - Math.floor((100 * sum('requestedBytes')) / Math.max(1, sum('totalBytes'))));
  });
  return free.length === 0 ? 0 : Math.round(free.reduce((a, b) => a + b) / free.length);
}
