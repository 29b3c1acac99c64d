/** Reads the CPU and memory usage of a process from /proc. Linux only. */
import { readdirSync, readFileSync } from 'node:fs';

const TICK_MS = 10; // USER_HZ is 100 on every Linux that Node runs on.

/** CPU time of all threads, in ms. */
export function cpuMs(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) * TICK_MS;
}

/** CPU time of all threads in microseconds, for work that takes less than a second. */
export const cpuMicros = (pid: number): number =>
  readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => {
    const [nanos] = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ');
    return sum + Number(nanos) / 1_000;
  }, 0);

export interface Memory {
  readonly rssMb: number;
  /** Proportional set size: shared pages are divided among the processes that map them. */
  readonly pssMb: number;
  /** Resident file-backed pages, such as the store and the executable. The kernel can reclaim them. */
  readonly fileMb: number;
}

export function memoryOf(pid: number): Memory {
  const rollup = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8');
  const kilobytes = (name: string) => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(rollup)?.[1]);
  const mb = (name: string) => (kilobytes(name) * 1024) / 1e6;
  return { rssMb: mb('Rss'), pssMb: mb('Pss'), fileMb: mb('Rss') - mb('Anonymous') };
}
