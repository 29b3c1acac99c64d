/** A small projection of pods that most controllers share. */
import { labelIndexKeys } from './label-index.js';
import { type PodAddress, podAddressOf } from './workloads/pod-address.js';
import { type PullState, pullStateOf } from './workloads/image-pulls/pull-state.js';
import { deletionCostOf } from './workloads/pod-deletion-cost.js';
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { KubeObject, ObjectKey, OwnerReference, Pod, PodSpec, Toleration } from '../../schemas/meta/object.js';
import { controllerOf } from '../../schemas/meta/object.js';
import { isTerminalPhase } from '../../schemas/meta/pod-phase.js';
import { parseTime } from '../../schemas/meta/time.js';
import type { ViewSpec } from '../../runtime/views/view.js';
import { primaryOf } from '../../schemas/kinds/pod/spares.js';

export type PodPhase = 'Pending' | 'Running' | 'Succeeded' | 'Failed' | 'Unknown';

/** Times are milliseconds since the epoch. */
export interface PodItem {
  readonly key: ObjectKey;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly labels: Readonly<Record<string, string>> | undefined;
  /** The labels by which Services select the pod. They differ from `labels` only for a spare. */
  readonly serviceLabels?: Readonly<Record<string, string>> | undefined;
  readonly controller: OwnerReference | undefined;
  /** For a spare, the controller of its primary. */
  readonly primaryOwner?: OwnerReference | undefined;
  readonly phase: PodPhase;
  /** The node failed the pod before any container ran. */
  readonly refused: boolean;
  /** The pod failed with reason Evicted. */
  readonly evicted: boolean;
  /** '' while unbound. */
  readonly nodeName: string;
  /** `nodeName`, or the only node that an unbound pod may run on. '' if the scheduler chooses. */
  readonly targetNode: string;
  readonly createdMs: number;
  /** When the pod was bound. Falls back to its creation time. */
  readonly boundMs: number;
  readonly terminating: boolean;
  readonly ready: boolean;
  /** The agent's last report. Unlike `ready`, it stays true while the node is silent. */
  readonly containersReady?: boolean | undefined;
  /** When the Ready condition last changed, or 0 if unknown. */
  readonly readySinceMs: number;
  readonly deletionCost: number;
  readonly restarts: number;
  readonly sidecarRestarts: number;
  readonly tolerations: readonly Toleration[];
  /** Undefined if the pod has no IP yet or has finished. */
  readonly address?: PodAddress | undefined;
  /** Undefined unless the pod's node pulls images in advance for it. */
  readonly pull?: PullState | undefined;
}

const NO_TOLERATIONS: readonly Toleration[] = [];

function maxRestarts(pod: Pod): { restarts: number; sidecarRestarts: number } {
  let restarts = 0;
  for (const status of pod.status?.containerStatuses ?? []) restarts = Math.max(restarts, status.restartCount);
  let sidecarRestarts = 0;
  const inits = pod.status?.initContainerStatuses ?? [];
  if (inits.length > 0) {
    const sidecars = new Set(
      (pod.spec.initContainers ?? []).filter((c) => c.restartPolicy === 'Always').map((c) => c.name),
    );
    for (const status of inits) {
      if (sidecars.has(status.name)) sidecarRestarts = Math.max(sidecarRestarts, status.restartCount);
    }
  }
  return { restarts, sidecarRestarts };
}

/** Recognizes the affinity that `PodDraft.node` produces: one term that names one node. */
function onlyNodeOf({ affinity }: PodSpec): string {
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  const field = terms?.length === 1 ? terms[0]?.matchFields?.[0] : undefined;
  const isName = field?.key === 'metadata.name' && field.operator === 'In' && field.values?.length === 1;
  return (isName && field.values?.[0]) || '';
}

function projectPod(object: KubeObject, key: ObjectKey): PodItem {
  const pod = object as Pod;
  const { metadata, spec, status } = pod;
  const ready = status?.conditions?.find((condition) => condition.type === 'Ready');
  const transition = ready?.lastTransitionTime;
  const primary = primaryOf(metadata);
  const createdMs = parseTime(metadata.creationTimestamp);
  const scheduled = status?.conditions?.find(({ type }) => type === 'PodScheduled');
  return {
    key,
    namespace: metadata.namespace ?? '',
    name: metadata.name,
    uid: metadata.uid,
    resourceVersion: metadata.resourceVersion,
    labels: metadata.labels,
    serviceLabels: primary?.labels ?? metadata.labels,
    primaryOwner: primary?.owner,
    controller: controllerOf(pod),
    phase: (status?.phase as PodPhase | undefined) ?? 'Pending',
    refused: status?.phase === 'Failed' && !status.containerStatuses?.length,
    evicted: status?.phase === 'Failed' && status.reason === 'Evicted',
    nodeName: spec.nodeName ?? '',
    targetNode: spec.nodeName || onlyNodeOf(spec),
    createdMs,
    boundMs: scheduled?.status === 'True' ? parseTime(scheduled.lastTransitionTime ?? '') || createdMs : createdMs,
    terminating: metadata.deletionTimestamp !== undefined,
    ready: ready?.status === 'True',
    containersReady: conditionOf(status?.conditions, 'ContainersReady')?.status === 'True',
    readySinceMs: transition ? parseTime(transition) || 0 : 0,
    deletionCost: deletionCostOf(metadata.annotations),
    tolerations: spec.tolerations ?? NO_TOLERATIONS,
    address: podAddressOf(pod),
    pull: pullStateOf(pod),
    ...maxRestarts(pod),
  };
}

const isPod = (object: KubeObject): object is Pod => object.kind === 'Pod';

/** The key in the index `owner` for the spares of an owner's pods. */
export const sparesOf = (ownerUid: string): string => `spares/${ownerUid}`;

const indexes = {
  owner: ({ controller, primaryOwner }: PodItem) =>
    primaryOwner ? [sparesOf(primaryOwner.uid)] : controller ? [controller.uid] : [],
  orphans: (pod: PodItem) => (pod.controller ? [] : [pod.namespace]),
  namespace: (pod: PodItem) => [pod.namespace],
  label: labelIndexKeys,
  node: (pod: PodItem) => (pod.nodeName ? [pod.nodeName] : []),
};

/**
 * Indexes: `owner` by the controlling owner's UID, `orphans` (pods without a controller) by namespace, `namespace`,
 * `label`, and `node` by node name.
 */
export const podsView: ViewSpec<PodItem> = {
  type: 'pods',
  readsSummaries: true,
  project: projectPod,
  indexes,
};

/**
 * A view of the pods controlled by one kind, with the additional fields from `more`. It also includes pods without a
 * controller for which `isLeft` is true. The indexes are those of `podsView`, where all kinds look for pods to adopt.
 */
export function podsViewOf<M extends object>(
  kind: string,
  more: (pod: Pod) => M,
  isLeft: (pod: Pod) => boolean = () => false,
): ViewSpec<PodItem & M> {
  return {
    type: 'pods',
    project(object, key) {
      if (!isPod(object)) return undefined;
      const controller = controllerOf(object);
      if (controller ? controller.kind !== kind : !isLeft(object)) return undefined;
      return { ...projectPod(object, key), ...more(object) };
    },
    indexes,
  };
}

export function isFinished(pod: PodItem): boolean {
  return isTerminalPhase(pod.phase);
}

/** Neither finished nor being deleted. */
export function isActive(pod: PodItem): boolean {
  return !pod.terminating && !isFinished(pod);
}

/** Being deleted, and its containers may still run. */
export function isTerminating(pod: PodItem): boolean {
  return pod.terminating && !isFinished(pod);
}

/** Ready for at least `minReadySeconds`. */
export function isAvailable(pod: PodItem, minReadySeconds: number, nowMs: number): boolean {
  if (!pod.ready) return false;
  return minReadySeconds === 0 || (pod.readySinceMs > 0 && pod.readySinceMs + minReadySeconds * 1000 <= nowMs);
}

/** Returns when the next ready pod becomes available through `minReadySeconds`, or undefined if none is waiting. */
export function nextAvailableMs(pods: Iterable<PodItem>, minReadySeconds = 0, nowMs: number): number | undefined {
  if (minReadySeconds === 0) return undefined;
  let soonest = Number.POSITIVE_INFINITY;
  for (const { ready, readySinceMs } of pods) {
    const availableMs = readySinceMs + minReadySeconds * 1000;
    if (ready && availableMs > nowMs) soonest = Math.min(soonest, availableMs);
  }
  return Number.isFinite(soonest) ? soonest : undefined;
}
