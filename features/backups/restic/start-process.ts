/** The port through which restic is started, and its adapter for child processes. */
import { once } from 'node:events';
import { constants } from 'node:os';
import type { Readable, Writable } from 'node:stream';
import { startProgram } from '../../../runtime/programs/start-program.js';
import { OOM_SCORES, setOomScore } from '../../../server/process/oom-scores.js';

export interface StartedProcess {
  readonly stdin: Writable;
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** The exit code, or 128 plus the signal's number. Never rejects. */
  readonly exited: Promise<number>;
  kill(signal: 'SIGINT' | 'SIGKILL'): void;
}

/** The process gets no other environment, and on Linux it dies with the caller. */
export type StartProcess = (
  command: readonly string[],
  env: Readonly<Record<string, string>>,
) => Promise<StartedProcess>;

export const startChild: StartProcess = async ([file, ...args], env) => {
  const child = startProgram(file!, args, { env, cwd: '/', parentDeathSignal: 'SIGKILL' });
  setOomScore(child.pid, OOM_SCORES.task);
  const exited = new Promise<number>((resolve) =>
    child.once('exit', (code, signal) => resolve(code ?? 128 + constants.signals[signal!])),
  );
  await once(child, 'spawn');
  const { stdin, stdout, stderr } = child;
  stdin.on('error', () => {}); // The exit code reports the cause.
  return { stdin, stdout, stderr, exited, kill: (signal) => void child.kill(signal) };
};
