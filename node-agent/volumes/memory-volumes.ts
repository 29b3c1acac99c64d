/**
 * Provides the directories in memory that hold the volumes of Secrets and tokens. Each is a tmpfs at the volume's usual
 * path, as with the kubelet. If the container runtime would not see that mount, it is a directory in shared memory.
 */
import { existsSync } from 'node:fs';
import { chmod, mkdir, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { RootWork } from '../root-work/root-tasks.js';
import { type PodDirectories, VOLUME_MODE } from './pod-directories.js';
import { isInMemory } from '../../runtime/process/memory-file-systems.js';
import type { SharedMemory } from './shared-memory.js';

export interface MemoryOptions {
  /** Absent if the runtime sees all of the agent's mounts. A mount that fails then fails the pod's setup. */
  readonly fallback?: {
    /** Asks the runtime whether it finds a path. Rejects if the runtime does not answer. */
    readonly isVisible: (path: string) => Promise<boolean>;
    readonly sharedMemory: SharedMemory;
  };
}

type Method = { readonly mountFlags: readonly string[] } | 'shared-memory' | 'none';

/** No sticky bit, with which containers could not follow the links of an agent that is not root. */
const MODE_FLAG = `mode=${VOLUME_MODE.toString(8)}`;
/** In order of preference. `noswap` needs Linux 6.4, and is refused in a user namespace. */
const MOUNT_FLAGS = [[MODE_FLAG, 'noswap'], [MODE_FLAG]];

export class MemoryVolumes {
  #method: Promise<Method> | undefined;
  /** The runtime has turned out to see no directory in memory. */
  isUnavailable = false;

  constructor(
    private readonly directories: PodDirectories,
    private readonly asRoot: RootWork,
    private readonly options: MemoryOptions,
  ) {}

  /** Returns the volume's directory if it is in memory already. */
  find(podUid: string, name: string): string | undefined {
    const shared = this.#sharedPath(podUid, name);
    if (shared !== undefined && existsSync(shared)) return shared;
    const path = this.directories.volume(podUid, name);
    return isInMemory(path) ? path : undefined;
  }

  /**
   * Deletes the volume's files on the disk, and returns an empty directory in memory. Returns undefined, and deletes
   * nothing, if the runtime can mount no such directory.
   */
  async create(podUid: string, name: string): Promise<string | undefined> {
    const method = await this.#methodFor(podUid);
    this.isUnavailable = method === 'none';
    if (method === 'none') return undefined;
    const path = this.directories.volume(podUid, name);
    if (existsSync(path)) await this.asRoot({ kind: 'remove', path });
    if (method === 'shared-memory') return this.#createShared(podUid, name);
    await mkdir(path, { recursive: true, mode: 0o755 });
    await this.asRoot({ kind: 'memory', path, flags: method.mountFlags });
    return path;
  }

  /** Deletes what the pod has in shared memory. Mounts go with the volumes' directories. */
  async removeShared(podUid: string): Promise<void> {
    const path = this.#sharedPath(podUid, '');
    if (path !== undefined && existsSync(path)) await this.asRoot({ kind: 'remove', path });
  }

  #sharedPath(podUid: string, name: string): string | undefined {
    const root = this.options.fallback?.sharedMemory.find();
    return root && join(root, 'pods', podUid, name);
  }

  async #createShared(podUid: string, name: string): Promise<string> {
    this.options.fallback?.sharedMemory.open();
    const path = this.#sharedPath(podUid, name);
    if (path === undefined) throw new Error('failed to create a private directory in /dev/shm');
    await mkdir(path, { recursive: true, mode: 0o755 });
    await chmod(path, VOLUME_MODE);
    return path;
  }

  /** Decides once, unless the decision fails. */
  #methodFor(podUid: string): Promise<Method> {
    this.#method ??= this.#choose(join(this.directories.of(podUid), 'memory-trial')).catch((error: unknown) => {
      this.#method = undefined;
      throw error;
    });
    return this.#method;
  }

  async #choose(trial: string): Promise<Method> {
    const { fallback } = this.options;
    await mkdir(trial, { recursive: true, mode: 0o755 });
    try {
      const mounted = await this.#tryMount(trial);
      if (!fallback && mounted instanceof Error) throw mounted;
      // A rootless engine's helper mounts where the agent does not see it, and an agent's own mount may not reach the engine.
      if (!(mounted instanceof Error) && (!fallback || (isInMemory(trial) && (await this.#isShownIn(trial)))))
        return { mountFlags: mounted };
    } finally {
      await this.asRoot({ kind: 'remove', path: trial });
    }
    const shared = fallback?.sharedMemory.open();
    return shared !== undefined && (await this.#isShownIn(shared)) ? 'shared-memory' : 'none';
  }

  /** Returns the flags that worked, or the last error. */
  async #tryMount(path: string): Promise<readonly string[] | Error> {
    let failure = new Error('no tmpfs was mounted');
    for (const flags of MOUNT_FLAGS) {
      try {
        await this.asRoot({ kind: 'memory', path, flags });
        return flags;
      } catch (error) {
        failure = error as Error;
      }
    }
    return failure;
  }

  /** Whether the runtime sees what the agent creates in the directory. */
  async #isShownIn(directory: string): Promise<boolean> {
    const marker = join(directory, 'marker');
    await mkdir(marker, { recursive: true });
    try {
      return (await this.options.fallback?.isVisible(marker)) ?? true;
    } finally {
      await rmdir(marker);
    }
  }
}
