/** Runs Helm without a shell, with nothing of this process's environment, and with limits on time and memory. */
import { spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { HelmError } from '../helm-runner.js';
import { UNTRUSTED } from '../../../schemas/helm/record-writers.js';
import { terminateOnRestart } from '../../../server/process/restart-process.js';
import { hideStore } from '../../../runtime/process/hide-store.js';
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
export function runHelmProcess(invocation: HelmInvocation): Promise<Buffer> {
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
  return new Promise((resolve, reject) => {
    const child = spawn(executable, args, {
      cwd: directory,
      env,
      signal,
      killSignal: 'SIGKILL',
      stdio: hideStore(['ignore', 'pipe', 'pipe']),
    });
    terminateOnRestart(child, 'SIGKILL'); // Nothing would enforce its limits.
    const output: Buffer[] = [];
    let [outputBytes, errors] = [0, ''];
    let failure: HelmError | undefined;
    const exceed = (limit: string) => {
      failure ??= new HelmError('LimitExceeded', `${title} was stopped because it ${limit}`);
      child.kill('SIGKILL');
    };
    const checkMemory = async () => {
      const status = await readFile(`/proc/${child.pid}/status`, 'utf8').catch(() => '');
      if (Number(/^RssAnon:\s*(\d+)/m.exec(status)?.[1]) > MEMORY_MIB_MAX * 1_024)
        exceed(`used more than ${MEMORY_MIB_MAX} MiB`);
    };
    // If the machine runs out of memory first, the kernel kills Helm and not the control plane.
    setOomScore(child.pid, OOM_SCORES.task);
    const memoryTimer = setInterval(() => void checkMemory(), MEMORY_CHECK_MS);
    const deadline = setTimeout(() => exceed(`ran for more than ${deadlineMs / 1_000} s`), deadlineMs);
    child.stdout.on('data', (chunk: Buffer) => {
      if ((outputBytes += chunk.length) > OUTPUT_BYTES_MAX) exceed('printed too much');
      else output.push(chunk);
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => (errors = (errors + text).slice(-ERROR_LENGTH_MAX)));
    child.on(
      'error',
      ({ message }) => (failure ??= new HelmError('Interrupted', `cannot run ${executable}: ${message}`)),
    );
    child.on('close', (code, killedBy) => {
      clearInterval(memoryTimer);
      clearTimeout(deadline);
      invocation.onLog?.(errors);
      if (failure) reject(failure);
      else if (killedBy) reject(new HelmError('Interrupted', `${title} was killed by ${killedBy}`));
      else if (code === 0) resolve(Buffer.concat(output));
      else reject(errorOf(invocation, errors.replaceAll(`${directory}/`, ''), Buffer.concat(output)));
    });
  });
}

/** Helm's own error comes last, after its log. Only `repo update` prints the cause to the standard output. */
function errorOf({ args, reason, environment }: HelmInvocation, errors: string, output: Buffer): HelmError {
  const cause = args[0] === 'repo' ? /Unable to get an update.*/s.exec(output.toString())?.[0] : undefined;
  const message =
    (cause ?? /^Error: (.*)/ms.exec(errors)?.[1] ?? errors).replace(/\s+/g, ' ').trim() || `helm ${args[0]} failed`;
  const isApiLost = environment?.['KUBECONFIG'] && API_LOST.test(message) && !message.includes('webhook');
  return new HelmError(isApiLost ? 'Interrupted' : message.includes(UNTRUSTED) ? 'ReleaseUntrusted' : reason, message);
}
