/**
 * Required pod affinity and anti-affinity.
 * https://kubernetes.io/docs/concepts/scheduling-eviction/assign-pod-node/#inter-pod-affinity-and-anti-affinity
 * Where the page is not specific, this follows kube-scheduler: an existing pod satisfies affinity only if it matches
 * all terms.
 */
import {
  type Cluster,
  labelOf,
  labelsOf,
  namespaceOf,
  type Node,
  type Pod,
  type PodAffinityTerm,
  podsOn,
} from './objects.js';
import { selects, withOwnLabels } from './selectors.js';

export const NO_AFFINITY = "node(s) didn't match pod affinity rules";
export const ANTI_AFFINITY = "node(s) didn't match pod anti-affinity rules";
export const EXISTING_ANTI_AFFINITY = "node(s) didn't satisfy existing pods anti-affinity rules";

/** Whether the term lists or selects the namespace. If it has neither field, only the owner's namespace matches. */
function isInNamespacesOf(term: PodAffinityTerm, owner: Pod, namespace: string, cluster: Cluster): boolean {
  const { namespaces = [], namespaceSelector } = term;
  if (namespaces.length === 0 && !namespaceSelector) return namespace === namespaceOf(owner);
  if (namespaces.includes(namespace)) return true;
  const found = cluster.namespaces.find(({ metadata }) => metadata.name === namespace);
  return selects(namespaceSelector, found ? labelsOf(found) : {});
}

/** Whether the term of `owner` matches `other`, regardless of topology. */
function speaksOf(term: PodAffinityTerm, owner: Pod, other: Pod, cluster: Cluster): boolean {
  const { labelSelector, matchLabelKeys, mismatchLabelKeys } = term;
  const selector = withOwnLabels(labelSelector, labelsOf(owner), matchLabelKeys, mismatchLabelKeys);
  return isInNamespacesOf(term, owner, namespaceOf(other), cluster) && selects(selector, labelsOf(other));
}

const affinityOf = ({ spec }: Pod): readonly PodAffinityTerm[] =>
  spec.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
const antiAffinityOf = ({ spec }: Pod): readonly PodAffinityTerm[] =>
  spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];

/** Nodes without the label belong to no domain, so they do not share one. */
function shareDomain(a: Node, b: Node, topologyKey: string): boolean {
  const value = labelOf(labelsOf(a), topologyKey);
  return value !== undefined && value === labelOf(labelsOf(b), topologyKey);
}

interface Placed {
  readonly pod: Pod;
  readonly node: Node;
}

const placedPods = (cluster: Cluster, except: Pod): Placed[] =>
  cluster.nodes.flatMap((node) => podsOn(node, cluster, except).map((pod) => ({ pod, node })));

function lacksCompany(pod: Pod, node: Node, placed: readonly Placed[], cluster: Cluster): boolean {
  const terms = affinityOf(pod);
  const isMeant = (other: Pod) => terms.every((term) => speaksOf(term, pod, other, cluster));
  if (terms.some(({ topologyKey }) => labelOf(labelsOf(node), topologyKey) === undefined)) return true;
  const company = placed.filter((other) => isMeant(other.pod));
  const isNear = (topologyKey: string) => company.some((other) => shareDomain(other.node, node, topologyKey));
  if (terms.every(({ topologyKey }) => isNear(topologyKey))) return false;
  // The first pod of a group may go anywhere, if it matches its own terms and no matching pod is in any domain.
  const isSomewhere = company.some((other) =>
    terms.some(({ topologyKey }) => labelOf(labelsOf(other.node), topologyKey) !== undefined),
  );
  return isSomewhere || !isMeant(pod);
}

export function whyBadCompany(pod: Pod, node: Node, cluster: Cluster): string | undefined {
  const placed = placedPods(cluster, pod);
  const near = (topologyKey: string) => placed.filter((other) => shareDomain(other.node, node, topologyKey));
  if (affinityOf(pod).length > 0 && lacksCompany(pod, node, placed, cluster)) return NO_AFFINITY;
  for (const term of antiAffinityOf(pod)) {
    if (near(term.topologyKey).some((other) => speaksOf(term, pod, other.pod, cluster))) return ANTI_AFFINITY;
  }
  for (const other of placed) {
    const minds = antiAffinityOf(other.pod).some(
      (term) => shareDomain(other.node, node, term.topologyKey) && speaksOf(term, other.pod, pod, cluster),
    );
    if (minds) return EXISTING_ANTI_AFFINITY;
  }
  return undefined;
}
