/** Runs a program that supplies registry credentials: a credential provider, or one of Docker's credential helpers. */
import type { Clock } from '../../runtime/process/clock.js';
import { startProgram } from '../../runtime/programs/start-program.js';

/** Far above the largest tokens, which have a few kB. */
const OUTPUT_BYTES_MAX = 1_024 * 1_024;
/** How long output may still arrive after the exit. A daemon that the program has started can keep the pipes open. */
const DRAIN_MS = 1_000;

export interface ProgramCall {
  /** A path, or a name on the PATH. No shell is involved. */
  readonly program: string;
  readonly args: readonly string[];
  /** The complete environment. */
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly input: string;
  readonly deadlineMs: number;
}

export interface ProgramResult {
  /** Completes "the program …", and quotes none of its output. Undefined on success. */
  readonly failure: string | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

/** Never rejects. */
export async function runCredentialProgram(call: ProgramCall, clock: Clock): Promise<ProgramResult> {
  try {
    return await run(call, clock);
  } catch (error) {
    // Node throws the less usual errors of a start, such as that for another architecture's program.
    return { failure: startFailureOf(error as NodeJS.ErrnoException), stdout: '', stderr: '' };
  }
}

const startFailureOf = ({ code }: NodeJS.ErrnoException): string =>
  code === 'ENOENT' ? 'was not found' : `could not be started (${code})`;

function run(call: ProgramCall, clock: Clock): Promise<ProgramResult> {
  const { program, args, env, input, deadlineMs } = call;
  const { promise, resolve } = Promise.withResolvers<ProgramResult>();
  // In its own session it cannot prompt on the terminal, and can be killed together with its children.
  const child = startProgram(program, args, { env, detached: true });
  const output = { stdout: [] as Buffer[], stderr: [] as Buffer[] };
  let timer = clock.after(deadlineMs, () => kill(`did not finish within ${deadlineMs / 1_000} s`));
  let [bytes, isFinished] = [0, false];
  const finish = (failure: string | undefined) => {
    isFinished = true;
    timer.cancel();
    for (const stream of [child.stdin, child.stdout, child.stderr]) stream?.destroy();
    resolve({
      failure,
      stdout: Buffer.concat(output.stdout).toString(),
      stderr: Buffer.concat(output.stderr).toString(),
    });
  };
  const kill = (failure: string) => {
    killGroup(child.pid);
    finish(failure);
  };
  for (const name of ['stdout', 'stderr'] as const)
    child[name]?.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes > OUTPUT_BYTES_MAX) kill('printed more than 1 MiB');
      else output[name].push(chunk);
    });
  child.on('error', (error) => finish(startFailureOf(error)));
  child.on('exit', (code, signal) => {
    if (isFinished) return;
    const conclude = () => finish(code === 0 ? undefined : `exited with ${code ?? signal}`);
    timer.cancel();
    timer = clock.after(DRAIN_MS, conclude);
    child.on('close', conclude);
  });
  child.stdin?.on('error', () => {}); // It exited before reading the request; its exit status says why.
  child.stdin?.end(input);
  return promise;
}

function killGroup(pid: number | undefined): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch {
    // All of its processes have exited.
  }
}
