/**
 * Anyone who can write a workload can name any path in it. So backups read a host path, and restores write one, only as
 * far as admission lets a pod of its namespace do the same.
 */
import type { NodeItem } from '../../actors/controllers/node-view.js';
import { placementOf } from '../../actors/controllers/workloads/placement.js';
import { normalizePath } from '../../schemas/backups/host-paths.js';
import { effectivePodSpecOf, hostPathsOf, templateOf } from '../../schemas/backups/workload-needs.js';
import type { Container, KubeObject, PodSpec } from '../../schemas/meta/object.js';
import { isTerminalPhase } from '../../schemas/meta/pod-phase.js';
import { NO_NODE } from '../../schemas/stacks/service-actions.js';

export interface HostPathAccess {
  readonly path: string;
  /** A restore writes, so a pod that may only read the path does not justify it. */
  readonly isWrite: boolean;
  /** Absent for a machine that takes the place of a lost one, and need not have its labels. */
  readonly node?: NodeItem | undefined;
}

/** Creates the pod in a dry run. Returns it as admission has changed it, or the message of the refusal. */
export type DryRun = (pod: KubeObject) => Promise<KubeObject | string>;

const volumeNamesOf = ({ volumes = [] }: PodSpec, path: string): string[] =>
  volumes.flatMap(({ name, hostPath }) => (hostPath && normalizePath(hostPath.path) === path ? name : []));

function hasAccess(spec: PodSpec, { path, isWrite }: HostPathAccess): boolean {
  const names = volumeNamesOf(spec, path);
  return [...spec.containers, ...(spec.initContainers ?? [])]
    .flatMap(({ volumeMounts = [] }) => volumeMounts)
    .some((one) => names.includes(one.name) && !one.subPath && !one.subPathExpr && !(isWrite && one.readOnly));
}

/** Whether the object is a pod that admission has accepted, and that writes to the path on its node anyway. */
export const isAdmittedWriter = (object: KubeObject, path: string): boolean =>
  object.kind === 'Pod' &&
  Boolean(object['spec'].nodeName) &&
  !isTerminalPhase(object['status']?.phase) &&
  hostPathsOf(object).includes(path) &&
  hasAccess(object['spec'], { path, isWrite: true });

/** The workload's pod, with mounts that ask for what Troupe is about to do with the whole path. */
function probeOf(workload: KubeObject, { path, isWrite }: HostPathAccess): KubeObject {
  const spec = effectivePodSpecOf(workload)!;
  const names = volumeNamesOf(spec, path);
  const access = {
    subPath: undefined,
    subPathExpr: undefined,
    ...(isWrite && { readOnly: false, recursiveReadOnly: undefined }),
  };
  const widen = (container: Container): Container => ({
    ...container,
    volumeMounts: container.volumeMounts?.map((one) => (names.includes(one.name) ? { ...one, ...access } : one)),
  });
  const { [NO_NODE]: _, ...nodeSelector } = spec.nodeSelector ?? {};
  const { labels, annotations } = (workload.kind === 'Pod' ? workload : templateOf(workload))?.metadata ?? {};
  const { namespace, uid } = workload.metadata;
  const probe = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `backup-probe-${uid}`, namespace, labels, annotations },
    spec: {
      ...spec,
      nodeSelector,
      containers: spec.containers.map(widen),
      initContainers: spec.initContainers?.map(widen),
      ephemeralContainers: undefined,
    },
  };
  // Admission changes a new pod in place, and takes no undefined fields.
  return JSON.parse(JSON.stringify(probe));
}

function fitsOn(spec: PodSpec, node: NodeItem): boolean {
  // A cordon does not last.
  const taints = node.taints.filter(({ key }) => !key.startsWith('node.kubernetes.io/'));
  return placementOf({ spec }, { ...node, taints }).starts;
}

/** Returns why the workload's pod would not get the access. It judges the pod that admission returns. */
export async function findAccessRefusal(
  workload: KubeObject,
  access: HostPathAccess,
  dryRun: DryRun,
): Promise<string | undefined> {
  const admitted = await dryRun(probeOf(workload, access));
  if (typeof admitted === 'string') return admitted;
  if (!hasAccess(admitted['spec'], access)) return 'admission removes or restricts its mount';
  return access.node && !fitsOn(admitted['spec'], access.node) ? 'its pod cannot run there' : undefined;
}
