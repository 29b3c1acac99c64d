/** Evaluates a Job's pod failure policy and success policy. Pure. */
import type { Job } from '../../../../schemas/meta/object.js';
import { IndexSet } from './index-set.js';
import type { JobPod } from './job-pod.js';

export interface Verdict {
  readonly action: 'Count' | 'FailIndex' | 'FailJob' | 'Ignore';
  /** The message, if the action is `FailJob`. */
  readonly message?: string;
}

const COUNT: Verdict = { action: 'Count' };

/** Returns the action for a failed pod. The first matching rule decides. */
export function verdictOn(pod: JobPod, { spec: { podFailurePolicy } }: Job): Verdict {
  if (pod.isInterrupted) return { action: 'Ignore' };
  for (const [i, { action, onExitCodes, onPodConditions = [] }] of (podFailurePolicy?.rules ?? []).entries()) {
    const what = onExitCodes ? matchingExit(pod, onExitCodes) : matchingCondition(pod, onPodConditions);
    if (what === undefined) continue;
    if (action === 'FailJob') return { action, message: `${what} matching FailJob rule at index ${i}` };
    return action === 'FailIndex' || action === 'Ignore' ? { action } : COUNT;
  }
  return COUNT;
}

type Rule = NonNullable<Job['spec']['podFailurePolicy']>['rules'][number];

function matchingExit(pod: JobPod, rule: NonNullable<Rule['onExitCodes']>): string | undefined {
  const { containerName, operator, values } = rule;
  const found = pod.errors.find(
    ({ container, exitCode }) =>
      (containerName === undefined || containerName === container) && values.includes(exitCode) === (operator === 'In'),
  );
  return found && `Container ${found.container} for pod ${pod.key} failed with exit code ${found.exitCode}`;
}

function matchingCondition(pod: JobPod, patterns: NonNullable<Rule['onPodConditions']>): string | undefined {
  const wanted = patterns.map(({ type, status }) => `${type}=${status ?? 'True'}`);
  const found = pod.conditions.find((condition) => wanted.includes(condition));
  return found && `Pod ${pod.key} has condition ${found.split('=')[0]}`;
}

/** Returns a message naming the first success policy rule that is met, or undefined. */
export function enoughSuccesses({ spec }: Job, completed: IndexSet): string | undefined {
  if (completed.size === 0) return undefined;
  const at = (spec.successPolicy?.rules ?? []).findIndex(({ succeededIndexes, succeededCount }) => {
    if (succeededIndexes === undefined) return succeededCount !== undefined && completed.size >= succeededCount;
    const wanted = IndexSet.parse(succeededIndexes, spec.completions ?? 0);
    return wanted.size > 0 && wanted.intersectionSize(completed) >= (succeededCount ?? wanted.size);
  });
  return at < 0 ? undefined : `Matched rules at index ${at}`;
}
