/** The operations that only pods support: bind and evict. */
import { type ErrorSubject, ConflictError } from '../../schemas/errors.js';
import type { Bind, Evict } from '../../schemas/messages/resource.js';
import { setCondition } from '../../schemas/meta/conditions.js';
import type { Condition, KubeObject } from '../../schemas/meta/object.js';
import { formatTime } from '../../schemas/meta/time.js';

/**
 * Returns the pod bound to the node, or the same object if it already is. Throws ConflictError if the UID differs or
 * the pod is bound elsewhere, terminating or has scheduling gates.
 */
export function bindPod(
  pod: KubeObject,
  { uid, node, labels, annotations }: Bind,
  about: ErrorSubject,
  nowMs: number,
): KubeObject {
  if (pod.metadata.uid !== uid) {
    throw new ConflictError(
      about,
      `Precondition failed: UID in precondition: ${uid}, UID in object meta: ${pod.metadata.uid}`,
    );
  }
  const spec = pod['spec'] as { nodeName?: string; schedulingGates?: unknown[] };
  if (spec.nodeName === node) return pod;
  if (spec.nodeName)
    throw new ConflictError(about, `pod ${about.name} is already assigned to node ${JSON.stringify(spec.nodeName)}`);
  if (pod.metadata.deletionTimestamp)
    throw new ConflictError(about, `pod ${about.name} is being deleted, cannot be assigned to a host`);
  if (spec.schedulingGates?.length)
    throw new ConflictError(about, `pod ${about.name} has non-empty .spec.schedulingGates`);
  const scheduled: Condition = { type: 'PodScheduled', status: 'True', observedGeneration: pod.metadata.generation };
  const conditions = setCondition(pod['status']?.conditions, scheduled, formatTime(nowMs));
  const metadata = { ...pod.metadata };
  if (labels) metadata.labels = { ...metadata.labels, ...labels };
  if (annotations) metadata.annotations = { ...metadata.annotations, ...annotations };
  return { ...pod, metadata, spec: { ...spec, nodeName: node }, status: { ...withoutNomination(pod), conditions } };
}

/** A bound pod no longer needs its nomination. */
function withoutNomination({ status }: KubeObject): Record<string, unknown> {
  if (status?.nominatedNodeName === undefined) return status;
  const { nominatedNodeName: _, ...rest } = status;
  return rest;
}

/** Returns the pod with a DisruptionTarget condition that gives the reason for the eviction. */
export function markPodEvicted(pod: KubeObject, { reason, message }: Evict, nowMs: number): KubeObject {
  const target: Condition = {
    type: 'DisruptionTarget',
    status: 'True',
    reason,
    message,
    observedGeneration: pod.metadata.generation,
  };
  const conditions = setCondition(pod['status']?.conditions, target, formatTime(nowMs));
  return { ...pod, status: { ...pod['status'], conditions } };
}
