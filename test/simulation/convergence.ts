/**
 * Checks that the cluster has converged to the desired state. It uses the durable objects and the containers on the
 * nodes, and trusts no reported status.
 */
import type { Deployment, KubeObject, Node, Pod, ReplicaSet } from '../../schemas/meta/object.js';
import type { ContainerRuntime } from '../../node-agent/containers/container-runtime.js';
import { type JudgedServices, serviceProblems } from './modelled-services.js';
import { cpuMillisOf, isFinishedPod, memoryBytesOf, type Room, roomOf } from './pod-room.js';
import { jobProblems } from './job-convergence.js';
import { quotaProblems } from './quota-audit.js';
import { autoscalerProblems } from './scaler-convergence.js';
import { setProblems } from './set-convergence.js';
import { unusedReservations } from './service-audit.js';

const DEPLOYMENTS = 'deployments.apps';
const REPLICA_SETS = 'replicasets.apps';

interface JudgedMachine extends JudgedServices {
  readonly runtime: ContainerRuntime;
  readonly handlers: ReadonlyMap<string, string>;
}

/** The cluster to check, with a single process or several hosts. */
export interface JudgedCluster {
  readonly serving: unknown;
  readonly machines: ReadonlyMap<string, JudgedMachine>;
  readonly auditor: {
    readonly history: {
      readonly types: Iterable<string>;
      current(type: string): ReadonlyMap<string, { readonly object: KubeObject | undefined }>;
    };
    use(node: string): Room;
  };
}

interface Condition {
  readonly type: string;
  readonly status: string;
}

export class Convergence {
  constructor(private readonly cluster: JudgedCluster) {}

  /** Lists the differences from the desired state. Empty once the cluster has converged. */
  async problems(nowMs: number): Promise<string[]> {
    if (!this.cluster.serving) return ['nobody serves'];
    return [
      ...this.#namespaces(),
      ...this.#nodes(),
      ...this.#owners(),
      ...this.#deployments(),
      ...this.#replicaSets(),
      ...setProblems((type) => this.#all(type)),
      ...autoscalerProblems((type) => this.#all(type)),
      ...jobProblems((type) => this.#all(type), nowMs),
      ...this.#pods(),
      ...this.#feeds(),
      ...[...this.cluster.machines.values()].flatMap((machine) => [
        ...serviceProblems(machine, (type) => this.#all(type)),
      ]),
      ...quotaProblems((type) => this.cluster.auditor.history.current(type)),
      ...unusedReservations((type) => this.cluster.auditor.history.current(type)),
      ...(await this.#machines()),
    ];
  }

  #all<T extends KubeObject>(type: string): T[] {
    return [...this.cluster.auditor.history.current(type).values()].map(({ object }) => object as T);
  }

  *#namespaces(): Iterable<string> {
    const names = new Set<string>();
    for (const { metadata } of this.#all('namespaces')) {
      names.add(metadata.name);
      if (metadata.deletionTimestamp) yield `namespace ${metadata.name} is still terminating`;
    }
    for (const type of this.cluster.auditor.history.types) {
      for (const { metadata } of this.#all(type)) {
        if (metadata.namespace && !names.has(metadata.namespace))
          yield `${type} ${metadata.namespace}/${metadata.name} is in a namespace that is gone`;
        if (metadata.deletionTimestamp && type !== 'namespaces')
          yield `${type} ${metadata.namespace}/${metadata.name} is still terminating`;
      }
    }
    for (const name of names) {
      for (const wanted of [`serviceaccounts/${name}/default`, `configmaps/${name}/kube-root-ca.crt`]) {
        const at = wanted.indexOf('/');
        if (!this.cluster.auditor.history.current(wanted.slice(0, at)).has(wanted.slice(at + 1)))
          yield `${wanted} is missing`;
      }
    }
  }

  *#nodes(): Iterable<string> {
    for (const node of this.#all<Node>('nodes')) {
      const { name } = node.metadata;
      if (!this.cluster.machines.has(name)) yield `node ${name} has no machine`;
      if (conditionOf(node, 'Ready') !== 'True') yield `node ${name} is not ready`;
      if (node.spec?.taints?.length) yield `node ${name} is tainted: ${JSON.stringify(node.spec.taints)}`;
    }
    for (const name of this.cluster.machines.keys()) {
      if (!this.cluster.auditor.history.current('nodes').has(name)) yield `machine ${name} has no node`;
    }
  }

  /** No object may have only deleted owners. */
  *#owners(): Iterable<string> {
    const uids = new Set<string>();
    for (const type of this.cluster.auditor.history.types)
      for (const { metadata } of this.#all(type)) uids.add(metadata.uid);
    for (const type of this.cluster.auditor.history.types) {
      for (const { metadata } of this.#all(type)) {
        const owners = metadata.ownerReferences ?? [];
        if (owners.length > 0 && owners.every(({ uid }) => !uids.has(uid)))
          yield `${type} ${metadata.namespace}/${metadata.name} is an orphan`;
      }
    }
  }

  *#deployments(): Iterable<string> {
    for (const { metadata, spec, status } of this.#all<Deployment>(DEPLOYMENTS)) {
      const where = `deployment ${metadata.namespace}/${metadata.name}`;
      if (status?.observedGeneration !== metadata.generation)
        yield `${where}: generation ${metadata.generation}, observed ${status?.observedGeneration}`;
      const wanted = spec?.replicas ?? 1;
      const sets = this.#all<ReplicaSet>(REPLICA_SETS).filter((set) => isOwnedBy(set, metadata.uid));
      const total = sets.reduce((sum, set) => sum + (set.spec?.replicas ?? 0), 0);
      const pods = sets.flatMap((set) => this.#all<Pod>('pods').filter((pod) => isOwnedBy(pod, set.metadata.uid)));
      const active = pods.filter((pod) => !isFinishedPod(pod));
      const ready = active.filter((pod) => conditionOf(pod, 'Ready') === 'True');
      const stuck = active.filter((pod) => !pod.spec.nodeName && !this.#whoCouldTake(pod));
      if (stuck.length > 0) continue; // Some pods fit on no node. The progress of such a rollout is not checked here.
      const {
        replicas = 0,
        updatedReplicas = 0,
        readyReplicas = 0,
        availableReplicas = 0,
        unavailableReplicas = 0,
      } = status ?? {};
      const counts = {
        total,
        active: active.length,
        ready: ready.length,
        replicas,
        updatedReplicas,
        readyReplicas,
        availableReplicas,
      };
      if (Object.values(counts).some((count) => count !== wanted) || unavailableReplicas > 0)
        yield `${where}: ${wanted} wanted, ${JSON.stringify(counts)}`;
    }
  }

  *#replicaSets(): Iterable<string> {
    for (const set of [REPLICA_SETS, 'replicationcontrollers'].flatMap((type) => this.#all<ReplicaSet>(type))) {
      const { metadata, spec, status } = set;
      const where = `${set.kind} ${metadata.namespace}/${metadata.name}`;
      const active = this.#all<Pod>('pods').filter((pod) => isOwnedBy(pod, metadata.uid) && !isFinishedPod(pod));
      if (active.length !== (spec?.replicas ?? 1)) yield `${where}: ${spec?.replicas} wanted, ${active.length} there`;
      if (status?.observedGeneration !== metadata.generation)
        yield `${where}: generation ${metadata.generation}, observed ${status?.observedGeneration}`;
      if ((status?.replicas ?? 0) !== active.length)
        yield `${where}: status says ${status?.replicas} of ${active.length}`;
    }
  }

  *#pods(): Iterable<string> {
    const nodes = this.cluster.auditor.history.current('nodes');
    for (const pod of this.#all<Pod>('pods')) {
      const where = `pod ${pod.metadata.namespace}/${pod.metadata.name}`;
      const { nodeName } = pod.spec;
      if (!nodeName) {
        const taker = this.#whoCouldTake(pod);
        if (taker) yield `${where} is pending although it fits on ${taker}`;
        continue;
      }
      if (!nodes.has(nodeName)) yield `${where} is bound to ${nodeName}, which is gone`;
      if (isFinishedPod(pod)) {
        // An agent may reject a pod that was bound while another was still stopping, or evict one under memory
        // pressure. The pod's owner then replaces it.
        if (pod.spec.restartPolicy === 'Always' && !/^(OutOf|Evicted$)/.test(pod.status?.reason ?? ''))
          yield `${where} has ended (${pod.status?.phase} ${pod.status?.reason ?? ''})`;
        continue;
      }
      if (pod.status?.phase !== 'Running' || conditionOf(pod, 'Ready') !== 'True')
        yield `${where} is ${pod.status?.phase}, ready ${conditionOf(pod, 'Ready')}`;
    }
  }

  /** Returns a node that has capacity for the pod and would admit it. */
  #whoCouldTake(pod: Pod): string | undefined {
    const need = roomOf(pod);
    const terms = pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
    const [only] = terms?.[0]?.matchFields?.[0]?.values ?? [];
    for (const node of this.#all<Node>('nodes')) {
      const { name } = node.metadata;
      if (only !== undefined && name !== only) continue;
      const allocatable = node.status?.allocatable;
      if (!allocatable || node.spec?.unschedulable || node.spec?.taints?.length) continue;
      const used = this.cluster.auditor.use(name);
      const hasRoom =
        used.cpuMillis + need.cpuMillis <= cpuMillisOf(allocatable['cpu']) &&
        used.memoryBytes + need.memoryBytes <= memoryBytesOf(allocatable['memory']) &&
        used.pods + 1 <= Number(allocatable['pods']);
      if (hasRoom) return name;
    }
    return undefined;
  }

  /** Every agent must have the current RuntimeClasses. */
  *#feeds(): Iterable<string> {
    const textOf = (handlers: Iterable<readonly [string, string]>) =>
      JSON.stringify([...handlers].toSorted(([a], [b]) => (a < b ? -1 : 1)));
    const classes = textOf(
      this.#all('runtimeclasses.node.k8s.io').map(({ metadata, handler }) => [metadata.name, handler]),
    );
    for (const { name, handlers } of this.cluster.machines.values())
      if (textOf(handlers) !== classes) yield `machine ${name} knows ${textOf(handlers)} of the classes ${classes}`;
  }

  /** Each machine must run exactly the pods bound to its node. */
  async #machines(): Promise<string[]> {
    const problems: string[] = [];
    const pods = this.#all<Pod>('pods');
    for (const { name, runtime } of this.cluster.machines.values()) {
      const { sandboxes, containers } = await runtime.list();
      const bound = new Map(pods.filter(({ spec }) => spec.nodeName === name).map((pod) => [pod.metadata.uid, pod]));
      for (const { pod } of sandboxes)
        if (!bound.has(pod.uid))
          problems.push(`machine ${name} still has a sandbox of ${pod.namespace}/${pod.name} ${pod.uid}`);
      for (const pod of bound.values()) {
        const running = containers.filter(
          (container) => container.pod.uid === pod.metadata.uid && container.state === 'running',
        ).length;
        const wanted = isFinishedPod(pod) ? 0 : pod.spec.containers.length;
        if (running !== wanted)
          problems.push(
            `machine ${name} runs ${running} of ${wanted} containers of ${pod.metadata.namespace}/${pod.metadata.name}`,
          );
      }
    }
    return problems;
  }
}

function conditionOf(object: KubeObject, type: string): string | undefined {
  return (object['status']?.conditions as readonly Condition[] | undefined)?.find(
    (condition) => condition.type === type,
  )?.status;
}

function isOwnedBy({ metadata }: KubeObject, uid: string): boolean {
  return metadata.ownerReferences?.some((owner) => owner.uid === uid && owner.controller) ?? false;
}
