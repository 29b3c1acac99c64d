/** A view of the controller's Works without their manifests, which would take most of its memory. */
import { isStopIgnored } from '../../../../migrations/readers/schemas/federation/ignored-stop.js';
import type { ViewSpec } from '../../../../runtime/views/view.js';
import { conditionOf, memberOfNamespace } from '../../../../schemas/federation/cluster-profile.js';
import { workloadClassOf } from '../../../../schemas/federation/propagated-types.js';
import {
  hasJobResult,
  type Manifest,
  type MemberObject,
  REPLICAS_PATH,
  WITHHELD,
  type Work,
  WORK_TYPE,
} from '../../../../schemas/federation/work.js';
import { valueAtPath } from '../../../../schemas/kinds/custom-scale.js';
import type { Labels } from '../../../../schemas/meta/label-selector.js';
import { type ObjectKey, splitKey } from '../../../../schemas/meta/object.js';
import { idOf } from './object-id.js';
import { referencesIn } from './references.js';

/** `spec.source` of a Work. `revision` is a hash of the manifest without its replicas. */
export type WorkSource = Readonly<Record<'type' | 'key' | 'uid' | 'revision', string>> &
  Pick<WorkItem, 'countPaths' | 'labels'> & {
    readonly namespaceUid?: string;
    readonly hubUid?: string;
    readonly hasFinished?: boolean;
  };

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
  /** The member's labels when an object with overrides was rendered for it. Absent for workloads. */
  readonly labels?: Labels | undefined;
  /** The IDs of the objects that a workload or a ServiceAccount needs. */
  readonly references?: readonly string[] | undefined;
  readonly revision: string;
  readonly replicas: number | undefined;
  readonly memberOwnsReplicas: boolean;
  /** The Work adopts, so Troupe may not have created the member's object. */
  readonly mayBeAdopted?: boolean;
  /** A custom resource other than a workload. An operator may run a database for it, and delete that with it. */
  readonly isOperated?: boolean;
  readonly isSingleton?: boolean;
  /** A Namespace's Work without the optional `hubUid`, by which the member cannot know the hub after a CA rotation. */
  readonly lacksHubUid?: true;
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

/** The types of all groups with a domain but Kubernetes' own, and the snapshots of volumes. */
const OPERATED_TYPE = /^[^.]+\.[^.]+\..+(?<!\.k8s\.io|\.multicluster\.x-k8s\.io)$|snapshot\.storage\.k8s\.io$/;

export function replicasIn(manifest: Manifest | undefined, path = REPLICAS_PATH): number | undefined {
  const replicas = valueAtPath(manifest, path);
  return typeof replicas === 'number' ? replicas : undefined;
}

/** As in Kubernetes, the count of a deleted autoscaler stays until the workload specifies other `replicas`. */
export const wasAutoscaled = (work: WorkItem | undefined, replicas: number | undefined): boolean =>
  work?.memberOwnsReplicas === true && work.replicas === (replicas ?? work.replicas);

function workItemOf(work: Work, key: ObjectKey): WorkItem | undefined {
  const { metadata, spec, status } = work;
  const [member, source] = [memberOfNamespace(metadata.namespace), spec?.source as WorkSource | undefined];
  if (!member || typeof source?.type !== 'string' || typeof source.key !== 'string') return undefined;
  const current = (type: string) =>
    status?.observedGeneration === metadata.generation ? conditionOf(work, type) : undefined;
  const [applied, isTombstone] = [current('Applied'), spec.tombstone !== undefined];
  const { namespace = '' } = splitKey(source.key);
  const isWorkload = (workloadClassOf(source.type) ?? source.countPaths) !== undefined;
  const isOver = isTombstone || hasJobResult(work);
  const hasReferences = !isOver && (isWorkload || source.type === 'serviceaccounts');
  return {
    key,
    uid: metadata.uid,
    member,
    id: idOf(source.type, source.key),
    namespace,
    sourceUid: source.uid,
    isWorkload,
    labels: source.labels,
    references: hasReferences ? referencesIn(namespace, spec.workload) : undefined,
    countPaths: source.countPaths,
    revision: source.revision,
    replicas: replicasIn(spec.workload?.manifests?.[0], spec.replicasPath),
    memberOwnsReplicas: spec.memberOwnsReplicas === true,
    mayBeAdopted: spec.adopt === true,
    isOperated: !source.countPaths && OPERATED_TYPE.test(source.type),
    isSingleton: spec.singleton === true,
    ...(source.type === 'namespaces' && !source.hubUid && { lacksHubUid: true }),
    isWithheld: !isTombstone && applied?.reason === WITHHELD,
    isTombstone,
    isDeleted: isTombstone && current('Deleted')?.status === 'True' && !isStopIgnored(spec, current('Deleted')),
    isApplied: !isTombstone && applied?.status === 'True',
    rejection: !isTombstone && applied?.status === 'False' ? (applied.message ?? 'rejected') : undefined,
    error: !isTombstone && applied?.status === 'Unknown' ? applied.message : undefined,
    object: status?.object,
    unschedulable: status?.unschedulable ?? 0,
  };
}

/** Until the member has deleted this duplicate of a Job, it gets no Work for the next Job of that name. */
export const blocksNextJob = ({ id, isTombstone, isSingleton }: WorkItem): boolean =>
  isTombstone && !isSingleton && id.startsWith(idOf('jobs.batch', ''));

/** `workloads` and `dependencies` are indexed by `member/namespace`. */
export const worksView: ViewSpec<WorkItem> = {
  type: WORK_TYPE,
  project: (object, key) => workItemOf(object as Work, key),
  indexes: {
    source: ({ id }) => [id],
    member: ({ member }) => [member],
    references: ({ references = [] }) => references,
    blockedJobs: (work) => (blocksNextJob(work) ? [work.namespace] : []),
    workloads: ({ member, namespace, isWorkload, isOperated }) =>
      isWorkload || isOperated ? [`${member}/${namespace}`] : [],
    dependencies: ({ member, namespace, isWorkload }) => (isWorkload ? [] : [`${member}/${namespace}`]),
  },
};
