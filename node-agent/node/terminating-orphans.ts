/**
 * Tracks orphaned pods that are still terminating, so that new pods that need their name or directories wait. The
 * resource ledger accounts for their resources and host ports.
 */
import type { Pod } from '../../schemas/meta/object.js';
import { SparseMap } from '../../schemas/meta/sparse.js';
import type { ExistingPod } from './adoption.js';
import { type PodFootprint, parseFootprint } from '../pod/pod-footprint.js';
import type { ResourceLedger } from './resource-ledger.js';
import { runtimeLabels } from '../pod/runtime-labels.js';
import { overlaps, writableStorageOf } from '../../schemas/kinds/pod/writable-storage.js';

interface Orphan {
  /** `namespace/name` */
  readonly name: string;
  /** Undefined if the sandbox has no label that records it. */
  readonly footprint: PodFootprint | undefined;
}

export class TerminatingOrphans {
  readonly #pods = new SparseMap<string, Orphan>();

  constructor(private readonly ledger: ResourceLedger) {}

  get size(): number {
    return this.#pods.size;
  }

  begin(uid: string, { sandboxes, containers }: ExistingPod): void {
    const identity = (sandboxes[0] ?? containers[0])?.pod;
    const footprint = parseFootprint(sandboxes.map(({ labels }) => labels[runtimeLabels.holding]).find(Boolean));
    this.#pods.set(uid, { name: `${identity?.namespace}/${identity?.name}`, footprint });
    if (footprint) this.ledger.allocateFootprint(uid, footprint);
  }

  finish(uid: string): void {
    if (this.#pods.delete(uid)) this.ledger.release(uid);
  }

  /**
   * Whether `pod` must wait for a terminating orphan. Two pods with the same StatefulSet ordinal must never share a
   * disk, nor two databases a directory.
   */
  blocks(pod: Pod): boolean {
    if (this.#pods.size === 0) return false;
    const [name, directories] = [`${pod.metadata.namespace}/${pod.metadata.name}`, writableStorageOf(pod)];
    return [...this.#pods.values()].some(
      (leaving) => !leaving.footprint || leaving.name === name || overlaps(directories, leaving.footprint.folders),
    );
  }
}
