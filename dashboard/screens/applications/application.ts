/** Groups workloads into applications, and words their health. */
import { assess } from '../../../health/assess.js';
import { combine } from '../../../health/combine.js';
import { controllerOf, type KubeObject } from '../../../schemas/meta/object.js';
import type { Problem, ProblemObject } from '../../../schemas/problems/problem.js';
import { statusOfAssessment, workloadStatus } from '../../../health/object-status.js';
import { type Health, HEALTHS, type ObjectStatus } from '../../../schemas/windows/row-health.js';
import type { Tone } from '../../ui/status.js';
import { titleOf } from '../overview/use-problems.js';
import { podTemplateOf } from '../rollouts/workload.js';
import type { ApplicationProblem } from './relations.js';
import { displayNameOf, isStack, stackOf } from './stack.js';

export const INSTANCE_LABEL = 'app.kubernetes.io/instance';

export interface Application {
  readonly namespace: string;
  readonly name: string;
  readonly workloads: readonly KubeObject[];
}

export const toneOf = (health: Health): Tone => (health === 'progressing' ? 'progress' : health);

export const applicationPath = ({ namespace = '', name }: { namespace?: string | undefined; name: string }): string =>
  `/applications/${namespace}/${encodeURIComponent(name)}`;

/** The page of whichever application the workload belongs to. */
export const workloadPath = (workload: ProblemObject): string =>
  `${applicationPath(workload)}?workload=${workload.kind}/${encodeURIComponent(workload.name)}`;

const applicationNameOf = (workload: KubeObject): string =>
  stackOf(workload) ||
  workload.metadata.labels?.[INSTANCE_LABEL] ||
  podTemplateOf(workload).metadata?.labels?.[INSTANCE_LABEL] ||
  controllerOf(workload)?.name ||
  workload.metadata.name;

/** Sorted by namespace and name. The Jobs of a CronJob are a part of it, not workloads of their own. */
export function groupApplications(workloads: readonly KubeObject[]): Application[] {
  const top = workloads.filter((workload) => controllerOf(workload)?.kind !== 'CronJob');
  return [...Map.groupBy(top, (workload) => `${workload.metadata.namespace} ${applicationNameOf(workload)}`)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, own]) => ({
      namespace: own[0]!.metadata.namespace!,
      name: applicationNameOf(own[0]!),
      workloads: isStack(own) ? own.sort((a, b) => (displayNameOf(a) < displayNameOf(b) ? -1 : 1)) : own,
    }));
}

/**
 * Problems are reported for the top owner, which may be the object of an operator. Those of the Services and routes in
 * front of the workloads are included.
 */
export function problemsOf(
  workloads: readonly KubeObject[],
  problems: readonly ApplicationProblem[],
): ApplicationProblem[] {
  return problems.filter(({ owner, behind }) =>
    workloads.some((workload) => {
      if (behind?.includes(workload.metadata.uid)) return true;
      const {
        kind,
        metadata: { namespace, name },
      } = workload;
      const isOwner = (candidate: { kind: string; name: string } | undefined) =>
        candidate?.kind === owner.kind && candidate.name === owner.name;
      return namespace === owner.namespace && (isOwner({ kind, name }) || isOwner(controllerOf(workload)));
    }),
  );
}

/** Follows a count of ready pods, because a pod with a chaos fault may still be reported as ready. */
export function faultNote(workloads: readonly KubeObject[], problems: readonly Problem[]): string {
  const faults = problemsOf(workloads, problems).filter(({ reason }) => reason === 'FaultInjected');
  const count = faults.reduce((sum, problem) => sum + problem.count, 0);
  return count > 0 ? `, ${count} with a fault` : '';
}

export const statusOfProblem = (problem: Problem): ObjectStatus => ({
  status: titleOf(problem),
  health: problem.severity === 'critical' ? 'error' : 'warning',
});

/** An application's page has room for more than the single word of a table. */
const LONG_WORDS = new Map([
  ['Paused', 'Rollout paused'],
  ['PartlyStopped', 'Partly stopped'],
  ['ScaledDown', 'Scaled to zero'],
  ['NoNodes', 'No nodes'],
  ['NotPropagated', 'Not propagated'],
  ['CreateFailed', 'Pods rejected'],
]);

/** The worst status of the workloads. A problem takes precedence, because it names the cause. */
export function statusOf(workloads: readonly KubeObject[], problems: readonly Problem[]): ObjectStatus {
  const found = problemsOf(workloads, problems).map(statusOfProblem);
  const paused = workloads.map(workloadStatus).filter(({ status }) => status === 'Paused');
  const candidates = [...found, ...paused, statusOfAssessment(combine(workloads.map(assess)))];
  const worst = candidates.sort((a, b) => HEALTHS.indexOf(a.health) - HEALTHS.indexOf(b.health))[0]!;
  return { ...worst, status: LONG_WORDS.get(worst.status) ?? worst.status };
}
