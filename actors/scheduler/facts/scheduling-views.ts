/** The scheduler's views of pods and namespaces. Bound pods use node capacity; unbound pods wait for it. */
import { type KubeObject, type ObjectKey, type Pod } from '../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../schemas/meta/pod-phase.js';
import { parseTime } from '../../../schemas/meta/time.js';
import type { PodIdentity, PodRequest } from '../../../schemas/messages/auction.js';
import type { Labels } from '../../../schemas/meta/label-selector.js';
import type { ViewSpec } from '../../../runtime/views/view.js';
import { GROUP_LABEL, type PodGroup, podGroupOf } from './pod-group.js';
import { withEffectiveRequests } from './effective-requests.js';
import { podIdentityOf } from './pod-identity.js';
import { DEFAULT_SCHEDULER, podRequestOf } from './pod-request.js';
import { boundPriorityOf } from '../../../schemas/kinds/pod/spares.js';

export const SCHEDULER = DEFAULT_SCHEDULER;

export interface BoundPod {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly node: string;
  readonly request: PodRequest;
  readonly identity: PodIdentity;
  readonly priority: number;
  /** RFC 3339, so string order is time order. */
  readonly startTime: string | undefined;
  readonly isTerminating: boolean;
}

const NO_CLAIMS: readonly string[] = [];

const claimKeys = ({ request }: { readonly request: PodRequest }): readonly string[] =>
  request.claims?.map(({ key }) => key) ?? NO_CLAIMS;

const isFinished = ({ status }: Pod) => isTerminalPhase(status?.phase);
const isUnbound = (_: ObjectKey, fields: Readonly<Record<string, string>>) => !fields['spec.nodeName'];

/**
 * Bound pods that have not finished. A terminating pod uses capacity until it is removed. Indexed by `node`, and by the
 * keys of `claim` and `group`.
 */
export const boundPodsView: ViewSpec<BoundPod> = {
  type: 'pods',
  readsSummaries: true,
  concerns: (_, fields) => Boolean(fields['spec.nodeName']) && !isTerminalPhase(fields['status.phase']),
  project: (object: KubeObject, key: ObjectKey) => {
    const pod = object as Pod;
    const { metadata, spec, status } = pod;
    if (!spec.nodeName || isFinished(pod)) return undefined;
    return {
      key,
      uid: metadata.uid,
      node: spec.nodeName,
      request: podRequestOf(withEffectiveRequests(pod)),
      identity: podIdentityOf(pod),
      priority: boundPriorityOf(pod),
      startTime: status?.startTime,
      isTerminating: metadata.deletionTimestamp !== undefined,
    };
  },
  indexes: {
    node: ({ node }) => [node],
    claim: claimKeys,
    group: ({ identity: { namespace, labels } }) =>
      labels[GROUP_LABEL] ? [`${namespace}/${labels[GROUP_LABEL]}`] : [],
  },
};

/** Namespace labels, for affinity terms with a `namespaceSelector`. */
export const namespaceLabelsView: ViewSpec<Labels> = {
  type: 'namespaces',
  project: ({ metadata }) => metadata.labels ?? {},
};

export interface UnboundPod {
  readonly key: ObjectKey;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly priority: number;
  readonly neverPreempts: boolean;
  readonly createdMs: number;
  readonly gated: boolean;
  readonly request: PodRequest;
  readonly identity: PodIdentity;
  /** The ReplicaSet that controls the pod, if any. */
  readonly replicaSet: ObjectKey | undefined;
  /** The group with which the pod must be scheduled, if any. */
  readonly group: PodGroup | undefined;
  /** `status.nominatedNodeName`: the node on which capacity is reserved for the pod. */
  readonly nominatedNode: string | undefined;
  /** The current reason and message of the PodScheduled condition. */
  readonly reason: string | undefined;
  readonly message: string | undefined;
}

/** All unbound pods, for any scheduler. After the store has lost commits, an agent may still be running one of them. */
export const lostPodsView: ViewSpec<Pick<UnboundPod, 'uid' | 'request' | 'identity'>> = {
  type: 'pods',
  isUrgent: true, // The recovery hold must not end while an agent's report waits for this view.
  readsSummaries: true,
  concerns: isUnbound,
  project: (object: KubeObject) => {
    const { metadata, spec } = object as Pod;
    const pod = object as Pod;
    return spec.nodeName ? undefined : { uid: metadata.uid, request: podRequestOf(pod), identity: podIdentityOf(pod) };
  },
};

function replicaSetOf({ metadata }: Pod): ObjectKey | undefined {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller);
  return owner?.kind === 'ReplicaSet' ? (`${metadata.namespace}/${owner.name}` as ObjectKey) : undefined;
}

/** Extracts the fields that determine a pod's placement. Also works for a bound pod. */
export function unboundPodOf(pod: Pod, key: ObjectKey): UnboundPod {
  const { metadata, spec, status } = pod;
  const scheduled = status?.conditions?.find(({ type }) => type === 'PodScheduled');
  return {
    key,
    namespace: metadata.namespace ?? '',
    name: metadata.name,
    uid: metadata.uid,
    resourceVersion: metadata.resourceVersion,
    priority: spec.priority ?? 0,
    neverPreempts: spec.preemptionPolicy === 'Never',
    createdMs: parseTime(metadata.creationTimestamp),
    gated: (spec.schedulingGates ?? []).length > 0,
    request: podRequestOf(pod),
    identity: podIdentityOf(pod),
    replicaSet: replicaSetOf(pod),
    group: podGroupOf(pod),
    nominatedNode: status?.nominatedNodeName || undefined,
    reason: scheduled?.reason,
    message: scheduled?.message,
  };
}

/** Pods that wait for a node, for any scheduler. Indexed by `claim` key. */
export const unboundPodsView: ViewSpec<UnboundPod> = {
  type: 'pods',
  readsSummaries: true,
  concerns: isUnbound,
  project: (object: KubeObject, key: ObjectKey) => {
    const pod = object as Pod;
    const { metadata, spec } = pod;
    if (spec.nodeName || metadata.deletionTimestamp !== undefined || isFinished(pod)) return undefined;
    return unboundPodOf(pod, key);
  },
  indexes: { claim: claimKeys },
};
