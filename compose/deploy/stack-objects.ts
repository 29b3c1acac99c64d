/** Tells which objects belong to a stack, to one of its services, or to the current version of a workload. Pure. */
import { COPY_OF_ANNOTATION } from '../../schemas/federation/site-copies.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { controllerOf, type KubeObject, type Pod } from '../../schemas/meta/object.js';
import { stackAnnotations, stackLabels, toLabelValue } from '../../schemas/stacks/stack-labels.js';
import type { Manifest } from '../convert/conversion.js';
import { FIELD_MANAGER, type Kind, namespaceManager, WORKLOAD_KINDS } from './stack-api.js';

type Described = Manifest | KubeObject;

export const selectorOf = (stack: string) => ({ labelSelector: `${stackLabels.stack}=${toLabelValue(stack)}` });

/** Controllers copy the label to the objects that they create, which are theirs to delete. */
export const belongsTo = (stack: string, object: KubeObject): boolean =>
  object.metadata.labels?.[stackLabels.stack] === toLabelValue(stack) && !object.metadata.ownerReferences?.length;

/** Whether `deploy` has written the object. The label does not show that, because `kubectl expose` and users copy it. */
export function isDeployedBy(stack: string, object: KubeObject): boolean {
  const wanted = object.kind === 'Namespace' ? namespaceManager(stack) : FIELD_MANAGER;
  const entries = (object.metadata.managedFields ?? []) as readonly { manager?: string }[];
  return belongsTo(stack, object) && entries.some(({ manager }) => manager === wanted);
}

export const isExternal = ({ metadata }: KubeObject): boolean =>
  metadata.annotations?.[stackAnnotations.external] !== undefined;

/** A site's copy has the labels of its original, but is no service or volume of its own. */
export const isSiteCopy = ({ metadata }: KubeObject): boolean =>
  metadata.annotations?.[COPY_OF_ANNOTATION] !== undefined;

export const isWorkload = ({ kind }: Described): boolean => WORKLOAD_KINDS.includes(kind as Kind);

/**
 * Removed workloads and Services go first, because a renamed service needs their ports and volumes. Other objects go
 * last, because the old pods use them.
 */
export const goesFirst = (object: KubeObject): boolean => isWorkload(object) || object.kind === 'Service';

/** Returns the name of the Compose service as the file spells it, or undefined for an object that services share. */
export const serviceOf = ({ metadata }: Described): string | undefined =>
  metadata.annotations?.[stackAnnotations.service] ?? metadata.labels?.[stackLabels.service];

/** Such as `Deployment/web`. Unique within a namespace. */
export const idOf = ({ kind, metadata }: Described): string => `${kind}/${metadata.name}`;

export const isTerminating = ({ metadata }: KubeObject): boolean => metadata.deletionTimestamp !== undefined;

export const hasCondition = ({ status }: KubeObject, type: string): boolean =>
  ((status?.conditions ?? []) as { type: string; status: string }[]).some(
    (condition) => condition.type === type && condition.status === 'True',
  );

/** Returns the pods' controller for the workload's current template: the workload itself, or one of its ReplicaSets. */
export function currentOwner(workload: KubeObject, replicaSets: readonly KubeObject[]): KubeObject | undefined {
  if (workload.kind !== 'Deployment') return workload;
  return replicaSets.find((set) => {
    if (controllerOf(set)?.uid !== workload.metadata.uid) return false;
    const { metadata, spec } = set['spec'].template;
    const { 'pod-template-hash': _, ...labels } = metadata.labels;
    return deepEqual({ metadata: { ...metadata, labels }, spec }, workload['spec'].template);
  });
}

/** Whether a pod was created from the current template. `owner` is the result of `currentOwner`. */
export function isCurrent(pod: Pod, owner: KubeObject | undefined): boolean {
  if (!owner || controllerOf(pod)?.uid !== owner.metadata.uid) return false;
  const generation = owner.metadata.annotations?.['deprecated.daemonset.template.generation'];
  return owner.kind !== 'DaemonSet' || pod.metadata.labels?.['pod-template-generation'] === generation;
}

/** The number of pods that should run. Undefined until the controller of a DaemonSet has counted its nodes. */
export function wantedPods({ kind, metadata, spec, status }: KubeObject): number | undefined {
  if (kind === 'Deployment') return spec.replicas ?? 1;
  if (kind === 'Job') return Math.min(spec.parallelism ?? 1, spec.completions ?? Number.POSITIVE_INFINITY);
  return (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0) ? status.desiredNumberScheduled : undefined;
}
