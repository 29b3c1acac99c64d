/** Finds the Services that a question may harm in a way that no run shows. Pure. */
import { containsLabels } from '../../../schemas/meta/label-selector.js';
import { keyOf, keyOfObject, type KubeObject, type Pod, type Service } from '../../../schemas/meta/object.js';
import {
  ENDPOINT_PODS,
  hasManualEndpoints,
  idOf,
  listAnnotated,
  type ObjectStep,
  type Question,
} from '../model/cluster-copy.js';
import type { ClusterState } from '../model/cluster-state.js';
import { type Doubt, doubt } from '../model/doubts.js';
import { isPerNode } from '../model/workloads.js';

const POD_NAME = 'statefulset.kubernetes.io/pod-name';
const POD_INDEX = 'apps.kubernetes.io/pod-index';

/** `rollouts` are the objects of the question whose templates change. */
export function findUnjudgedServices(
  question: Question,
  initial: ClusterState,
  rollouts: readonly KubeObject[],
): Doubt[] {
  const stopped = [...initial.of<Pod>('pods').values()]
    .filter((pod) => initial.isServing(pod))
    .filter(stopsPod(question, initial, rollouts));
  const byNamespace = Map.groupBy(stopped, ({ metadata }) => metadata.namespace);
  const byKey = new Map(stopped.map((pod) => [keyOfObject(pod), pod]));

  function describeManual(service: Service): string | false {
    if (service.metadata.annotations?.[ENDPOINT_PODS] === undefined)
      return byNamespace.has(service.metadata.namespace) && 'has no selector, and its EndpointSlices were not read';
    const losesPod = listAnnotated(service, ENDPOINT_PODS).some((key) => byKey.has(key));
    return losesPod && 'has no selector, so its endpoints may not follow their pods';
  }

  function describeSelective({ metadata: { namespace }, spec }: Service): string | false {
    const { selector = {}, internalTrafficPolicy } = spec ?? {};
    const isForMember = POD_NAME in selector || POD_INDEX in selector;
    if (!isForMember && internalTrafficPolicy !== 'Local') return false;
    const named = selector[POD_NAME];
    const candidates = named === undefined ? (byNamespace.get(namespace) ?? []) : [byKey.get(keyOf(namespace, named))];
    const isLost = (pod: Pod | undefined): boolean =>
      !!pod &&
      containsLabels(selector, pod.metadata.labels) &&
      !isPerNode(initial.workloads.byUid.get(pod.metadata.uid)!);
    if (!candidates.some(isLost)) return false;
    return isForMember
      ? 'selects one pod of a StatefulSet, so it is down whenever that pod is'
      : 'has the internalTrafficPolicy Local, so it fails on a node that its pods have left';
  }

  return [...initial.of<Service>('services').values()].flatMap((service) => {
    const reason = hasManualEndpoints(service) ? describeManual(service) : describeSelective(service);
    return reason ? [doubt('service', idOf(service), `Service ${keyOfObject(service)} ${reason}`)] : [];
  });
}

/** Returns whether the question may stop a pod. */
function stopsPod(question: Question, initial: ClusterState, rollouts: readonly KubeObject[]): (pod: Pod) => boolean {
  if ('nodes' in question) return ({ spec }) => question.nodes.includes(spec.nodeName!);
  if (question.action === 'weakest')
    return ({ metadata }) => !question.namespace || question.namespace === metadata.namespace;
  const changed = question.action === 'delete' ? question.objects : [...rollouts, ...listScaledDown(question, initial)];
  const ids = new Set(changed.map(idOf));
  return (pod) =>
    ids.has(idOf(pod)) ||
    ids.has(`node/${pod.spec.nodeName}`) ||
    ids.has(initial.workloads.byUid.get(pod.metadata.uid)!.id);
}

function listScaledDown({ objects }: ObjectStep, { workloads }: ClusterState): KubeObject[] {
  return objects.filter((it) => it['spec']?.replicas < workloads.all.get(idOf(it))?.object?.['spec']?.replicas);
}
