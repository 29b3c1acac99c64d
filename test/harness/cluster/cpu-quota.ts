/**
 * Confines processes to a part of one core with a cgroup (v1 or v2), so that a small machine can stand in for several
 * slower ones. It needs write access to the cgroup file system, which usually means root.
 */
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** Short, so that a throttled process is slow rather than frozen. The kernel's smallest quota is 1 ms. */
const PERIOD_MICROS = 10_000;
const QUOTA_MIN_MICROS = 1_000;
const MOUNT = '/sys/fs/cgroup';

const read = (directory: string, file: string): string => readFileSync(path.join(directory, file), 'utf8');
const write = (directory: string, file: string, value: string | number): void =>
  writeFileSync(path.join(directory, file), String(value));

/** Returns the nearest cgroup, from this process's own upwards, whose children can have a CPU quota. */
function findParent(): string {
  const own = read('/proc/self', 'cgroup');
  const v1 = /^\d+:(?:[^:]*,)?cpu(?:,[^:]*)?:(.*)$/m.exec(own)?.[1];
  if (v1 !== undefined) return path.join(MOUNT, 'cpu', v1);
  for (let name = /^0::(.*)$/m.exec(own)?.[1] ?? '/'; ; name = path.dirname(name)) {
    const directory = path.join(MOUNT, name);
    if (read(directory, 'cgroup.subtree_control').split(/\s/).includes('cpu')) return directory;
    if (name === '/') throw new Error('the cpu controller is not enabled');
  }
}

/** Removed at exit, so that a failed or interrupted benchmark leaves no cgroup behind. */
const created = new Set<CpuQuota>();
process.once('exit', () => {
  for (const quota of created) quota.remove();
});
let count = 0;

export class CpuQuota {
  private constructor(private readonly directory: string) {}

  /** The processes share `cores`, such as 0.25. Threads and later children are included. */
  static confine(pids: readonly number[], cores: number): CpuQuota {
    let quota: CpuQuota | undefined;
    try {
      const directory = path.join(findParent(), `troupe-bench-${process.pid}-${count++}`);
      mkdirSync(directory);
      quota = new CpuQuota(directory);
      created.add(quota);
      quota.#limit(cores);
      for (const pid of pids) write(directory, 'cgroup.procs', pid);
      return quota;
    } catch (error) {
      quota?.remove();
      const reason = (error as Error).message;
      throw new Error(`failed to set a CPU quota of ${cores} cores (${reason}): run this as root on Linux`, {
        cause: error,
      });
    }
  }

  /** Counts since creation. A process that is throttled in most periods is limited by its quota. */
  get periods(): { readonly all: number; readonly throttled: number } {
    const stat = read(this.directory, 'cpu.stat');
    const field = (name: string) => Number(new RegExp(`^${name} (\\d+)`, 'm').exec(stat)?.[1]);
    return { all: field('nr_periods'), throttled: field('nr_throttled') };
  }

  /** Moves the processes that still run back to this process's cgroup, and removes the quota. Idempotent. */
  remove(): void {
    if (!created.delete(this)) return;
    const own = this.#isV2
      ? path.join(MOUNT, /^0::(.*)$/m.exec(read('/proc/self', 'cgroup'))![1]!)
      : path.dirname(this.directory);
    for (const pid of read(this.directory, 'cgroup.procs').split('\n').filter(Boolean)) {
      try {
        write(own, 'cgroup.procs', pid);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
      }
    }
    rmdirSync(this.directory);
  }

  get #isV2(): boolean {
    return existsSync(path.join(this.directory, 'cpu.max'));
  }

  #limit(cores: number): void {
    const periodMicros = Math.max(PERIOD_MICROS, Math.ceil(QUOTA_MIN_MICROS / cores));
    const quotaMicros = Math.round(cores * periodMicros);
    // The highest weight: a process gets its quota even while other work competes for the machine.
    write(this.directory, this.#isV2 ? 'cpu.weight' : 'cpu.shares', this.#isV2 ? 10_000 : 262_144);
    if (this.#isV2) return write(this.directory, 'cpu.max', `${quotaMicros} ${periodMicros}`);
    write(this.directory, 'cpu.cfs_period_us', periodMicros);
    write(this.directory, 'cpu.cfs_quota_us', quotaMicros);
  }
}
