/**
 * Runs a new version's `troupe run` as a child of the old supervisor, to see whether it works. The old version stays
 * selected meanwhile, so neither a crash nor a power cut needs the new version's help to return to it.
 */
import path from 'node:path';
import { ignoreTimeout, Pending, waitFor } from '../../client/wait-for.js';
import { sleep } from '../../runtime/process/clock.js';
import type { ProcessContext } from '../../server/process/process-ports.js';
import { runningCluster } from '../../server/process/run-file.js';
import { ProcessLauncher } from './launcher.js';
import { TRIAL_VARIABLE } from './trial-mode.js';

/** The new version must keep running this long after its agent has registered. */
const STABLE_MS = 30_000;
const STOP_DEADLINE_MS = 35_000;
const POLL_MS = 200;

export type TrialOutcome =
  { readonly kind: 'passed' } | { readonly kind: 'crashed' | 'timedOut'; readonly reason: string };

export interface TrialPlan {
  readonly data: string;
  readonly command: readonly [string, ...string[]];
  readonly timeoutMs: number;
}

/** Settles when the child and its agent have exited. Rejects if `signal` aborts. */
export async function runTrial(
  { data, command: [command, ...args], timeoutMs }: TrialPlan,
  { clock, progress }: Pick<ProcessContext, 'clock' | 'progress'>,
  signal: AbortSignal,
): Promise<TrialOutcome> {
  signal.throwIfAborted();
  const { promise, resolve } = Promise.withResolvers<TrialOutcome['kind']>();
  let [lastLine, lastError] = ['no output', ''];
  const log = (line: string) => {
    progress.print(line);
    lastLine = line.replace(/^machine: /, '');
    if (/^(node: )?(troupe|\w*Error)\b.*: /.test(lastLine)) lastError = lastLine;
  };
  let timer = clock.after(timeoutMs, () => resolve('timedOut'));
  const launcher = new ProcessLauncher(data, log, () => {
    timer.cancel();
    timer = clock.after(STABLE_MS, () => resolve('passed'));
  });
  const child = launcher.start({ name: 'machine', command, args, environment: { [TRIAL_VARIABLE]: '1' }, files: {} });
  const onAbort = () => resolve('timedOut');
  signal.addEventListener('abort', onAbort);
  void child.exited.then(() => resolve('crashed'));
  const kind = await promise;
  const lineAtTimeout = lastLine;
  timer.cancel();
  signal.removeEventListener('abort', onAbort);
  child.kill('SIGTERM');
  const killTimer = clock.after(STOP_DEADLINE_MS, () => child.kill('SIGKILL'));
  const exit = await child.exited;
  killTimer.cancel();
  await waitForAgentExit(data, clock);
  signal.throwIfAborted();
  if (kind === 'passed') return { kind };
  if (kind === 'crashed') return { kind, reason: `it exited (${exit}): ${lastError || lastLine}` };
  return { kind, reason: `it did not register within ${timeoutMs / 1000} s: ${lastError || lineAtTimeout}` };
}

/** The agent of a supervisor that has crashed receives SIGTERM, which a broken one may ignore. */
async function waitForAgentExit(data: string, clock: ProcessContext['clock']): Promise<void> {
  const findAgent = () => runningCluster(path.join(data, 'node'));
  await sleep(clock, POLL_MS); // The child's last output also arrives meanwhile.
  const wait = { deadlineMs: STOP_DEADLINE_MS, intervalMs: POLL_MS, clock };
  const hasExited = await waitFor(wait, () => (findAgent() ? new Pending() : true)).catch(ignoreTimeout);
  const agent = hasExited ? undefined : findAgent();
  if (agent) process.kill(agent.pid, 'SIGKILL');
}
