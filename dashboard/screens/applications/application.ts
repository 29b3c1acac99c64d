/** Groups workloads into applications, and judges their health. */
import { controllerOf, type KubeObject } from '../../../schemas/meta/object.js';
import type { Problem, ProblemObject } from '../../../schemas/problems/problem.js';
import { type Health, HEALTHS, objectStatus, type ObjectStatus } from '../../../schemas/windows/object-status.js';
import { hasRollouts } from '../../../schemas/workloads/rollout-progress.js';
import { typeOf } from '../../data/resource.js';
import type { Tone } from '../../ui/status.js';
import { titleOf } from '../overview/use-problems.js';
import { podTemplateOf, resourceOf } from '../rollouts/workload.js';
import { displayNameOf, isStack, isStoppedService, stackOf } from './stack.js';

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

/** Problems are reported for the top owner, which may be the object of an operator. */
export function problemsOf(workloads: readonly KubeObject[], problems: readonly Problem[]): Problem[] {
  return problems.filter(({ owner }) =>
    workloads.some((workload) => {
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

export function jobStatusOf({ kind, spec, status }: KubeObject): ObjectStatus {
  const has = (type: string) =>
    status?.conditions?.some(
      (condition: { type: string; status: string }) => condition.type === type && condition.status === 'True',
    );
  if (has('Failed')) return { status: 'Failed', health: 'error' };
  if (has('Complete')) return { status: 'Complete', health: 'neutral' };
  if (spec.suspend) return { status: 'Suspended', health: 'neutral' };
  return { status: kind === 'CronJob' ? 'Scheduled' : 'Running', health: 'ok' };
}

export const statusOfProblem = (problem: Problem): ObjectStatus => ({
  status: titleOf(problem),
  health: problem.severity === 'critical' ? 'error' : 'warning',
});

/** The worst status of the workloads. A problem takes precedence, because it names the cause. */
export function statusOf(workloads: readonly KubeObject[], problems: readonly Problem[]): ObjectStatus {
  const found = problemsOf(workloads, problems).map(statusOfProblem);
  const own = workloads.map((workload) =>
    hasRollouts(workload.kind) ? objectStatus(typeOf(resourceOf(workload)), workload, '') : jobStatusOf(workload),
  );
  const worst = [...found, ...own].sort((a, b) => HEALTHS.indexOf(a.health) - HEALTHS.indexOf(b.health))[0]!;
  if (workloads.some(isStoppedService) && ['ok', 'neutral'].includes(worst.health))
    return { status: worst.health === 'ok' ? 'Partly stopped' : 'Stopped', health: 'neutral' };
  return worst.status === 'Paused' ? { ...worst, status: 'Rollout paused' } : worst;
}
