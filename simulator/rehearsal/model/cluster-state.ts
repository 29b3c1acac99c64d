/** The current objects of one run, and which pods serve. */
import { keyOfObject, type KubeObject, type Node, type Pod } from '../../../schemas/meta/object.js';
import { type ClusterCopy, objectsOf } from './cluster-copy.js';
import { readinessOf, type Workload, WORKLOAD_TYPES, Workloads } from './workloads.js';

export class ClusterState {
  readonly workloads = new Workloads();
  /** The nodes that start and stop pods. */
  readonly liveNodes = new Set<string>();
  readonly #objects = new Map<string, Map<string, KubeObject>>();

  constructor(readonly copy: ClusterCopy) {
    for (const type of new Set([...WORKLOAD_TYPES, ...Object.keys(copy.objects)]))
      for (const object of objectsOf(copy, type)) this.record(type, object, false);
    for (const [name, node] of this.of<Node>('nodes')) if (readinessOf(node) === 'True') this.liveNodes.add(name);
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
    return type === 'pods' || WORKLOAD_TYPES.includes(type) ? this.workloads.record(object, isDeleted) : undefined;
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
