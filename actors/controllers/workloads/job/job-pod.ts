/**
 * The view and drafts of a Job's pods. Each pod has a finalizer until it is counted, and the pods of an Indexed Job
 * have an index. Pure.
 */
import type { ContainerStatus, Job, Pod, PodSpec, PodTemplateSpec } from '../../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../../schemas/meta/pod-phase.js';
import { parseTime } from '../../../../schemas/meta/time.js';
import { stackOf } from '../../../../schemas/stacks/stack-labels.js';
import type { ObjectWrite } from '../object-write.js';
import type { PodDraft } from '../pod-draft.js';
import { isActive, type PodItem, podsViewOf } from '../../pod-view.js';

/** The finalizer that keeps a pod until it has been counted. */
export const TRACKING = 'batch.kubernetes.io/job-tracking';
/** Used as both an annotation and a label. */
const INDEX = 'batch.kubernetes.io/job-completion-index';
/** The number of earlier failures of the same index. */
const FAILURES = 'batch.kubernetes.io/job-index-failure-count';
const IGNORED = 'batch.kubernetes.io/job-index-ignored-failure-count';
const INDEX_VARIABLE = 'JOB_COMPLETION_INDEX';
const NAME_LENGTH_MAX = 58;

export interface JobPod extends PodItem {
  readonly isTracked: boolean;
  /** A stack's pod that a drain, restore or deletion has stopped. Its exit code says nothing about its work. */
  readonly isInterrupted: boolean;
  /** -1 if the pod has no index. */
  readonly index: number;
  /** Earlier failures of this index that counted. `ignoredFailures` are those that the failure policy ignored. */
  readonly failures: number;
  readonly ignoredFailures: number;
  /** Total restarts of all containers. */
  readonly allRestarts: number;
  /** When the pod finished or began to terminate. */
  readonly finishedMs: number;
  /** Containers that exited with a non-zero code, init containers last. */
  readonly errors: readonly { readonly container: string; readonly exitCode: number }[];
  /** Conditions in the form `DisruptionTarget=True`. */
  readonly conditions: readonly string[];
  /** Describes a container's last non-zero exit, even after a restart: `main ended with exit code 3`. */
  readonly lastError: string | undefined;
}

const isTracked = ({ metadata }: Pod): boolean => metadata.finalizers?.includes(TRACKING) ?? false;

const isInterrupted = (pod: Pod): boolean =>
  stackOf(pod) !== undefined &&
  pod.metadata.deletionTimestamp !== undefined &&
  isTerminalPhase(pod.status?.phase) &&
  isTracked(pod);

function jobFactsOf(pod: Pod): Omit<JobPod, keyof PodItem> {
  const { annotations } = pod.metadata;
  const containers = [...(pod.status?.containerStatuses ?? []), ...(pod.status?.initContainerStatuses ?? [])];
  return {
    isTracked: isTracked(pod),
    isInterrupted: isInterrupted(pod),
    index: countIn(annotations?.[INDEX], -1),
    failures: countIn(annotations?.[FAILURES], 0),
    ignoredFailures: countIn(annotations?.[IGNORED], 0),
    allRestarts: containers.reduce((count, { restartCount }) => count + restartCount, 0),
    finishedMs: finishedMs(pod),
    errors: containers.flatMap(errorOf),
    conditions: (pod.status?.conditions ?? []).map(({ type, status }) => `${type}=${status}`),
    lastError: containers.map(lastErrorOf).find((text) => text !== undefined),
  };
}

/** Includes pods without a controller that still have the finalizer. */
export const jobPodsView = podsViewOf('Job', jobFactsOf, isTracked);

/** Parses defensively, because any client can write the annotation. */
const countIn = (text: string | undefined, otherwise: number): number =>
  text !== undefined && /^\d{1,9}$/.test(text) ? Number(text) : otherwise;

function errorOf({ name, state }: ContainerStatus): JobPod['errors'] {
  const exitCode = state?.terminated?.exitCode ?? 0;
  return exitCode === 0 ? [] : [{ container: name, exitCode }];
}

function lastErrorOf({ name, state, lastState }: ContainerStatus): string | undefined {
  const { exitCode = 0 } = state?.terminated ?? lastState?.terminated ?? {};
  return exitCode === 0 ? undefined : `${name} exited with code ${exitCode}`;
}

/**
 * When the last container or sidecar exited. Falls back to when the pod became unready, then to when its deletion was
 * requested, then to its creation.
 */
function finishedMs({ metadata, spec, status }: Pod): number {
  const sidecars = (spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always');
  const isSidecar = ({ name }: ContainerStatus) => sidecars.some((sidecar) => sidecar.name === name);
  const statuses = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? []).filter(isSidecar)];
  const finishTimes = statuses.map(({ state }) => parseTime(state?.terminated?.finishedAt ?? ''));
  if (finishTimes.length > 0 && finishTimes.every((ms) => ms > 0)) return Math.max(...finishTimes);
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  const unreadyMs = ready?.status === 'False' ? parseTime(ready.lastTransitionTime ?? '') : 0;
  const { deletionTimestamp, deletionGracePeriodSeconds = 0, creationTimestamp } = metadata;
  const requestedMs = parseTime(deletionTimestamp ?? '') - deletionGracePeriodSeconds * 1000;
  return unreadyMs || requestedMs || parseTime(creationTimestamp);
}

const HOLD = { metadata: { finalizers: [TRACKING] } };
/** A strategic merge patch that removes the tracking finalizer. */
export const RELEASE = { metadata: { '$deleteFromPrimitiveList/finalizers': [TRACKING] } };
/** Removes the finalizer. An active pod needs a precondition: it may have succeeded since, and must then be counted. */
export const untracked = (pod: JobPod): ObjectWrite => ({
  type: 'pods',
  patch: pod,
  by: RELEASE,
  ...(isActive(pod) && { resourceVersion: pod.resourceVersion }),
});
export const trackedAgain = (pod: JobPod): ObjectWrite => ({ type: 'pods', patch: pod, by: HOLD });

export function jobDraft({ spec: { template } }: Job): PodDraft {
  const { metadata } = template;
  const finalizers = [...new Set([...(metadata?.finalizers ?? []), TRACKING])];
  return { template: { ...template, metadata: { ...metadata, finalizers } } };
}

/** `failed` is given with per-index limits: the index's last failed pod, and whether its failure counts. */
export function indexedDraft(
  job: Job,
  index: number,
  failed?: { readonly pod: JobPod | undefined; readonly isCounted: boolean },
): PodDraft {
  const draft = jobDraft(job);
  const { template } = draft;
  const { name } = job.metadata;
  const end = `-${index}-`;
  const annotations = { ...template.metadata?.annotations, [INDEX]: `${index}`, ...(failed && failuresAfter(failed)) };
  return {
    distinguisher: `${index}`,
    prefix: `${name.slice(0, NAME_LENGTH_MAX - end.length)}${end}`,
    labels: { [INDEX]: `${index}` },
    template: { ...withIndexVariable(template, `${name}-${index}`), metadata: { ...template.metadata, annotations } },
  };
}

function failuresAfter({ pod, isCounted }: { pod: JobPod | undefined; isCounted: boolean }) {
  const { failures = 0, ignoredFailures = 0 } = pod ?? {};
  const ignored = pod && !isCounted ? ignoredFailures + 1 : ignoredFailures;
  return {
    [FAILURES]: `${pod && isCounted ? failures + 1 : failures}`,
    ...(ignored > 0 && { [IGNORED]: `${ignored}` }),
  };
}

function withIndexVariable({ spec = { containers: [] } }: PodTemplateSpec, hostname: string): { spec: PodSpec } {
  const variable = { name: INDEX_VARIABLE, valueFrom: { fieldRef: { fieldPath: `metadata.labels['${INDEX}']` } } };
  const given = <C extends PodSpec['containers'][number]>(container: C): C =>
    container.env?.some(({ name }) => name === INDEX_VARIABLE)
      ? container
      : { ...container, env: [...(container.env ?? []), variable] };
  const { containers, initContainers } = spec;
  return {
    spec: {
      ...spec,
      hostname,
      containers: containers.map(given),
      ...(initContainers && { initContainers: initContainers.map(given) }),
    },
  };
}
