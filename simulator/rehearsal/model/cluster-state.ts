/** The current objects of one run, and which pods serve. */
import { keyOfObject, type KubeObject, type Node, type Pod } from '../../../schemas/meta/object.js';
import { hasFinished } from '../../../schemas/workloads/drain-rules.js';
import { type ClusterCopy, objectsOf } from './cluster-copy.js';
import { readinessOf, type Workload, WORKLOAD_TYPES, Workloads } from './workloads.js';

export class ClusterState {
  readonly workloads = new Workloads();
  /** The nodes that start and stop pods. */
  readonly liveNodes = new Set<string>();
  readonly #objects = new Map<string, Map<string, KubeObject>>();

  constructor(readonly copy: ClusterCopy) {
    for (const node of objectsOf<Node>(copy, 'nodes'))
      if (readinessOf(node) === 'True') this.liveNodes.add(node.metadata.name);
    for (const type of new Set([...WORKLOAD_TYPES, ...Object.keys(copy.objects)]))
      for (const object of objectsOf(copy, type)) this.record(type, object, false);
  }

  /** By key. */
  of<T = KubeObject>(type: string): Map<string, T> {
    if (!this.#objects.has(type)) this.#objects.set(type, new Map());
    return this.#objects.get(type) as Map<string, T>;
  }

  /** Returns the workload that the object belongs to. */
  record(type: string, object: KubeObject, isDeleted: boolean): Workload | undefined {
    if (isDeleted) this.of(type).delete(keyOfObject(object));
    else this.of(type).set(keyOfObject(object), object);
    if (type !== 'pods' && !WORKLOAD_TYPES.includes(type)) return undefined;
    const { uid } = object.metadata;
    this.workloads.byUid.get(uid)?.serving.delete(uid);
    const workload = this.workloads.record(object, isDeleted);
    if (workload.pods.has(uid) && this.isServing(object as Pod)) workload.serving.add(uid);
    return workload;
  }

  /** Returns the unfinished pods of the nodes. */
  stopNodes(names: ReadonlySet<string>): Pod[] {
    for (const name of names) this.liveNodes.delete(name);
    const pods = [...this.of<Pod>('pods').values()].filter((pod) => names.has(pod.spec.nodeName!) && !hasFinished(pod));
    for (const { metadata } of pods) this.workloads.byUid.get(metadata.uid)!.serving.delete(metadata.uid);
    return pods;
  }

  isOnDeadNode({ spec }: Pod): boolean {
    return !!spec.nodeName && !this.liveNodes.has(spec.nodeName);
  }

  /** A pod on a dead node serves nothing, although it is Ready until the node times out. */
  isServing(pod: Pod): boolean {
    return !pod.metadata.deletionTimestamp && !this.isOnDeadNode(pod) && readinessOf(pod) === 'True';
  }

  serving(workload: Workload | undefined): Pod[] {
    return [...(workload?.pods.values() ?? [])].filter((pod) => this.isServing(pod));
  }
}
