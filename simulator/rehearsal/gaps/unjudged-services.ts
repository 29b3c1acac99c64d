/** Finds the Services that a question may harm in a way that no run shows. Pure. */
import { containsLabels } from '../../../schemas/meta/label-selector.js';
import { keyOfObject, type KubeObject, type Service } from '../../../schemas/meta/object.js';
import { ENDPOINT_NODES, idOf, listAnnotated, type Question } from '../model/cluster-copy.js';
import type { ClusterState } from '../model/cluster-state.js';
import { type Doubt, doubt } from '../model/doubts.js';
import { isPerNode, namespaceOf, type Workload } from '../model/workloads.js';

const MEMBER_LABELS = ['statefulset.kubernetes.io/pod-name', 'apps.kubernetes.io/pod-index'];

/** A Service that depends on certain pods, and not only on enough of them. */
interface Dependence {
  readonly reason: string;
  readonly nodes: readonly string[];
  readonly workloads: readonly Workload[];
}

function findDependence(service: Service, neighbors: readonly Workload[], state: ClusterState): Dependence | undefined {
  const { selector = {}, internalTrafficPolicy } = service.spec ?? {};
  if (Object.keys(selector).length === 0) {
    const reason = 'has no selector, so its endpoints may not follow their pods';
    return { reason, nodes: listAnnotated(service, ENDPOINT_NODES), workloads: neighbors };
  }
  const isForMember = MEMBER_LABELS.some((label) => label in selector);
  if (!isForMember && internalTrafficPolicy !== 'Local') return undefined;
  const podsOf = (workload: Workload) =>
    state.serving(workload).filter(({ metadata }) => containsLabels(selector, metadata.labels));
  const workloads = neighbors.filter((workload) => !isPerNode(workload) && podsOf(workload).length > 0);
  const reason = isForMember
    ? 'selects one pod of a StatefulSet, so it is down whenever that pod is'
    : 'has the internalTrafficPolicy Local, so it fails on a node that its pods have left';
  return { reason, nodes: workloads.flatMap(podsOf).map(({ spec }) => spec.nodeName!), workloads };
}

/** `rollouts` are the objects of the question whose templates change. */
export function findUnjudgedServices(question: Question, initial: ClusterState, rollouts: readonly KubeObject[]): Doubt[] {
  const byNamespace = Map.groupBy(initial.workloads.all.values(), namespaceOf);
  const rolled = new Set(rollouts.map(idOf));

  function isAffected({ metadata }: Service, { nodes, workloads }: Dependence): boolean {
    if (nodes.length === 0) return false;
    if ('nodes' in question) return nodes.some((node) => question.nodes.includes(node));
    if (question.action === 'weakest') return !question.namespace || question.namespace === metadata.namespace;
    return workloads.some(({ id }) => rolled.has(id));
  }

  return [...initial.of<Service>('services').values()].flatMap((service) => {
    const dependence = findDependence(service, byNamespace.get(service.metadata.namespace!) ?? [], initial);
    if (!dependence || !isAffected(service, dependence)) return [];
    return [doubt('service', idOf(service), `Service ${keyOfObject(service)} ${dependence.reason}`)];
  });
}
