/** Groups pods into the workloads that a report names. */
import { MIRROR } from '../../../schemas/kinds/pod/pod-annotations.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import { controllerOf, type Job, type KubeObject, type Node, type Pod } from '../../../schemas/meta/object.js';
import { hasFinished } from '../../../schemas/workloads/drain-rules.js';
import { replicaCountsOf } from '../../../health/replica-counts.js';

export const WORKLOAD_TYPES = [
  'deployments.apps',
  'statefulsets.apps',
  'daemonsets.apps',
  'replicasets.apps',
  'replicationcontrollers',
  'jobs.batch',
];

export interface Workload {
  readonly id: string;
  readonly kind: string;
  /** Absent for bare pods, static pods and the pods of operators. */
  object: KubeObject | undefined;
  /** The kind of its controller, if that is not simulated. */
  readonly operator: string | undefined;
  isDeleted: boolean;
  /** The unfinished pods, by UID. */
  readonly pods: Map<string, Pod>;
  /** Those of them that serve. ClusterState maintains it. */
  readonly serving: Set<string>;
}

export const readinessOf = ({ status }: Node | Pod): string | undefined =>
  conditionOf<{ type: string; status: string }>(status?.conditions, 'Ready')?.status;

/** Such a workload does not replace the pod of a lost node. */
export const isPerNode = ({ kind }: Workload): boolean => kind === 'DaemonSet' || kind === 'StaticPod';

export const namespaceOf = ({ id }: Workload): string => id.slice(0, id.indexOf('/'));

interface NodeStates {
  isOnDeadNode(pod: Pod): boolean;
}

/** `old` is the workload before the step. */
export function countWanted(workload: Workload, state: NodeStates, old = workload): number {
  const { object, kind, isDeleted } = workload;
  const pods = [...workload.pods.values()];
  const countActive = (of: Workload) => [...of.pods.values()].filter((pod) => !pod.metadata.deletionTimestamp).length;
  if (isDeleted) return 0;
  if (isPerNode(workload)) {
    const missing = Math.max(0, (object ? replicaCountsOf(object).wanted : 0) - pods.length);
    return missing + pods.filter((pod) => !state.isOnDeadNode(pod)).length;
  }
  if (object && kind !== 'Job') return replicaCountsOf(object).wanted;
  const isJobDue = object && !(object as Job).status?.conditions?.some(({ status }) => status === 'True');
  return Math.max(countActive(old), countActive(workload), isJobDue ? 1 : 0);
}

export class Workloads {
  readonly all = new Map<string, Workload>();
  /** By the UID of a pod or of any of its owners. */
  readonly byUid = new Map<string, Workload>();

  /** Records a pod or an object of WORKLOAD_TYPES. Owners must come first. */
  record(object: KubeObject, isDeleted: boolean): Workload {
    const [{ uid }, owner] = [object.metadata, controllerOf(object)];
    const parent = owner && this.byUid.get(owner.uid);
    const workload = parent ?? this.#rootOf(object);
    this.byUid.get(uid)?.pods.delete(uid);
    this.byUid.set(uid, workload);
    if (object.kind === 'Pod') {
      if (!isDeleted && !hasFinished(object as Pod)) workload.pods.set(uid, object as Pod);
    } else if (!parent) Object.assign(workload, { object, isDeleted });
    return workload;
  }

  #rootOf(object: KubeObject): Workload {
    const { namespace, name: own, annotations } = object.metadata;
    const isStatic = object.kind === 'Pod' && annotations?.[MIRROR] !== undefined;
    const owner = isStatic ? undefined : controllerOf(object);
    const { kind, name } = isStatic
      ? { kind: 'StaticPod', name: own.replace(`-${(object as Pod).spec.nodeName}`, '') }
      : (object.kind === 'Pod' && owner) || { kind: object.kind, name: own };
    const id = `${namespace}/${kind.toLowerCase()}/${name}`;
    const operator = owner?.kind === 'CronJob' ? undefined : owner?.kind;
    if (!this.all.has(id))
      this.all.set(id, {
        id,
        kind,
        object: undefined,
        operator,
        isDeleted: false,
        pods: new Map(),
        serving: new Set(),
      });
    return this.all.get(id)!;
  }
}
