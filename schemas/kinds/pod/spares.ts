/**
 * A spare is a pod that waits on another node of a site to take over from its primary. It has neither the primary's
 * labels nor its owner, so no selector of the workload finds it. Pure.
 */
import type { Labels } from '../../meta/label-selector.js';
import type { ObjectMeta, OwnerReference, Pod } from '../../meta/object.js';

/** Has the value `true`. Admission lets only the healing controller set it. */
export const SPARE_LABEL = 'troupe.dev/spare';
/** Holds the `Primary` in JSON. */
export const PRIMARY_ANNOTATION = 'troupe.dev/spare-of';
/** A pod or a workload with this annotation gets no spare, whatever its value. */
export const NO_SPARE_ANNOTATION = 'troupe.dev/no-spare';
export const HEALING_CONTROLLER = 'site-healing-controller';
/** Declared by an agent that answers its neighbors and holds spares back. Any other agent would start them. */
export const HEALING_FEATURE = 'TroupeSiteHealing';

/** True while the spare is started. */
export const SPARE_CONDITION = 'troupe.dev/SpareStarted';
export type StartReason = 'PrimaryNodeLost' | 'PrimaryNotReady';
/** The reason of that condition, and of the waiting containers, once the spare could start offline. */
export const STANDBY = 'Standby';

export interface Primary {
  readonly name: string;
  readonly uid: string;
  /** 0 for a spare of an earlier version, which stands in until a current one is prepared. */
  readonly generation: number;
  readonly node: string;
  readonly priority: number;
  readonly labels: Labels;
  readonly owner: OwnerReference;
  /** How long the spare's probes delay its readiness. Absent if it is unknown. */
  readonly probeSeconds?: number;
}

export const isSpare = ({ labels }: { readonly labels?: Labels | undefined }): boolean =>
  labels?.[SPARE_LABEL] === 'true';

/** Undefined unless the pod is a spare. */
export function primaryOf(metadata: ObjectMeta): Primary | undefined {
  if (!isSpare(metadata)) return undefined;
  try {
    const primary: Primary = JSON.parse(metadata.annotations?.[PRIMARY_ANNOTATION] ?? '');
    return primary.owner.uid && primary.labels ? primary : undefined;
  } catch {
    return undefined; // A stored annotation may have any value.
  }
}

/** The labels by which Services and NetworkPolicies select a pod. */
export const networkLabelsOf = (metadata: ObjectMeta): Labels | undefined =>
  primaryOf(metadata)?.labels ?? metadata.labels;

/** A spare as its node sees it, so that the downward API, the log archive and evictions treat it as its primary. */
export function withPrimaryIdentity(pod: Pod): Pod {
  const primary = primaryOf(pod.metadata);
  if (!primary) return pod;
  const labels = { ...primary.labels, ...pod.metadata.labels };
  const spec = { ...pod.spec, priority: primary.priority };
  return { ...pod, spec, metadata: { ...pod.metadata, labels, ownerReferences: [primary.owner] } };
}

export const isDormantSpare = ({ metadata, status }: Pod): boolean =>
  isSpare(metadata) && !status?.conditions?.some((one) => one.type === SPARE_CONDITION && one.status === 'True');

/** A started spare has its primary's priority, or its own replacement would preempt it. */
export const boundPriorityOf = (pod: Pod): number =>
  (isDormantSpare(pod) ? undefined : primaryOf(pod.metadata)?.priority) ?? pod.spec.priority ?? 0;
