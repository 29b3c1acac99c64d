/** Runs a check's program in a process group of its own, so that all of it can be stopped. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { root } from '../../harness/source-rules.js';

export interface ProcessOptions {
  readonly env: NodeJS.ProcessEnv;
  readonly signal: AbortSignal;
  /** The time to clean up, between SIGINT and SIGKILL. */
  readonly graceMs: number;
  readonly onOutput: (stream: 'stdout' | 'stderr', bytes: Buffer) => void;
  readonly onLine: (line: string) => void;
}

/**
 * Stops the group $0 within $1 seconds once its input closes, which happens if the runner is killed. A check that
 * waits for a child synchronously could not notice that itself.
 */
const STOP_WHEN_ORPHANED = `read _; kill -s INT -- -$0; left=$1
  while [ $left -gt 0 ] && kill -s 0 -- -$0; do sleep 1; left=$((left - 1)); done
  kill -s KILL -- -$0`;

/** Returns why the program failed, or undefined if it exited with 0. No process of its group remains. */
export async function runProcess(command: readonly string[], options: ProcessOptions): Promise<string | undefined> {
  const { env, signal, graceMs, onOutput, onLine } = options;
  if (signal.aborted) return 'interrupted';
  const args = [`--import=${import.meta.resolve('./exit-on-interrupt.js')}`, ...command];
  const child = spawn(process.execPath, args, { cwd: root, env, detached: true, stdio: ['inherit', 'pipe', 'pipe'] });
  const guardArgs = ['-c', STOP_WHEN_ORPHANED, String(child.pid), String(Math.ceil(graceMs / 1_000))];
  const guard = spawn('/bin/sh', guardArgs, { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  for (const name of ['stdout', 'stderr'] as const) {
    child[name].on('data', (bytes: Buffer) => onOutput(name, bytes));
    createInterface(child[name]).on('line', onLine);
  }
  const closed = new Promise((resolve) => child.on('close', resolve));
  await Promise.race([once(child, 'exit'), once(signal, 'abort')]);
  signalGroup(child.pid!, 'SIGINT'); // As Ctrl-C does.
  // Labs and engines have their own groups. They remove themselves once the program is gone, and then close its output.
  await Promise.race([closed, pause(graceMs, undefined, { ref: false })]);
  signalGroup(child.pid!, 'SIGKILL');
  guard.kill('SIGKILL');
  for (const stream of [child.stdout, child.stderr]) stream.destroy();
  await closed;
  return child.exitCode === 0 ? undefined : `exited with ${child.exitCode ?? child.signalCode}`;
}

function signalGroup(leader: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-leader, signal);
  } catch {
    // All of its processes have exited.
  }
}
