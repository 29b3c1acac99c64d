/**
 * A slow, simple reference model of Kubernetes' scheduling rules, written from the documentation. It shares no code
 * with the scheduler that it checks. Rejections that precede node filtering are in volume-rules.ts.
 */
import { isCordonedAgainst, isPortTaken, isSelectedBy, repels } from './node-rules.js';
import type { Cluster, Node, Pod } from './objects.js';
import { whyBadCompany } from './pod-affinity.js';
import { whyNoRoom } from './resources.js';
import { whyUneven } from './topology-spread.js';
import { whyNoStorage } from './volume-rules.js';

export const CORDONED = 'node(s) were unschedulable';
export const OTHER_NODE = "node(s) didn't match the requested node name";
export const TAINTED = 'node(s) had untolerated taint(s)';
export const NOT_SELECTED = "node(s) didn't match Pod's node affinity/selector";
export const PORT_TAKEN = "node(s) didn't have free ports for the requested pod ports";

/**
 * Returns an empty list if the pod can run on the node, given the cluster's other pods. Otherwise returns the reasons
 * of the first rule that fails, in kube-scheduler's order and wording. A pod that is already bound is evaluated as if
 * it were not there. A pod with claims must have passed `refusal` first.
 */
export function whyNot(pod: Pod, node: Node, cluster: Cluster): readonly string[] {
  if (isCordonedAgainst(node, pod)) return [CORDONED];
  if (pod.spec.nodeName && pod.spec.nodeName !== node.metadata.name) return [OTHER_NODE];
  if (repels(node, pod)) return [TAINTED];
  if (!isSelectedBy(pod, node)) return [NOT_SELECTED];
  if (isPortTaken(pod, node, cluster)) return [PORT_TAKEN];
  const short = whyNoRoom(pod, node, cluster);
  if (short.length > 0) return short;
  const storage = whyNoStorage(pod, node, cluster);
  if (storage.length > 0) return storage;
  const uneven = whyUneven(pod, node, cluster);
  if (uneven) return [uneven];
  const company = whyBadCompany(pod, node, cluster);
  return company ? [company] : [];
}

/** Whether scheduling gates still block the pod. */
export const isGated = ({ spec }: Pod): boolean => (spec.schedulingGates ?? []).length > 0;

/**
 * Counts nodes per reason, as in `0/3 nodes are available: 1 Insufficient cpu, …`. Empty if any node accepts the pod.
 */
export function tally(pod: Pod, cluster: Cluster): ReadonlyMap<string, number> {
  const numbers = new Map<string, number>();
  for (const node of cluster.nodes) {
    const reasons = whyNot(pod, node, cluster);
    if (reasons.length === 0) return new Map();
    for (const reason of reasons) numbers.set(reason, (numbers.get(reason) ?? 0) + 1);
  }
  return numbers;
}
