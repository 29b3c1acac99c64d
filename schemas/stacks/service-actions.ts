/**
 * The merge patches that stop, start and restart the workload of a stack's service, and their order. Each is undefined
 * if there is nothing to do. Workloads must have their `kind`. Pure, and shared with the dashboard.
 */
import type { KubeObject } from '../meta/object.js';
import { restartedSpec } from '../workloads/revisions.js';
import { stackAnnotations } from './stack-labels.js';

/** On a stopped workload: the replicas that a Deployment starts with. It is 1 for other kinds. */
export const STOPPED_REPLICAS = 'stack.troupe.dev/stopped-replicas';
/** Absent if the service stopped because it had run once. */
const STOPPED_BY_USER = 'stack.troupe.dev/stopped-by-user';
/** A DaemonSet has no replicas, so a stopped one selects this label, which no node has. */
export const NO_NODE = 'stack.troupe.dev/stopped';
/** On a workload: the services that it depends on, separated by commas. */
export const DEPENDS_ON = 'stack.troupe.dev/depends-on';

const markOf = ({ metadata }: KubeObject): string | undefined => metadata.annotations?.[STOPPED_REPLICAS];
const marked = (value: string | null): object => ({
  metadata: { annotations: { [STOPPED_REPLICAS]: value, [STOPPED_BY_USER]: value && 'true' } },
});

/** No patch can run such a Job again. */
export const isFinishedJob = ({ kind, status }: KubeObject): boolean =>
  kind === 'Job' &&
  ((status?.conditions ?? []) as { type: string; status: string }[]).some(
    (condition) => ['Complete', 'Failed'].includes(condition.type) && condition.status === 'True',
  );

/** False for a Deployment whose file has no replicas, or that was scaled up after it was stopped. */
export function isStopped(workload: KubeObject): boolean {
  const { kind, spec } = workload;
  if (kind === 'Deployment') return spec.replicas === 0 && markOf(workload) !== undefined;
  if (kind === 'Job') return spec.suspend === true && !isFinishedJob(workload);
  return spec.template.spec.nodeSelector?.[NO_NODE] !== undefined;
}

export const isStoppedByUser = (workload: KubeObject): boolean =>
  isStopped(workload) && workload.metadata.annotations?.[STOPPED_BY_USER] !== undefined;

/** Whether a Job has ended, or a Deployment has run once. */
export const isFinished = (workload: KubeObject): boolean =>
  workload.kind === 'Deployment' ? isStopped(workload) && !isStoppedByUser(workload) : isFinishedJob(workload);

/** Stops a Deployment that has run once. */
export const completedPatch = ({ spec }: KubeObject): object => ({
  metadata: { annotations: { [STOPPED_REPLICAS]: String(spec.replicas) } },
  spec: { replicas: 0 },
});

function specFor({ kind }: KubeObject, replicas: number): object {
  if (kind === 'Deployment') return { replicas };
  if (kind === 'Job') return { suspend: replicas === 0 };
  return { template: { spec: { nodeSelector: { [NO_NODE]: replicas === 0 ? 'true' : null } } } };
}

export function stopPatch(workload: KubeObject): object | undefined {
  const { replicas = 1 } = workload['spec'];
  if (replicas === 0 || isStopped(workload) || isFinishedJob(workload)) return undefined;
  return { ...marked(String(replicas)), spec: specFor(workload, 0) };
}

export function startPatch(workload: KubeObject): object | undefined {
  if (!isStopped(workload)) return undefined;
  const replicas = Number(/^[1-9]\d{0,8}$/.exec(markOf(workload) ?? '')?.[0] ?? 1);
  return { ...marked(null), spec: specFor(workload, replicas) };
}

/** Starts a stopped service. A running Job has no patch: stop it, wait for its pods to go, and start it. */
export function restartPatch(workload: KubeObject, time: string): object | undefined {
  if (isStopped(workload)) return startPatch(workload);
  return workload.kind === 'Job' || workload['spec'].replicas === 0 ? undefined : { spec: restartedSpec(time) };
}

/** Undoes what is left of a stop after the file was applied, which has set a Deployment's replicas. */
export function deployedPatch(workload: KubeObject): object | undefined {
  if (markOf(workload) === undefined) return undefined;
  return (workload.kind !== 'Deployment' && startPatch(workload)) || marked(null);
}

export const serviceNameOf = ({ metadata }: KubeObject): string =>
  metadata.annotations?.[stackAnnotations.service] ?? metadata.name;

export const dependencyNamesOf = ({ metadata }: KubeObject): string[] =>
  metadata.annotations?.[DEPENDS_ON]?.split(',') ?? [];

/** Groups workloads so that each follows its dependencies. Stop them in reverse. A cycle forms the last group. */
export function startGroups<T extends KubeObject>(workloads: readonly T[]): T[][] {
  if (workloads.length === 0) return [];
  const names = new Set(workloads.map(serviceNameOf));
  const free = workloads.filter((workload) => !dependencyNamesOf(workload).some((name) => names.has(name)));
  if (free.length === 0) return [[...workloads]];
  return [free, ...startGroups(workloads.filter((workload) => !free.includes(workload)))];
}
