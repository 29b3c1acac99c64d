/**
 * Recognizes OOM kills that the engine misses. containerd reads them from the container's cgroup, which may already
 * have been removed (containerd/containerd#8893). On cgroup v2, the pod's cgroup counts them too, and outlives it. On
 * v1, only the kernel's log remains.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { valuesOf } from './cgroup-files.js';
import { podCgroupPath } from './cgroup-paths.js';
import { CGROUP_MOUNT, textOf } from './cgroup-tree.js';
import { kernelLogHas } from './kernel-log.js';

/** Several times the pods of a full node. The entries that were used longest ago are dropped. */
const ENTRIES_MAX = 2_000;
/** Captures the cgroup of the process that was killed. */
const VICTIM = /oom-kill:.*task_memcg=([^,]*)/;

export class OomKills {
  /** By cgroup parent, the number of kills that are not the cause of a future exit. */
  readonly #explained = new Map<string, number>();
  /** By container ID, so that each inspection gives the same result. */
  readonly #verdicts = new Map<string, boolean>();

  constructor(
    private readonly mount = CGROUP_MOUNT,
    private readonly kernelLog?: string,
  ) {}

  /** Call before a container starts, and for one that is found running. Idempotent. */
  watch(parent: string): void {
    const count = this.#countOf(parent);
    // The count falls if the pod's cgroup was recreated.
    remember(this.#explained, parent, Math.min(count, this.#explained.get(parent) ?? count));
  }

  /**
   * Whether the pod has had an OOM kill that no other container's exit explains. Call it for each container that died
   * of SIGKILL or that the engine reports as OOM-killed. On v2, false for one that exited before the pod was watched,
   * or whose pod has no cgroup.
   */
  explains(parent: string | undefined, id: string): boolean {
    const known = this.#verdicts.get(id);
    if (known !== undefined) return known;
    const namesVictim = (record: string): boolean => VICTIM.exec(record)?.[1]?.includes(id) === true;
    const isVersion1 = existsSync(join(this.mount, 'memory', 'memory.oom_control'));
    const verdict = isVersion1 ? kernelLogHas(namesVictim, this.kernelLog) : this.#takeUnexplained(parent);
    remember(this.#verdicts, id, verdict);
    return verdict;
  }

  #takeUnexplained(parent: string | undefined): boolean {
    if (!parent) return false;
    const count = this.#countOf(parent);
    const hasMore = count > (this.#explained.get(parent) ?? count);
    if (hasMore) remember(this.#explained, parent, count);
    return hasMore;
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
