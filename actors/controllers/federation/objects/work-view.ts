/** A view of the controller's Works without their manifests, which would take most of its memory. */
import type { ViewSpec } from '../../../../runtime/views/view.js';
import { conditionOf, memberOfNamespace } from '../../../../schemas/federation/cluster-profile.js';
import { workloadClassOf } from '../../../../schemas/federation/propagated-types.js';
import {
  type Manifest,
  type MemberObject,
  REPLICAS_PATH,
  WITHHELD,
  type Work,
  WORK_TYPE,
} from '../../../../schemas/federation/work.js';
import { valueAtPath } from '../../../../schemas/kinds/custom-scale.js';
import { type ObjectKey, splitKey } from '../../../../schemas/meta/object.js';
import { idOf } from './object-id.js';

/** `spec.source` of a Work. `revision` is a hash of the manifest without its replicas. */
export type WorkSource = Readonly<Record<'type' | 'key' | 'uid' | 'revision', string>> & Pick<WorkItem, 'countPaths'>;

export interface WorkItem {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly member: string;
  /** The ID, namespace and UID of the hub's object. */
  readonly id: string;
  readonly namespace: string;
  readonly sourceUid: string;
  readonly isWorkload: boolean;
  /** For a custom workload, the result of `countPathsOf`. */
  readonly countPaths?: readonly string[] | undefined;
  readonly revision: string;
  readonly replicas: number | undefined;
  readonly memberOwnsReplicas: boolean;
  readonly isSingleton?: boolean;
  /** The member will not create this singleton, because the Work is from before a restore of the hub. */
  readonly isWithheld?: boolean;
  readonly isTombstone: boolean;
  /** The member has carried out the tombstone. */
  readonly isDeleted: boolean;
  /** The member has applied the Work's current spec. */
  readonly isApplied: boolean;
  /** Why the member rejects the current spec. An unknown outcome is not a rejection. */
  readonly rejection: string | undefined;
  /** Why the outcome is unknown, as for a missing CRD or a failing webhook. */
  readonly error?: string | undefined;
  /** May describe an earlier spec, unless `isApplied`. */
  readonly object: MemberObject | undefined;
  readonly unschedulable: number;
}

export function replicasIn(manifest: Manifest | undefined, path = REPLICAS_PATH): number | undefined {
  const replicas = valueAtPath(manifest, path);
  return typeof replicas === 'number' ? replicas : undefined;
}

function workItemOf(work: Work, key: ObjectKey): WorkItem | undefined {
  const { metadata, spec, status } = work;
  const [member, source] = [memberOfNamespace(metadata.namespace), spec?.source as WorkSource | undefined];
  if (!member || typeof source?.type !== 'string' || typeof source.key !== 'string') return undefined;
  const current = (type: string) =>
    status?.observedGeneration === metadata.generation ? conditionOf(work, type) : undefined;
  const [applied, isTombstone] = [current('Applied'), spec.tombstone !== undefined];
  return {
    key,
    uid: metadata.uid,
    member,
    id: idOf(source.type, source.key),
    namespace: splitKey(source.key).namespace ?? '',
    sourceUid: source.uid,
    isWorkload: (workloadClassOf(source.type) ?? source.countPaths) !== undefined,
    countPaths: source.countPaths,
    revision: source.revision,
    replicas: replicasIn(spec.workload?.manifests?.[0], spec.replicasPath),
    memberOwnsReplicas: spec.memberOwnsReplicas === true,
    isSingleton: spec.singleton === true,
    isWithheld: !isTombstone && applied?.reason === WITHHELD,
    isTombstone,
    isDeleted: isTombstone && current('Deleted')?.status === 'True',
    isApplied: !isTombstone && applied?.status === 'True',
    rejection: !isTombstone && applied?.status === 'False' ? (applied.message ?? 'rejected') : undefined,
    error: !isTombstone && applied?.status === 'Unknown' ? applied.message : undefined,
    object: status?.object,
    unschedulable: status?.unschedulable ?? 0,
  };
}

/** `workloads` and `dependencies` are indexed by `member/namespace`. */
export const worksView: ViewSpec<WorkItem> = {
  type: WORK_TYPE,
  project: (object, key) => workItemOf(object as Work, key),
  indexes: {
    source: ({ id }) => [id],
    member: ({ member }) => [member],
    workloads: ({ member, namespace, isWorkload }) => (isWorkload ? [`${member}/${namespace}`] : []),
    dependencies: ({ member, namespace, isWorkload }) => (isWorkload ? [] : [`${member}/${namespace}`]),
  },
};
