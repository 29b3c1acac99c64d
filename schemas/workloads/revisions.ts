/** The revisions of a workload and the patch that returns to one, as in `kubectl rollout history` and `undo`. Pure. */
import {
  type ControllerRevision,
  controllerOf,
  type KubeObject,
  type PodTemplateSpec,
  type ReplicaSet,
} from '../meta/object.js';
import { revisionTimeOf } from './revision-time.js';

export interface Revision {
  readonly number: number;
  /** When the workload changed to this revision, in RFC 3339. */
  readonly time: string;
  /** The ReplicaSet or ControllerRevision. */
  readonly source: ReplicaSet | ControllerRevision;
  readonly template: PodTemplateSpec;
  readonly changeCause: string | undefined;
}

const CHANGE_CAUSE = 'kubernetes.io/change-cause';
const REVISION = 'deployment.kubernetes.io/revision';
/** The annotations that describe one object rather than the revision. */
const OWN_ANNOTATION =
  /^(deployment\.kubernetes\.io\/(revision(-history)?|(desired|max)-replicas)|kubectl\.kubernetes\.io\/last-applied-configuration|deprecated\.deployment\.rollback\.to|troupe\.dev\/revision-time)$/;

function toRevision(source: ReplicaSet | ControllerRevision): Omit<Revision, 'time'> | undefined {
  const { annotations = {} } = source.metadata;
  const changeCause = annotations[CHANGE_CAUSE];
  if (!('spec' in source)) {
    if (!source.data?.spec?.template?.spec) return undefined;
    const { $patch: _, ...template } = source.data.spec.template;
    return { number: source.revision, source, template, changeCause };
  }
  const { spec } = source;
  const { 'pod-template-hash': _, ...labels } = spec.template?.metadata?.labels ?? {};
  const template = { ...spec.template, metadata: { ...spec.template?.metadata, labels } };
  return { number: Number(annotations[REVISION]) || 0, source, template, changeCause };
}

/** Newest first. Candidates that the workload does not control are left out. */
export function revisionsOf(
  workload: KubeObject,
  candidates: readonly (ReplicaSet | ControllerRevision)[],
): Revision[] {
  return candidates
    .filter((candidate) => controllerOf(candidate)?.uid === workload.metadata.uid)
    .flatMap((candidate) => toRevision(candidate) ?? [])
    .map((revision) => ({ ...revision, time: revisionTimeOf(revision.source.metadata, revision.number) }))
    .sort((a, b) => b.number - a.number);
}

/** A JSON patch, which fails if the workload has been replaced since it was read. */
export function rollbackPatch({ kind, metadata }: KubeObject, { template, source }: Revision): object[] {
  const select = (annotations: object = {}, isOwn: boolean) =>
    Object.entries(annotations).filter(([name]) => OWN_ANNOTATION.test(name) === isOwn);
  const annotations = Object.fromEntries([
    ...select(metadata.annotations, true),
    ...select(source.metadata.annotations, false),
  ]);
  return [
    { op: 'test', path: '/metadata/uid', value: metadata.uid },
    { op: 'replace', path: '/spec/template', value: template },
    // The controller copies a Deployment's annotations to the revision, which would overwrite its change cause.
    ...(kind === 'Deployment' ? [{ op: 'add', path: '/metadata/annotations', value: annotations }] : []),
  ];
}

/** Unlike `rollbackPatch`, this keeps the workload's annotations. Only the change cause returns with the template. */
export function templateRollbackPatch({ kind, metadata }: KubeObject, { template, changeCause }: Revision): object[] {
  const patch = [
    { op: 'test', path: '/metadata/uid', value: metadata.uid },
    { op: 'replace', path: '/spec/template', value: template },
  ];
  if (kind !== 'Deployment' || changeCause === metadata.annotations?.[CHANGE_CAUSE]) return patch;
  const path = `/metadata/annotations/${CHANGE_CAUSE.replace('/', '~1')}`;
  return [...patch, changeCause === undefined ? { op: 'remove', path } : { op: 'add', path, value: changeCause }];
}

/** The merge patch of a workload's `spec` that restarts its pods. `time` is in RFC 3339. */
export const restartedSpec = (time: string): object => ({
  template: { metadata: { annotations: { 'kubectl.kubernetes.io/restartedAt': time } } },
});
