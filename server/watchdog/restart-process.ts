/** Starts this process anew under the same PID, so that it needs no supervisor. Like a crash, it runs no cleanup. */
import type { ChildProcess } from 'node:child_process';

const children = new Set<ChildProcess>();

/** For a child that relies on the parent-death signal, which a restart does not send. */
export function terminateOnRestart(child: ChildProcess): void {
  children.add(child);
  child.once('close', () => children.delete(child));
}

export function restartProcess(): void {
  for (const child of children) child.kill();
  try {
    process.execve!(process.execPath, [process.execPath, ...process.execArgv, ...process.argv.slice(1)], process.env);
  } finally {
    process.kill(process.pid, 'SIGKILL');
  }
}
