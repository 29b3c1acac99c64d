/** The UIDs of the namespaces of this node's pods. Data that outlives a pod is stored with it (node-queries.ts). */
import type { PodWorker } from '../pod/pod-worker.js';

export class NamespaceUids {
  readonly #known = new WeakMap<PodWorker, string>();

  constructor(private readonly onChange: (worker: PodWorker) => void) {}

  /** Undefined until the control plane has acknowledged one of the pod's statuses to this process. */
  of(worker: PodWorker): string | undefined {
    return this.#known.get(worker);
  }

  set(worker: PodWorker, uid: string): void {
    this.#known.set(worker, uid);
    this.onChange(worker);
  }
}
