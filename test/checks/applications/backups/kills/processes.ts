/** Finds the processes of lab machines, among the descendants of each machine's first process. */
import { globSync, readFileSync } from 'node:fs';

/** Empty if the process or its cgroup is gone. */
function read(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

const descendantsOf = (pid: string): string[] =>
  globSync(`/proc/${pid}/task/*/children`)
    .flatMap((file) => read(file).match(/\d+/g) ?? [])
    .flatMap((child) => [child, ...descendantsOf(child)]);

export const findBelow = (roots: readonly string[], command: RegExp): string[] =>
  roots.flatMap(descendantsOf).filter((pid) => command.test(read(`/proc/${pid}/cmdline`).replaceAll('\0', ' ')));

export const bytesWrittenBy = (pid: string): number => Number(/wchar: (\d+)/.exec(read(`/proc/${pid}/io`))?.[1] ?? 0);

export function isFrozen(pid: string): boolean {
  const cgroups = read(`/proc/${pid}/cgroup`);
  const legacy = /:freezer:(.+)/.exec(cgroups)?.[1];
  const file = legacy ? `/freezer${legacy}/freezer.state` : `${/^0::(.+)/m.exec(cgroups)?.[1]}/cgroup.events`;
  return /FROZEN|frozen 1/.test(read(`/sys/fs/cgroup${file}`));
}

/** Returns whether one of them was still running. */
export function killAll(pids: readonly string[]): boolean {
  const kill = (pid: string): boolean => {
    try {
      return process.kill(Number(pid), 'SIGKILL');
    } catch {
      return false;
    }
  };
  return pids.map(kill).includes(true);
}
