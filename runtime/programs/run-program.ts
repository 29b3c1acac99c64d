/** Runs a program to its end. */
import { type SpawnSyncOptions, type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { Readable } from 'node:stream';
import { awaitProgram, type ProgramLimits, type ProgramResult } from './await-program.js';
import { type StartOptions, type Stdio, startProgram } from './start-program.js';
import { hideStore } from './store-descriptors.js';

export interface RunOptions extends ProgramLimits, Pick<StartOptions<Stdio>, 'cwd' | 'env' | 'signal'> {
  /** Pass long input as an iterable, which is consumed as the program reads it. */
  readonly input?: string | Buffer | Iterable<string>;
}

export class ProgramError extends Error {
  /** The exit code, or the code of the error, such as ENOENT if the program is not installed. */
  readonly code: number | string | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
  readonly isTimedOut: boolean;

  constructor(command: readonly string[], { code, signal, stdout, stderr, exceeded, error }: ProgramResult) {
    const failure =
      exceeded === 'output' ? 'stdout maxBuffer length exceeded' : `Command failed: ${command.join(' ')}\n${stderr}`;
    super(error?.message ?? failure);
    this.code = error?.code ?? code;
    this.signal = signal;
    this.stdout = stdout.toString();
    this.stderr = stderr;
    this.isTimedOut = exceeded === 'deadline';
  }
}

/** Resolves with the standard output. Rejects with ProgramError unless the program exits with 0 within its limits. */
export async function runProgram(program: string, args: readonly string[], options?: RunOptions): Promise<string> {
  return (await runProgramForBytes(program, args, options)).toString();
}

export async function runProgramForBytes(
  program: string,
  args: readonly string[],
  { input, ...options }: RunOptions = {},
): Promise<Buffer> {
  let result: ProgramResult;
  try {
    const stdin = input === undefined ? undefined : Readable.from(input);
    const child = startProgram(program, args, { ...options, stdio: [stdin ? 'pipe' : 'ignore', 'pipe', 'pipe'] });
    result = await awaitProgram(child, options, stdin);
  } catch (error) {
    result = { code: null, signal: null, stdout: Buffer.alloc(0), stderr: '', error: error as Error };
  }
  if (result.code !== 0 || result.error || result.exceeded) throw new ProgramError([program, ...args], result);
  return result.stdout;
}

/** Like Node's `spawnSync`. It blocks the process, so it is only for short probes. */
export const runProgramSync = (
  program: string,
  args: readonly string[],
  options: Pick<SpawnSyncOptions, 'cwd' | 'env' | 'timeout' | 'killSignal'>,
): SpawnSyncReturns<string> =>
  spawnSync(program, args, { ...options, encoding: 'utf8', stdio: hideStore(['ignore', 'pipe', 'pipe'] as const) });
