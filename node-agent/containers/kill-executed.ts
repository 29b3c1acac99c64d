/** Kills a process that was started with exec in a container, which Docker cannot do. */
import { readFile } from 'node:fs/promises';

export interface Executed {
  readonly pid: number;
  readonly containerId: string;
}

/**
 * Kills the process only if the PID belongs to the container on this machine. The process is a session leader, so its
 * children are killed too. Throws if it belongs to another user.
 */
export async function killExecuted({ pid, containerId }: Executed): Promise<void> {
  const cgroups = await readFile(`/proc/${pid}/cgroup`, 'utf8').catch(() => '');
  if (!cgroups.includes(containerId)) return;
  for (const target of [-pid, pid]) {
    try {
      process.kill(target, 'SIGKILL');
    } catch (error) {
      // Other errors mean that the process has already exited.
      if (error instanceof Error && 'code' in error && error.code === 'EPERM') throw error;
    }
  }
}
