/** Finds the consequences of an applied or deleted object that a run cannot show. Pure. */
import { kindOfObject } from '../../schemas/kind-registry.js';
import { keyOfObject, type KubeObject, type Pod, type PodTemplateSpec } from '../../schemas/meta/object.js';
import { objectsOf, type ObjectStep } from './model/cluster-copy.js';
import type { ClusterState } from './model/cluster-state.js';
import { WORKLOAD_TYPES } from './model/workloads.js';

const ALWAYS = [...WORKLOAD_TYPES, 'poddisruptionbudgets.policy'];
/** A change to another type can harm pods later, or from within. */
const PREDICTED_TYPES = {
  create: [...ALWAYS, 'pods', 'namespaces', 'serviceaccounts', 'persistentvolumes', 'persistentvolumeclaims'],
  update: ALWAYS,
  delete: [...ALWAYS, 'pods', 'nodes', 'resourcequotas'],
};

const templateOf = (object: KubeObject | undefined): PodTemplateSpec | undefined =>
  object?.kind === 'Pod' ? (object as Pod) : object?.['spec']?.template;

function containersOf(object: KubeObject | undefined) {
  const spec = templateOf(object)?.spec;
  return [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])];
}

/** What Services and NetworkPolicies can refer to. */
const labelsAndPortsOf = (object: KubeObject | undefined): string[] => [
  ...Object.entries(templateOf(object)?.metadata?.labels ?? {}).map(([name, value]) => `label ${name}=${value}`),
  ...containersOf(object)
    .flatMap(({ ports }) => ports ?? [])
    .flatMap(({ name, containerPort, protocol }) => [
      `port ${containerPort}/${protocol}`,
      ...(name ? [`port ${name}`] : []),
    ]),
];

export function findChangeDoubts(action: ObjectStep['action'], object: KubeObject, initial: ClusterState): string[] {
  const [{ type }, key] = [kindOfObject(object)!, keyOfObject(object)];
  const old = initial.of(type).get(key);
  if (!PREDICTED_TYPES[action === 'delete' ? action : old ? 'update' : 'create'].includes(type))
    return [`not everything that depends on ${object.kind} ${key} is simulated`];
  const kept = new Set(labelsAndPortsOf(object));
  return labelsAndPortsOf(old)
    .filter((it) => !kept.has(it))
    .map((it) => `the pods of ${object.kind} ${key} lose the ${it}, which a Service or NetworkPolicy may use`);
}

/** Returns the images of `objects` that no ready pod runs. */
export function findNewImages(objects: readonly KubeObject[], initial: ClusterState): string[] {
  const imagesOf = (all: readonly KubeObject[]) =>
    new Set(all.flatMap(containersOf).flatMap(({ image }) => image ?? []));
  const running = imagesOf(objectsOf<Pod>(initial.copy, 'pods').filter((pod) => initial.isServing(pod)));
  return [...imagesOf(objects)].filter((image) => !running.has(image));
}
