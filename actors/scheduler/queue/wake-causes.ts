/** Maps the reasons why a pod is unschedulable to the cluster events that could make it schedulable. */
import type { NodeFacts } from '../facts/node-facts.js';

/** Cluster events, as bits of a mask. */
export const cause = {
  nodeAdded: 1,
  /** A node's labels or declared features changed. */
  nodeLabels: 2,
  /** A node's taints changed, or it was cordoned or uncordoned. */
  nodeTaints: 4,
  /** A node's allocatable resources increased. */
  nodeAllocatable: 8,
  nodeRemoved: 16,
  /** Capacity was freed: a bound pod was removed or resized, or a placement was cancelled. */
  podRemoved: 32,
  podAdded: 64,
  podLabels: 128,
  namespace: 256,
  volume: 512,
  /** The periodic retry, for events that no other cause covers. */
  time: 1024,
  /** A device was published or freed, or a class or taint changed. */
  device: 2048,
  /** A pod that was set aside may have changed. */
  recheck: 4096,
} as const;

export const ANY_CAUSE = 8191;

const {
  nodeAdded,
  nodeLabels,
  nodeTaints,
  nodeAllocatable,
  nodeRemoved,
  podRemoved,
  podAdded,
  podLabels,
  namespace,
  volume,
  device,
} = cause;
const CAPACITY = nodeAdded | nodeAllocatable | podRemoved;

/** The first matching pattern applies. A reason that matches none is woken by every event. */
const RULES: readonly (readonly [RegExp, number])[] = [
  [/^(Insufficient |Too many pods)/, CAPACITY],
  [/free ports/, nodeAdded | podRemoved],
  [/were unschedulable|untolerated taint/, nodeAdded | nodeTaints],
  [/node affinity\/selector|requested node name|required features/, nodeAdded | nodeLabels],
  [/anti-affinity rules/, nodeAdded | nodeLabels | podRemoved | podLabels | namespace],
  [/pod affinity rules/, nodeAdded | nodeLabels | podAdded | podRemoved | podLabels | namespace],
  [/topology spread/, nodeAdded | nodeLabels | nodeTaints | nodeRemoved | podAdded | podRemoved | podLabels],
  [/resourceclaim|all claims|device/, nodeAdded | nodeLabels | nodeAllocatable | volume | device],
  [/volume|claim|disk|free storage/i, nodeAdded | nodeLabels | podRemoved | volume],
];

const cache = new Map<string, number>();
const KNOWN_MAX = 1_000;

function wakeCausesOfReason(reason: string): number {
  let wakeCauses = cache.get(reason);
  if (wakeCauses === undefined) {
    wakeCauses = RULES.find(([pattern]) => pattern.test(reason))?.[1] ?? ANY_CAUSE;
    if (cache.size >= KNOWN_MAX) cache.clear();
    cache.set(reason, wakeCauses);
  }
  return wakeCauses;
}

/** Returns the events that may help a pod declined for these reasons. Always includes `nodeAdded`. */
export function wakeCausesOf(reasons: Readonly<Record<string, number>>): number {
  let wakeCauses = nodeAdded;
  for (const reason in reasons) wakeCauses |= wakeCausesOfReason(reason);
  return wakeCauses;
}

function hasGrown(before: NodeFacts, after: NodeFacts): boolean {
  if (after.cpuMillis > before.cpuMillis || after.memoryBytes > before.memoryBytes || after.pods > before.pods)
    return true;
  for (const resource in after.others) {
    if ((after.others[resource] ?? 0) > (before.others[resource] ?? 0)) return true;
  }
  return false;
}

const differ = (a: unknown, b: unknown): boolean => a !== b && JSON.stringify(a) !== JSON.stringify(b);

/** Returns the events that a node change represents, or 0 if it cannot help any pod. */
export function causesOfNode(before: NodeFacts | undefined, after: NodeFacts | undefined): number {
  if (!before) return after ? nodeAdded : 0;
  if (!after) return nodeRemoved;
  let causes = 0;
  if (differ(before.labels, after.labels) || differ(before.features, after.features)) causes |= nodeLabels;
  if (before.unschedulable !== after.unschedulable || differ(before.taints, after.taints)) causes |= nodeTaints;
  if (before.isOutdated && !after.isOutdated) causes |= nodeAdded;
  if (hasGrown(before, after)) causes |= nodeAllocatable;
  return causes;
}
