/**
 * A cgroup used only for CPU accounting. It captures processes that run for a millisecond, which /proc rounds to ticks.
 * Requires root.
 */
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const isUnified = existsSync('/sys/fs/cgroup/cgroup.controllers');
const top = isUnified ? '/sys/fs/cgroup' : '/sys/fs/cgroup/cpuacct';
let made = 0;

export class CpuAccount {
  readonly #folder = path.join(top, `bench-${process.pid}-${++made}`);

  constructor() {
    mkdirSync(this.#folder);
  }

  /** Their future child processes are counted too. */
  add(pids: readonly number[]): void {
    for (const pid of pids) writeFileSync(path.join(this.#folder, 'cgroup.procs'), String(pid));
  }

  get usedMs(): number {
    if (!isUnified) return Number(this.#read('cpuacct.usage')) / 1e6;
    return Number(/^usage_usec (\d+)/m.exec(this.#read('cpu.stat'))?.[1]) / 1e3;
  }

  /** Removes the cgroup. Its processes keep running. */
  remove(): void {
    for (const pid of this.#read('cgroup.procs').split('\n').filter(Boolean)) {
      try {
        writeFileSync(path.join(top, 'cgroup.procs'), pid);
      } catch {
        // The process has already exited.
      }
    }
    rmdirSync(this.#folder);
  }

  #read(name: string): string {
    return readFileSync(path.join(this.#folder, name), 'utf8');
  }
}
