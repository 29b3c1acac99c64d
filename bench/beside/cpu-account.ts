/** A cgroup that only counts: it has the time of programs that ran for a millisecond, which /proc rounds to ticks. Needs root. */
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

  /** What they start from now on is counted, too. */
  add(pids: readonly number[]): void {
    for (const pid of pids) writeFileSync(path.join(this.#folder, 'cgroup.procs'), String(pid));
  }

  get usedMs(): number {
    if (!isUnified) return Number(this.#read('cpuacct.usage')) / 1e6;
    return Number(/^usage_usec (\d+)/m.exec(this.#read('cpu.stat'))?.[1]) / 1e3;
  }

  /** Its processes run on outside of it. */
  remove(): void {
    for (const pid of this.#read('cgroup.procs').split('\n').filter(Boolean)) {
      try {
        writeFileSync(path.join(top, 'cgroup.procs'), pid);
      } catch {
        // It has ended meanwhile.
      }
    }
    rmdirSync(this.#folder);
  }

  #read(name: string): string {
    return readFileSync(path.join(this.#folder, name), 'utf8');
  }
}
