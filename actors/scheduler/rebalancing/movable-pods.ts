/** Pods that the rebalancer may evict: a controller recreates them, and a brief absence is tolerable. */
import type { KubeObject, ObjectKey, Pod } from '../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../schemas/meta/pod-phase.js';
import type { ViewSpec } from '../../../runtime/views/view.js';
import { isSpare } from '../../../schemas/kinds/pod/spares.js';

export interface MovablePod {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly node: string;
  readonly priority: number;
  /** The controller's UID. A pass evicts at most one pod per controller. */
  readonly owner: string;
}

/** The priority of system-cluster-critical. Pods at or above it are never moved. */
const CRITICAL = 2_000_000_000;
const MIRROR = 'kubernetes.io/config.mirror';
/** DaemonSet pods and static pods (which the Node owns) can run only on their own node. */
const BOUND_TO_NODES: readonly string[] = ['DaemonSet', 'Node'];

/** Bound, active pods, except for bare, DaemonSet, static and system-critical pods. */
export const movablePodsView: ViewSpec<MovablePod> = {
  type: 'pods',
  readsSummaries: true,
  project: (object: KubeObject, key: ObjectKey) => {
    const { metadata, spec, status } = object as Pod;
    if (!spec.nodeName || metadata.deletionTimestamp !== undefined || isTerminalPhase(status?.phase)) return undefined;
    const owner = metadata.ownerReferences?.find(({ controller }) => controller);
    if (!owner || BOUND_TO_NODES.includes(owner.kind) || metadata.annotations?.[MIRROR] !== undefined) return undefined;
    const priority = spec.priority ?? 0;
    if (priority >= CRITICAL || isSpare(metadata)) return undefined;
    return { key, uid: metadata.uid, node: spec.nodeName, priority, owner: owner.uid };
  },
};
