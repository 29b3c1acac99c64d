/** A process that restarts under its own PID sends no parent-death signal, so it must signal its children itself. */
import type { ChildProcess } from 'node:child_process';

const children = new Map<ChildProcess, NodeJS.Signals>();

export function signalOnRestart(child: ChildProcess, signal: NodeJS.Signals): void {
  children.set(child, signal);
  child.once('close', () => children.delete(child));
}

export function sendRestartSignals(): void {
  for (const [child, signal] of children) child.kill(signal);
}
