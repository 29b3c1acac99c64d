/**
 * Recognizes OOM kills that the engine misses on cgroup v2. containerd reads them from the container's cgroup, which
 * systemd may already have removed (containerd/containerd#8893). The pod's cgroup counts them too, and outlives it.
 */
import { join } from 'node:path';
import { valuesOf } from './cgroup-files.js';
import { podCgroupPath } from './cgroup-paths.js';
import { CGROUP_MOUNT, textOf } from './cgroup-tree.js';

/** Several times the pods of a full node. The entries that were used longest ago are dropped. */
const ENTRIES_MAX = 2_000;

export class OomKills {
  /** By cgroup parent, the number of kills that are not the cause of a future exit. */
  readonly #explained = new Map<string, number>();
  /** By container ID, so that each inspection gives the same result. */
  readonly #verdicts = new Map<string, boolean>();

  constructor(private readonly mount = CGROUP_MOUNT) {}

  /** Call before a container starts, and for one that is found running. Idempotent. */
  watch(parent: string): void {
    const count = this.#countOf(parent);
    // The count falls if the pod's cgroup was recreated.
    remember(this.#explained, parent, Math.min(count, this.#explained.get(parent) ?? count));
  }

  /**
   * Whether the pod has had an OOM kill that no other container's exit explains. Call it for each container that died
   * of SIGKILL or that the engine reports as OOM-killed. False for one that exited before the pod was watched.
   */
  explains(parent: string, id: string): boolean {
    const known = this.#verdicts.get(id);
    if (known !== undefined) return known;
    const count = this.#countOf(parent);
    const verdict = count > (this.#explained.get(parent) ?? count);
    if (verdict) remember(this.#explained, parent, count);
    remember(this.#verdicts, id, verdict);
    return verdict;
  }

  #countOf(parent: string): number {
    return valuesOf(textOf(join(this.mount, podCgroupPath(parent), 'memory.events')) ?? '')('oom_kill');
  }
}

function remember<T>(entries: Map<string, T>, key: string, value: T): void {
  entries.delete(key);
  if (entries.size >= ENTRIES_MAX) entries.delete(entries.keys().next().value!);
  entries.set(key, value);
}
