/**
 * Kills a whole container when one of its processes is OOM-killed, since a partly killed application is of no use.
 * cgroup v2 does this itself; v1 cannot.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import { valuesOf } from '../../cgroups/cgroup-files.js';
import { containerCgroupPath } from '../../cgroups/cgroup-paths.js';
import type { Engine } from './engine.js';
import type { Stopper } from './stopper.js';

const MOUNT = '/sys/fs/cgroup';
/** The kernel reports the OOM event before it has chosen a victim. */
const POLL_MS = 50;
const POLLS_MAX = 20;

export class OutOfMemory {
  constructor(
    private readonly engine: Engine,
    private readonly stopper: Stopper,
    private readonly clock: Clock,
    private readonly mount = MOUNT,
  ) {}

  /**
   * Handles Docker's OOM event for a container or its pod. Never rejects: a container that cannot be stopped now keeps
   * running.
   */
  async handleEvent(id: string): Promise<void> {
    try {
      const found = await this.engine.find((docker) => docker.getContainer(id).inspect());
      const parent = found?.HostConfig.CgroupParent;
      if (found?.State.Running && (!parent || (await this.#wasOomKilled(containerCgroupPath(parent, id)))))
        await this.stopper.stop(id, 0);
    } catch {
      // Docker is unavailable.
    }
  }

  /** Whether a process of this container was killed. Assumed if the cgroup is on another machine. */
  async #wasOomKilled(directory: string): Promise<boolean> {
    for (let poll = 0; poll < POLLS_MAX; poll++) {
      const text = await this.#read('memory', directory, 'memory.oom_control').catch(() =>
        this.#read('', directory, 'memory.events').catch(() => undefined),
      );
      if (text === undefined || valuesOf(text)('oom_kill') > 0) return true;
      await sleep(this.clock, POLL_MS);
    }
    return false;
  }

  #read(...names: readonly string[]): Promise<string> {
    return readFile(join(this.mount, ...names), 'utf8');
  }
}
