/** What may change the answer for a pod that nobody takes: each filter's reasons name the events that could make it agree. Pure. */
import type { NodeFacts } from '../facts/node-facts.js';

/** Events, as bits. */
export const cause = {
  nodeAdded: 1,
  /** And what its agent can do. */
  nodeLabels: 2,
  /** Taints and cordons. */
  nodeTaints: 4,
  /** More allocatable. */
  nodeAllocatable: 8,
  nodeRemoved: 16,
  /** A bound pod has gone, and what it took is free. */
  podRemoved: 32,
  podAdded: 64,
  podLabels: 128,
  namespace: 256,
  volume: 512,
  /** Once in a while, for what nobody foresaw. */
  time: 1024,
} as const;

export const ANY_CAUSE = 2047;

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
} = cause;
const CAPACITY = nodeAdded | nodeAllocatable | podRemoved;

/** The first that matches speaks. A reason that nobody knows is woken by anything. */
const RULES: readonly (readonly [RegExp, number])[] = [
  [/^(Insufficient |Too many pods)/, CAPACITY],
  [/free ports/, nodeAdded | podRemoved],
  [/were unschedulable|untolerated taint/, nodeAdded | nodeTaints],
  [/node affinity\/selector|requested node name|required features/, nodeAdded | nodeLabels],
  [/anti-affinity rules/, nodeAdded | nodeLabels | podRemoved | podLabels | namespace],
  [/pod affinity rules/, nodeAdded | nodeLabels | podAdded | podRemoved | podLabels | namespace],
  [/topology spread/, nodeAdded | nodeLabels | nodeTaints | nodeRemoved | podAdded | podRemoved | podLabels],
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

/** The events that may help a pod which was declined for these reasons; without any (no nodes at all), new nodes. */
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

/** What became of a node, as bits. 0: nothing that could help a pod. */
export function causesOfNode(before: NodeFacts | undefined, after: NodeFacts | undefined): number {
  if (!before) return after ? nodeAdded : 0;
  if (!after) return nodeRemoved;
  let causes = 0;
  if (differ(before.labels, after.labels) || differ(before.features, after.features)) causes |= nodeLabels;
  if (before.unschedulable !== after.unschedulable || differ(before.taints, after.taints)) causes |= nodeTaints;
  if (hasGrown(before, after)) causes |= nodeAllocatable;
  return causes;
}
