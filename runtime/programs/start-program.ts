/** Starts a program, without a shell and without access to the store. */
import { type ChildProcessByStdio, type SpawnOptions, spawn } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import { signalOnRestart } from './restart-signals.js';
import { hideStore } from './store-descriptors.js';

export type Stdio = readonly ('pipe' | 'ignore' | 'inherit' | 'ipc' | number)[];
export type Pipes = readonly ['pipe', 'pipe', 'pipe'];

type StreamOf<Mode, Stream> = Mode extends 'pipe' ? Stream : null;

export type Child<T extends Stdio = Stdio> = ChildProcessByStdio<
  StreamOf<T[0], Writable>,
  StreamOf<T[1], Readable>,
  StreamOf<T[2], Readable>
>;

export interface StartOptions<T extends Stdio> extends Omit<SpawnOptions, 'stdio' | 'shell'> {
  /** Defaults to three pipes. */
  readonly stdio?: T;
  /** The child gets this signal when this process restarts and, on Linux, when it dies in any way. */
  readonly parentDeathSignal?: 'SIGTERM' | 'SIGKILL' | undefined;
  /** Flags of setpriv(1), which restrict the child. */
  readonly privileges?: readonly string[] | undefined;
}

/** Like Node's `spawn`, it emits `error` if the program is missing, and throws for the less usual causes. */
export function startProgram<const T extends Stdio = Pipes>(
  program: string,
  args: readonly string[],
  { stdio, parentDeathSignal, privileges, ...options }: StartOptions<T> = {},
): Child<T> {
  const flags = [...(privileges ?? [])];
  if (parentDeathSignal && process.platform === 'linux') flags.push('--pdeathsig', parentDeathSignal.slice(3));
  // setpriv execs the program, so the child's PID is the program's, and signals reach it directly.
  const [file, ...words] = flags.length > 0 ? ['setpriv', ...flags, program, ...args] : [program, ...args];
  const child = spawn(file!, words, { ...options, stdio: hideStore<Stdio[number]>(stdio ?? ['pipe', 'pipe', 'pipe']) });
  if (parentDeathSignal) signalOnRestart(child, parentDeathSignal);
  return child as Child<T>;
}
