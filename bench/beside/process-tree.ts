/** Helpers for a process and its descendants. Linux only. */
import { readdirSync, readFileSync } from 'node:fs';

const tickMs = 10; // USER_HZ is 100 on every Linux that Node runs on.

/** Returns the process followed by its descendants, or an empty list if it has exited. */
export function treeOf(pid: number): number[] {
  try {
    const threads = readdirSync(`/proc/${pid}/task`);
    const children = threads.flatMap((thread) =>
      readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').split(' '),
    );
    return [pid, ...children.filter(Boolean).flatMap((child) => treeOf(Number(child)))];
  } catch {
    return [];
  }
}

/** User and system CPU time of all threads in the tree, including exited children. */
export function cpuMsOf(pid: number): number {
  const ticks = treeOf(pid).map((one) => {
    const stat = readFileSync(`/proc/${one}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
  });
  return ticks.reduce((sum, one) => sum + one, 0) * tickMs;
}

/**
 * CPU time in ms of each live thread in the tree, at the kernel's full precision. Tick-based accounting would miss
 * short work.
 */
export function threadTimesOf(pid: number): ReadonlyMap<string, number> {
  const times = new Map<string, number>();
  for (const one of treeOf(pid))
    for (const thread of readdirSync(`/proc/${one}/task`)) {
      const [ns = ''] = readFileSync(`/proc/${one}/task/${thread}/schedstat`, 'utf8').split(' ');
      times.set(thread, Number(ns) / 1e6);
    }
  return times;
}

/** Idempotent. */
export function killTree(pid: number): void {
  for (const one of treeOf(pid).toReversed()) {
    try {
      process.kill(one, 'SIGKILL');
    } catch {
      // The process has already exited.
    }
  }
}
