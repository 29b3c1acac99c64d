/** Expresses a node's pods relative to those that its agent already has, and restores the whole list. Pure. */
import type { Pod } from '../meta/object.js';
import type { DesiredPods, PodDifference } from './node-link.js';
import { digestOfPod } from './session-digests.js';

export function subtractPods({ pods, ...position }: DesiredPods, knownDigests: readonly string[]): PodDifference {
  const unmatched = new Map(knownDigests.map((digest, index) => [digest, index]));
  const added = pods.filter((pod) => !unmatched.delete(digestOfPod(pod)));
  return { ...position, added, outdated: [...unmatched.values()], total: pods.length };
}

/**
 * `known` are the pods whose digests the agent sent, in that order. Returns undefined if the result is not the whole
 * list, because the agent would stop the missing pods.
 */
export function restorePods(difference: PodDifference, known: readonly Pod[]): DesiredPods | undefined {
  const { added, outdated, total, ...position } = difference;
  const dropped = new Set(outdated);
  const pods = [...known.filter((_, index) => !dropped.has(index)), ...added];
  return pods.length === total ? { ...position, pods } : undefined;
}
