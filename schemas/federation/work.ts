/**
 * SIG Multicluster's Work: objects that one member should have. It is in that member's namespace at the hub. The fields
 * beside `workload`, `conditions` and `identifier` are Troupe's additions.
 */
import type { Condition, KubeObject } from '../meta/object.js';
import { MULTICLUSTER_GROUP } from './cluster-profile.js';

export const WORK_TYPE = `works.${MULTICLUSTER_GROUP}`;
/** Marks the objects that the agent manages in a member, so that it can watch only these. The value is `true`. */
export const MANAGED_LABEL = 'troupe.dev/federated-object';
/** Names the Work that manages an object in a member. */
export const WORK_ANNOTATION = 'troupe.dev/work';
/** Marks an object that the member had before a Work took it over. The value is `true`. */
export const ADOPTED_ANNOTATION = 'troupe.dev/adopted';
/** On a member's Job, the UID of the hub's Job. */
export const HUB_JOB_ANNOTATION = 'troupe.dev/hub-job';
/** On a pod that was created through the hub, and on a `Sweep` tombstone: the UID of the hub's namespace. */
export const HUB_NAMESPACE_ANNOTATION = 'troupe.dev/hub-namespace';
/** On a member's Namespace: `HUB/UID`, the hub and its namespace for which it was last applied. */
export const ORIGIN_ANNOTATION = 'troupe.dev/origin';
/** Marks a claim that a StatefulSet from the hub has left in a member. The value is `true`. */
export const LEFT_CLAIM_ANNOTATION = 'troupe.dev/left-by-hub';
/**
 * On the manifest of a tombstone. With `Orphan`, the value `Release` removes the agent's marks from the object. With
 * `Delete`, the value `Prune` leaves an adopted object. With either, the value `Stop` deletes a StatefulSet, or scales
 * it to zero if its claims would be deleted with it. With `Orphan`, the value `Sweep` deletes a Namespace's pods and
 * claims that have the two annotations above.
 */
export const REMOVAL_ANNOTATION = 'troupe.dev/removal';

export const removalOf = ({ metadata }: Manifest): string | undefined => metadata.annotations?.[REMOVAL_ANNOTATION];

/** Whether the tombstone stops a StatefulSet, and keeps its claims. */
export const isOrphaningStop = ({ tombstone, workload }: WorkSpec): boolean =>
  tombstone === 'Orphan' && workload.manifests.some((manifest) => removalOf(manifest) === 'Stop');

/** The reason with which an agent confirms that it has understood such a tombstone. */
export const STOPPED = 'Stopped';
export const WITHHELD = 'Withheld';
export const REPLICAS_PATH = '.spec.replicas';

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: Partial<KubeObject['metadata']> & { readonly name: string };
  readonly [field: string]: unknown;
}

export interface WorkSpec {
  /** Applied in order, as they are. */
  readonly workload: { readonly manifests: readonly Manifest[] };
  /** The hub's object from which the Work was made. The agent does not receive it. */
  readonly source?: Readonly<Record<string, unknown>>;
  /**
   * `Delete` is the only way to remove the objects from the member. `Orphan` leaves them, and so does a Work that
   * disappears. The writer of the Work deletes it once the condition `Deleted` is True for this generation.
   */
  readonly tombstone?: 'Delete' | 'Orphan';
  /** Takes over objects that exist in the member without belonging to this Work. */
  readonly adopt?: boolean;
  /** The field with the number of replicas, if it is not REPLICAS_PATH. */
  readonly replicasPath?: string;
  /** The number of replicas is only the initial value, because an autoscaler in the member owns it. */
  readonly memberOwnsReplicas?: boolean;
  /** Never creates the objects again once they have existed, as for a Job that its member has cleaned up. */
  readonly runOnce?: boolean;
  /**
   * The objects must not run in two members. If a restored hub overrules a member that no longer has this Work, they
   * may have moved, so the agent reports the reason WITHHELD instead of creating them.
   */
  readonly singleton?: boolean;
}

export interface ManifestCondition {
  readonly identifier: {
    readonly ordinal: number;
    readonly group?: string;
    readonly version?: string;
    readonly kind?: string;
    readonly namespace?: string;
    readonly name?: string;
  };
  readonly conditions: readonly Condition[];
}

/** A Work's first object in the member. If `Applied` is True, it is no older than that apply. */
export interface MemberObject {
  readonly generation?: number;
  /** The number of replicas that it specifies. */
  readonly replicas?: number;
  /** Absent if it has none, or it is too large. */
  readonly status?: Readonly<Record<string, unknown>>;
}

export interface WorkStatus {
  /** The generation of the Work that the rest describes. */
  readonly observedGeneration?: number;
  /**
   * `Applied` is False if the member rejected a manifest (reasons `AlreadyExists`, `Invalid`, `Forbidden` and others of
   * Status), and Unknown after any other error. Both are retried. `Available` means that all objects exist.
   * `Deleted` is True once a tombstone has been carried out, and the objects' pods are gone.
   */
  readonly conditions?: readonly Condition[];
  readonly manifestConditions?: readonly ManifestCondition[];
  readonly object?: MemberObject;
  /** The first object's pods that the member's scheduler has found unschedulable. */
  readonly unschedulable?: number;
}

export interface Work extends KubeObject {
  spec: WorkSpec;
  status?: WorkStatus;
}

/** Whether the Work's status records the result of its Job. The last two types precede the end of the Job's pods. */
export function hasJobResult({ spec, status }: Work): boolean {
  const conditions = spec.runOnce && !spec.tombstone && status?.object?.status?.['conditions'];
  const isResult = (one: Condition | null): boolean =>
    one?.status === 'True' && ['Complete', 'Failed', 'SuccessCriteriaMet', 'FailureTarget'].includes(one.type);
  return Array.isArray(conditions) && conditions.some(isResult);
}
