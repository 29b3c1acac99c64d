/** Starts this process anew under the same PID, so that it needs no supervisor. Like a crash, it runs no cleanup. */
import type { ChildProcess } from 'node:child_process';
import { isStopping } from './stop-signals.js';

const children = new Map<ChildProcess, NodeJS.Signals>();

/** For a child that must not outlive this run. A restart sends no parent-death signal. */
export function terminateOnRestart(child: ChildProcess, signal: NodeJS.Signals = 'SIGTERM'): void {
  children.set(child, signal);
  child.once('close', () => children.delete(child));
}

/** A process that was asked to stop only exits. */
export function restartProcess(): void {
  for (const [child, signal] of children) child.kill(signal);
  try {
    if (isStopping()) return;
    process.execve!(process.execPath, [process.execPath, ...process.execArgv, ...process.argv.slice(1)], process.env);
  } finally {
    process.kill(process.pid, 'SIGKILL');
  }
}
