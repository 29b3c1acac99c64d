/**
 * Required (DoNotSchedule) topology spread constraints.
 * https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/
 */
import { isSelectedBy, repels } from './node-rules.js';
import {
  type Cluster,
  labelOf,
  labelsOf,
  namespaceOf,
  type Node,
  type Pod,
  podsOn,
  type SpreadConstraint,
} from './objects.js';
import { selects, withOwnLabels } from './selectors.js';

export const UNEVEN = "node(s) didn't match pod topology spread constraints";
export const NO_DOMAIN = "node(s) didn't match pod topology spread constraints (missing required label)";

const domainOf = (node: Node, { topologyKey }: SpreadConstraint): string | undefined =>
  labelOf(labelsOf(node), topologyKey);

/** A node counts only if it has all topology keys and is eligible under nodeAffinityPolicy and nodeTaintsPolicy. */
function countsFor(constraint: SpreadConstraint, all: readonly SpreadConstraint[], pod: Pod, node: Node): boolean {
  const { nodeAffinityPolicy = 'Honor', nodeTaintsPolicy = 'Ignore' } = constraint;
  if (all.some((other) => domainOf(node, other) === undefined)) return false;
  if (nodeAffinityPolicy === 'Honor' && !isSelectedBy(pod, node)) return false;
  return nodeTaintsPolicy === 'Ignore' || !repels(node, pod);
}

export function whyUneven(pod: Pod, node: Node, cluster: Cluster): string | undefined {
  const hard = (pod.spec.topologySpreadConstraints ?? []).filter(
    ({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule',
  );
  for (const constraint of hard) {
    const domain = domainOf(node, constraint);
    if (domain === undefined) return NO_DOMAIN;
    const selector = withOwnLabels(constraint.labelSelector, labelsOf(pod), constraint.matchLabelKeys);
    const matches = (other: Pod) => selects(selector, labelsOf(other));
    const counts = new Map<string, number>();
    for (const other of cluster.nodes) {
      if (!countsFor(constraint, hard, pod, other)) continue;
      const matching = podsOn(other, cluster, pod).filter(
        (running) =>
          running.metadata.deletionTimestamp === undefined &&
          namespaceOf(running) === namespaceOf(pod) &&
          matches(running),
      );
      const value = domainOf(other, constraint)!;
      counts.set(value, (counts.get(value) ?? 0) + matching.length);
    }
    const isEnough = counts.size >= (constraint.minDomains ?? 1);
    const globalMinimum = isEnough ? Math.min(...counts.values()) : 0;
    const afterwards = (counts.get(domain) ?? 0) + (matches(pod) ? 1 : 0);
    if (afterwards - globalMinimum > constraint.maxSkew) return UNEVEN;
  }
  return undefined;
}
