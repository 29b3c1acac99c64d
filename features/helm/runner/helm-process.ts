/** Runs Helm without a shell, with nothing of this process's environment, and with limits on time and memory. */
import { readFile } from 'node:fs/promises';
import { awaitProgram } from '../../../runtime/programs/await-program.js';
import { signalOnRestart } from '../../../runtime/programs/restart-signals.js';
import { startProgram } from '../../../runtime/programs/start-program.js';
import { HelmError } from '../helm-runner.js';
import { UNTRUSTED } from '../../../schemas/helm/record-writers.js';
import { OOM_SCORES, setOomScore } from '../../../server/process/oom-scores.js';

export interface HelmInvocation {
  readonly executable: string;
  readonly args: readonly string[];
  /** Names the process in errors, if it is not Helm. */
  readonly title?: string;
  /** Helm's working directory and home, which contains only the session's files. */
  readonly directory: string;
  readonly environment?: Readonly<Record<string, string | undefined>>;
  readonly deadlineMs: number;
  /** The reason of the HelmError if Helm reports a failure. */
  readonly reason: string;
  readonly signal: AbortSignal;
  /** Gets the end of the error output when Helm has exited. */
  readonly onLog?: (log: string) => void;
}

/** A template can allocate without bounds. The largest public charts need about a third of this. */
const MEMORY_MIB_MAX = 1_024;
const MEMORY_CHECK_MS = 100;
/** The CRDs of the largest public charts have about 10 MB. */
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;
const ERROR_LENGTH_MAX = 65_536;
/** Go's messages for an API server that went away or has fenced the attempt. */
const API_LOST =
  /cluster unreachable|Unauthorized|provide credentials|server is currently unable|attempt was superseded|connection (refused|reset|lost)|GOAWAY|": (unexpected )?EOF/i;

/** Returns the standard output. Throws HelmError. */
export async function runHelmProcess(invocation: HelmInvocation): Promise<Buffer> {
  const { executable, args, directory, environment, deadlineMs, signal, title = `helm ${args[0]}` } = invocation;
  // The PATH has no programs, so Helm finds no credential helper.
  const env = {
    ...environment,
    HOME: directory,
    TMPDIR: directory,
    PATH: directory,
    HELM_NO_PLUGINS: '1',
    GOMEMLIMIT: `${MEMORY_MIB_MAX / 2}MiB`,
  };
  const limits = { deadlineMs, outputBytesMax: OUTPUT_BYTES_MAX, killSignal: 'SIGKILL' } as const;
  const child = startProgram(executable, args, {
    cwd: directory,
    env,
    signal,
    killSignal: limits.killSignal,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  signalOnRestart(child, 'SIGKILL'); // Nothing would enforce its limits.
  // If the machine runs out of memory first, the kernel kills Helm and not the control plane.
  setOomScore(child.pid, OOM_SCORES.task);
  let isTooLarge = false;
  const checkMemory = async () => {
    const status = await readFile(`/proc/${child.pid}/status`, 'utf8').catch(() => '');
    isTooLarge ||= Number(/^RssAnon:\s*(\d+)/m.exec(status)?.[1]) > MEMORY_MIB_MAX * 1_024;
    if (isTooLarge) child.kill('SIGKILL');
  };
  const memoryTimer = setInterval(() => void checkMemory(), MEMORY_CHECK_MS);
  const { code, signal: killedBy, stdout, stderr, exceeded, error } = await awaitProgram(child, limits);
  clearInterval(memoryTimer);
  const errors = stderr.slice(-ERROR_LENGTH_MAX);
  invocation.onLog?.(errors);
  const stopped = (cause: string) => new HelmError('LimitExceeded', `${title} was stopped because it ${cause}`);
  if (isTooLarge) throw stopped(`used more than ${MEMORY_MIB_MAX} MiB`);
  if (exceeded) throw stopped(exceeded === 'output' ? 'printed too much' : `ran for more than ${deadlineMs / 1_000} s`);
  if (error) throw new HelmError('Interrupted', `cannot run ${executable}: ${error.message}`);
  if (killedBy) throw new HelmError('Interrupted', `${title} was killed by ${killedBy}`);
  if (code !== 0) throw errorOf(invocation, errors.replaceAll(`${directory}/`, ''), stdout);
  return stdout;
}

/** Helm's own error comes last, after its log. Only `repo update` prints the cause to the standard output. */
function errorOf({ args, reason, environment }: HelmInvocation, errors: string, output: Buffer): HelmError {
  const cause = args[0] === 'repo' ? /Unable to get an update.*/s.exec(output.toString())?.[0] : undefined;
  const message =
    (cause ?? /^Error: (.*)/ms.exec(errors)?.[1] ?? errors).replace(/\s+/g, ' ').trim() || `helm ${args[0]} failed`;
  const isApiLost = environment?.['KUBECONFIG'] && API_LOST.test(message) && !message.includes('webhook');
  return new HelmError(isApiLost ? 'Interrupted' : message.includes(UNTRUSTED) ? 'ReleaseUntrusted' : reason, message);
}
