/** What `troupe problems` must list for the seeded faults, and must not list for a healthy rollout. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Problem, ProblemList } from '../../../schemas/problems/problem.js';
import { deploymentOf, type FaultContext, install, podSpecOf } from './fault-objects.js';
import type { Fault } from './faults.js';

const NAMED_WITHIN_MS = 30_000;
/** Keeps polling after the target, so that a failure says whether the problem is late or missing. */
const GIVE_UP_MS = 90_000;
const POLL_MS = 1_000;

const running = new WeakMap<FaultContext, Promise<readonly Problem[]>>();

/** Faults that are seeded together share one run of the command. */
function listProblems(context: FaultContext): Promise<readonly Problem[]> {
  const run = async () => {
    await pause(POLL_MS);
    return (JSON.parse(await context.troupe(['problems', '-A', '-o', 'json'])) as ProblemList).problems;
  };
  const listing = running.get(context) ?? run().finally(() => running.delete(context));
  running.set(context, listing);
  return listing;
}

const causeOf = ({ cause, event }: Problem): string => (event ? `${cause} (${event})` : cause);

/** Seeds the fault and returns how soon afterwards its cause was named. Rejects if that takes more than 30 s. */
export async function seedAndExpectProblem(
  context: FaultContext,
  fault: Fault,
): Promise<{ seconds: number; cause: string }> {
  await fault.seed(context);
  const seededMs = performance.now();
  const { reason, cause, log } = fault.problem;
  const isExpected = (problem: Problem) =>
    problem.reason === reason &&
    cause.test(causeOf(problem)) &&
    (!log || log.test(problem.log?.lines.join('\n') ?? ''));
  for (;;) {
    const listed = (await listProblems(context)).filter(({ owner }) => owner.namespace === fault.namespace);
    const elapsedMs = performance.now() - seededMs;
    const found = listed.find(isExpected);
    const seconds = Math.round(elapsedMs / 1_000);
    if (found && elapsedMs <= NAMED_WITHIN_MS) return { seconds, cause: causeOf(found) };
    if (found) throw new Error(`troupe problems named ${fault.name} only after ${seconds} s`);
    if (elapsedMs > GIVE_UP_MS)
      throw new Error(`troupe problems did not name ${fault.name}; it listed ${JSON.stringify(listed)}`);
  }
}

/** Creates and replaces pods that take a while to become ready. Rejects if anything is listed meanwhile. */
export async function expectQuietRollout(context: FaultContext): Promise<void> {
  const namespace = 'healthy-rollout';
  const readinessProbe = { exec: { command: ['sh', '-c', '[ -e /ready ]'] }, periodSeconds: 2 };
  const roll = async () => {
    for (const version of [1, 2]) {
      const script = `trap exit TERM; sleep 5; echo ${version} > /ready; sleep 100000 & wait`;
      await install(context, namespace, deploymentOf(podSpecOf(context, script, { readinessProbe }), { replicas: 2 }));
      await context.kubectl(['-n', namespace, 'rollout', 'status', 'deployment/app', '--timeout=180s']);
    }
    await context.kubectl(['delete', 'namespace', namespace]);
  };
  await context.kubectl(['create', 'namespace', namespace]);
  const rollout = roll();
  const finished = Promise.allSettled([rollout]);
  for (let isDone = false; !isDone;) {
    const listed = await listProblems(context);
    if (listed.length > 0) throw new Error(`troupe problems listed during a normal rollout: ${JSON.stringify(listed)}`);
    isDone = (await Promise.race([finished, pause(0)])) !== undefined;
  }
  await rollout;
}
