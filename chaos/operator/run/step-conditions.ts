/** What shows that a step has not ended yet, besides a change. */
import { awaitProgram } from '../../../runtime/programs/await-program.js';
import { startProgram } from '../../../runtime/programs/start-program.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import type { KubeObject, Pod } from '../../../schemas/meta/object.js';
import { hasFinished } from '../../../schemas/workloads/drain-rules.js';
import { nameOf } from '../../../simulator/extension/findings/story.js';
import { commandEnvironment } from '../../test-cluster/command-environment.js';
import { Watchdog } from '../../test-cluster/watchdog.js';
import { createProbes } from '../../steady-state/probes.js';
import type { Step } from '../scenario/scenario.js';
import { killGroup } from './kill-group.js';
import type { Trial } from './trial.js';

export const CONNECT_MS_MAX = 60_000;
const CHECK_MS_MAX = 60_000;

function isUnderWay(object: KubeObject): boolean {
  const observed: unknown = object['status']?.observedGeneration;
  if (typeof observed === 'number' && observed < (object.metadata.generation ?? 0)) return true;
  if (object.kind !== 'Pod') return false;
  const pod = object as Pod;
  const isStarting = !hasFinished(pod) && conditionOf(pod.status?.conditions, 'Ready')?.status !== 'True';
  return !!pod.metadata.deletionTimestamp || (isStarting && !!pod.spec.nodeName);
}

/** Whether a pod is starting or stopping, or a controller has not seen a change. Some operators stay so. */
export const isBusy = ({ mirror }: Trial): boolean => mirror.objects.some(isUnderWay);

/** The time without stalls since anything has happened, or 0 while the operator starts or an event is delayed. */
export function quietMsOf(trial: Trial): number {
  const { mirror, proxy, disturbedMs, operatorReadyMs = performance.now() } = trial;
  const lastMs = Math.max(mirror.changedMs, disturbedMs, proxy.watches.dueMs, operatorReadyMs);
  return Math.max(0, trial.runningMsSince(lastMs));
}

export function findUndeleted({ mirror, deleted }: Trial): string | undefined {
  const left = mirror.objects.find(({ metadata }) => deleted.some((it) => it.metadata.uid === metadata.uid));
  return left && `${nameOf(left)} keeps the finalizer ${left.metadata.finalizers?.join(', ')}`;
}

/** Returns why the step's `until` or `check` does not hold. */
export async function findFailedCheck(trial: Trial, { until, check }: Step): Promise<string | undefined> {
  const never = (): boolean => false;
  for (const { name, sample } of until.length > 0
    ? await createProbes(until, trial.client, 'default', never, never)
    : []) {
    const failure = await sample(false).catch(({ message }: Error) => message);
    if (failure) return `expected that ${name}, but ${failure}`;
  }
  return check === undefined ? undefined : runCheck(trial, check);
}

async function runCheck({ settings, kubeconfigPath }: Trial, line: string): Promise<string | undefined> {
  const { scenario, signal } = settings;
  const options = { cwd: scenario.directory, env: commandEnvironment(process.env, kubeconfigPath), signal };
  const watchdog = new Watchdog(false);
  const child = startProgram('/bin/sh', ['-c', line], {
    ...options,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  watchdog.guardCommand(child.pid);
  const { code, stdout, stderr, exceeded } = await awaitProgram(child, {
    deadlineMs: CHECK_MS_MAX,
    killSignal: 'SIGKILL',
  });
  killGroup(child);
  watchdog.guardCommand(undefined);
  await watchdog.cleanUp();
  if (code === 0 && !exceeded) return undefined;
  const output = `${stdout.toString()}\n${stderr}`.trim().split('\n').at(-1);
  const ending = exceeded ? 'exceeds its limit of time or output' : `exits with ${code}`;
  return `expected that \`${line}\` succeeds, but it ${ending}${output ? `: ${output}` : ''}`;
}
