/** Feeds a started program, collects its output, and stops it at its limits. */
import type { Readable } from 'node:stream';
import type { Child } from './start-program.js';

/** Enough for the answer of a command that lists nothing large. */
const OUTPUT_BYTES_MAX = 1_024 * 1_024;
/** Enough for an error on each line of a long batch. */
const ERROR_CHARACTERS_MAX = 1_024 * 1_024;

export interface ProgramLimits {
  /** There is no default, because `sync`, `cp` and `chown` may take hours. */
  readonly deadlineMs?: number | undefined;
  /** Defaults to 1 MiB. */
  readonly outputBytesMax?: number;
  /** Defaults to SIGTERM. */
  readonly killSignal?: 'SIGKILL';
}

export interface ProgramResult {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: Buffer;
  /** Only the end, if it is very long. */
  readonly stderr: string;
  /** The limit at which the program was stopped. */
  readonly exceeded?: 'deadline' | 'output' | undefined;
  /** The program did not start, was aborted, or its input failed. */
  readonly error?: NodeJS.ErrnoException | undefined;
}

/**
 * Call it in the same tick as `startProgram`. Resolves when the program has exited, and never rejects. Without `input`,
 * a pipe to the program stays open.
 */
export function awaitProgram(child: Child, limits: ProgramLimits = {}, input?: Readable): Promise<ProgramResult> {
  const { deadlineMs, outputBytesMax = OUTPUT_BYTES_MAX, killSignal } = limits;
  const { promise, resolve } = Promise.withResolvers<ProgramResult>();
  const output: Buffer[] = [];
  let outputBytes = 0;
  let stderr = '';
  let cause: Pick<ProgramResult, 'exceeded' | 'error'> | undefined;
  const finish = (): void =>
    resolve({ code: child.exitCode, signal: child.signalCode, stdout: Buffer.concat(output), stderr, ...cause });
  const stop = (reason: NonNullable<typeof cause>): void => {
    if (cause) return;
    cause = reason;
    const isSignalled = child.pid !== undefined && child.kill(killSignal);
    // The program's own children may keep the pipes open.
    for (const stream of [child.stdout, child.stderr]) stream?.destroy();
    if (!isSignalled) finish();
  };
  // A program that has exited and left a daemon behind has met its deadline.
  const expire = (): void => stop(child.exitCode === null ? { exceeded: 'deadline' } : {});
  const timer = deadlineMs === undefined ? undefined : setTimeout(expire, deadlineMs);
  child.on('error', (error) => stop({ error })).on('close', finish);
  child.stdout?.on('data', (chunk: Buffer) => {
    outputBytes += chunk.length;
    if (outputBytes > outputBytesMax) stop({ exceeded: 'output' });
    else output.push(chunk);
  });
  child.stderr?.setEncoding('utf8').on('data', (text) => (stderr = `${stderr}${text}`.slice(-ERROR_CHARACTERS_MAX)));
  child.stdin?.on('error', () => {}); // The program exited before it had read all input. Its status reports why.
  // Partial input must not pass for complete.
  if (child.stdin) input?.on('error', (error) => stop({ error })).pipe(child.stdin);
  return promise.finally(() => clearTimeout(timer));
}
