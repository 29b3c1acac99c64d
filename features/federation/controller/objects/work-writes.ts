/** Creates, updates and tombstones the Works of one object. */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { workNameOf } from '../../../../schemas/federation/allocation.js';
import { deletesClaims, hasClaimTemplates } from '../../../../schemas/federation/claim-retention.js';
import { MULTICLUSTER_VERSION, workNamespaceOf } from '../../../../schemas/federation/cluster-profile.js';
import { ADOPT_ANNOTATION } from '../../../../schemas/federation/federated-namespace.js';
import { replicasPathOf } from '../../../../schemas/federation/propagated-types.js';
import {
  HUB_NAMESPACE_ANNOTATION,
  REMOVAL_ANNOTATION,
  REPLICAS_PATH,
  type Work,
  WORK_TYPE,
  type WorkSpec,
} from '../../../../schemas/federation/work.js';
import { withValueAtPath } from '../../../../schemas/kinds/custom-scale.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import type { Job } from '../../../../schemas/meta/object.js';
import { finishOf } from '../../../../actors/controllers/workloads/job/job-finish.js';
import { AUTOSCALER_TYPE } from '../hub-views.js';
import { countPathsOf } from './custom-workload.js';
import { addressOf } from './object-id.js';
import type { Rendered } from './renderer.js';
import type { Source } from './sources.js';
import type { WorkItem, WorkSource } from './work-view.js';

/** What one member should have. Without `rendered`, it keeps its version and only scales. */
export interface Target {
  readonly rendered: Rendered | undefined;
  /** Replaces the manifest's. */
  readonly replicas?: number | undefined;
  readonly memberOwnsReplicas: boolean;
  readonly isSingleton?: boolean;
  readonly labels?: WorkItem['labels'];
}

export type WorkWrite = (client: ResourceClient) => Promise<unknown>;

/** Every member has these already, or other objects depend on them. They are taken over, and never deleted. */
function isShared(id: string): boolean {
  const { type, name } = addressOf(id);
  return type === 'namespaces' || (type === 'serviceaccounts' && name === 'default');
}

function specOf(
  { id, type, key, kind, object, namespaceUid, hubUid }: Source,
  rendered: Rendered,
  target: Target,
): WorkSpec {
  const { manifest, revision } = rendered;
  const { replicas, memberOwnsReplicas, labels } = target;
  const [replicasPath, countPaths] = [replicasPathOf(kind), countPathsOf(kind)];
  const source: WorkSource = {
    type,
    key,
    uid: object.metadata.uid,
    revision,
    ...(namespaceUid && { namespaceUid }),
    ...(hubUid && { hubUid }),
    ...(type === 'jobs.batch' && target.isSingleton && finishOf(object as Job) && { hasFinished: true }),
    ...(countPaths && { countPaths }),
    ...(labels && { labels: { ...labels } }),
  };
  const isAdopting = isShared(id) || manifest.metadata.annotations?.[ADOPT_ANNOTATION] === 'true';
  return {
    workload: { manifests: [replicas === undefined ? manifest : withValueAtPath(manifest, replicasPath, replicas)] },
    source,
    ...(replicasPath !== REPLICAS_PATH && { replicasPath }),
    ...(isAdopting && { adopt: true }),
    ...(memberOwnsReplicas && { memberOwnsReplicas }),
    ...(target.isSingleton && { singleton: true }),
    ...(type === 'jobs.batch' && { runOnce: true }),
  };
}

function createWork({ type, key }: Source, member: string, spec: WorkSpec): WorkWrite {
  const metadata = { name: workNameOf(type, key), namespace: workNamespaceOf(member) };
  const draft = { apiVersion: MULTICLUSTER_VERSION, kind: 'Work', metadata, spec };
  return (client) => client.create(WORK_TYPE, draft, { isBrief: true });
}

/** Conditional on the UID only, because the member link writes the status at any time. */
export const patchWork =
  ({ key, uid }: WorkItem, values: Readonly<Record<string, unknown>>): WorkWrite =>
  (client) => {
    const patch = Object.entries(values).map(([path, value]) => ({ op: 'add', path, value }));
    return client.patch(WORK_TYPE, key, {
      patchType: 'json',
      patch,
      target: '',
      preconditions: { uid },
      isBrief: true,
    });
  };

/** Returns undefined if the Work is up to date. */
export function targetWrite(
  source: Source,
  member: string,
  target: Target,
  work: WorkItem | undefined,
): WorkWrite | undefined {
  const { rendered, memberOwnsReplicas } = target;
  if (rendered && !work) return createWork(source, member, specOf(source, rendered, target));
  if (!work) return undefined;
  const replicas = target.replicas ?? rendered?.replicas ?? work.replicas;
  const isReshaped =
    work.isSingleton !== Boolean(target.isSingleton) ||
    (work.lacksHubUid && source.hubUid !== undefined) ||
    !deepEqual(work.countPaths, countPathsOf(source.kind)) ||
    (work.replicas === undefined && replicas !== undefined);
  if (rendered && (work.isTombstone || work.revision !== rendered.revision || isReshaped))
    return patchWork(work, { '/spec': specOf(source, rendered, target) });
  if (work.isTombstone || (replicas === work.replicas && memberOwnsReplicas === work.memberOwnsReplicas))
    return undefined;
  const pointer = `/spec/workload/manifests/0${replicasPathOf(source.kind).replaceAll('.', '/')}`;
  return patchWork(work, {
    '/spec/memberOwnsReplicas': memberOwnsReplicas,
    ...(replicas !== undefined && { [pointer]: replicas }),
  });
}

/** Whether the hub could not bring the member's object back, so that only its deletion at the hub may delete it. */
export const isIrreplaceable = ({ id, isOperated, mayBeAdopted }: WorkItem): boolean =>
  addressOf(id).type === 'persistentvolumeclaims' || Boolean(isOperated) || (Boolean(mayBeAdopted) && !isShared(id));

/** A `withdrawn` object still exists at the hub, but is no longer one to send. */
export type RemovalCause = 'deleted' | 'deselected' | 'withdrawn' | 'released';

/**
 * The next step of a Work's removal, if any. A cluster-scoped object is deleted only with the hub's, and a CRD never,
 * because that would delete the member's own custom resources.
 */
export function removalWrite(work: WorkItem, cause: RemovalCause): WorkWrite | undefined {
  if (work.isDeleted) return deleteWork(work);
  if (work.isTombstone) return undefined;
  if (cause === 'released') return annotatedTombstone(work, 'Release');
  const [isDefinition, isRequested] = [work.id.startsWith('customresourcedefinitions.'), cause === 'deleted'];
  const isSpared = work.namespace === '' || (cause === 'withdrawn' && isIrreplaceable(work));
  if (isShared(work.id) || isDefinition || (isSpared && !isRequested))
    return patchWork(work, { '/spec/tombstone': 'Orphan' });
  const { type } = addressOf(work.id);
  if (!isRequested && type === 'statefulsets.apps') return annotatedTombstone(work, 'Stop');
  // What moves elsewhere must not keep running here.
  const isMoving = cause === 'deselected' && (work.isWorkload || type === AUTOSCALER_TYPE);
  return isRequested || isMoving ? patchWork(work, { '/spec/tombstone': 'Delete' }) : annotatedTombstone(work, 'Prune');
}

/**
 * Like `removalWrite`, for an object that is no longer sent. Only this sweeps a deleted namespace: once it has a
 * successor, the member may already run that one's StatefulSets.
 */
export function retirementWrite(work: WorkItem, cause: RemovalCause): WorkWrite | undefined {
  if (cause !== 'deleted' || work.isTombstone || addressOf(work.id).type !== 'namespaces')
    return removalWrite(work, cause);
  const annotations = { [REMOVAL_ANNOTATION]: 'Sweep', [HUB_NAMESPACE_ANNOTATION]: work.sourceUid };
  return patchWork(work, {
    '/spec/tombstone': 'Orphan',
    '/spec/workload/manifests/0/metadata/annotations': annotations,
  });
}

type Removal = 'Stop' | 'Prune' | 'Release';

/** Unless the spec `isApplied`, the member may have any retention policy. */
function tombstoneOf(spec: WorkSpec, removal: Removal, isApplied = false): WorkSpec {
  const manifests = spec.workload.manifests.map(({ metadata, ...rest }) => ({
    ...rest,
    metadata: { ...metadata, annotations: { ...metadata.annotations, [REMOVAL_ANNOTATION]: removal } },
  }));
  const risksClaims = manifests.some((one) => (isApplied ? deletesClaims(one, 'whenDeleted') : hasClaimTemplates(one)));
  return { ...spec, tombstone: removal === 'Release' || risksClaims ? 'Orphan' : 'Delete', workload: { manifests } };
}

const annotatedTombstone =
  ({ key, uid, isApplied }: WorkItem, removal: Removal): WorkWrite =>
  (client) =>
    client.update<Work>(WORK_TYPE, key, uid, (work) => ({ ...work, spec: tombstoneOf(work.spec, removal, isApplied) }));

/** Stops a workload in a member that has no Work for it. */
export function stopWrite(source: Source, member: string): WorkWrite {
  const rendered = { manifest: source.manifest, revision: '' };
  return createWork(
    source,
    member,
    tombstoneOf(specOf(source, rendered, { rendered, memberOwnsReplicas: false }), 'Stop'),
  );
}

/** Removes only the hub's record. The member keeps its object. */
export const deleteWork =
  ({ key, uid }: WorkItem): WorkWrite =>
  (client) =>
    client.delete(WORK_TYPE, key, { preconditions: { uid } });
