/** Turns a finished run into an outcome, with its causes, for each workload that it affected. Pure. */
import { conditionOf } from '../../schemas/meta/conditions.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { selectorText } from '../../schemas/meta/label-selector.js';
import type { Job, KubeObject, Pod } from '../../schemas/meta/object.js';
import { hasRollouts, podCountsOf } from '../../schemas/workloads/rollout-progress.js';
import type { Gaps } from './gaps.js';
import type { ClusterState } from './model/cluster-state.js';
import type { Effect, Outcome } from './model/report.js';
import { isPerNode, type Workload } from './model/workloads.js';
import type { Run } from './run/run.js';

/** More would mostly repeat one cause for each pod. */
const CAUSES_MAX = 3;

export function judgeRun(run: Run, nodes: readonly string[], gaps: Gaps): Outcome[] {
  const affected = [...run.state.workloads.all.values()].filter((it) => run.timelines.has(it) || run.blockers.has(it));
  return affected.map((workload) => judgeWorkload(run, workload, nodes, gaps));
}

function judgeWorkload(run: Run, workload: Workload, nodes: readonly string[], gaps: Gaps): Outcome {
  const { initial, state } = run;
  const old = initial.workloads.all.get(workload.id);
  const served = initial.serving(old);
  const timeline = [[0, served.length] as const, ...(run.timelines.get(workload) ?? [])];
  const counts = timeline.map(([, count]) => count);
  const wanted = countWanted(workload, state, old);
  const ready = { before: served.length, lowest: Math.min(...counts), after: counts.at(-1)!, wanted };
  const blindSpots = gaps.findBlindSpots(workload, state);
  const doubts = [
    ...new Set([
      ...blindSpots,
      ...gaps.findDoubts(workload, state),
      ...run.doubts,
      ...findUntested(workload, old, ready),
    ]),
  ];
  const [isBlind, goesDown] = [blindSpots.length > 0, ready.before > 0 && ready.lowest === 0];
  const lost = served.filter(({ spec }) => nodes.includes(spec.nodeName!));
  const effectOf = (): Effect => {
    if (workload.isDeleted) return 'deleted';
    if (workload.kind === 'Pod' && !goesDown && old?.pods.size && workload.pods.size === 0) return 'deleted';
    if (isBlind) return goesDown ? 'down' : 'unknown';
    if (goesDown) return ready.after === 0 ? 'staysDown' : 'down';
    if (isRolloutStuck(workload.object, old?.object)) return 'stuck';
    if (wanted - ready.after > Math.max(0, old ? countWanted(old, initial) - ready.before : 0)) return 'degraded';
    if (run.blockers.has(workload)) return 'blocks';
    return doubts.length > 0 ? 'unknown' : 'recovers';
  };
  const effect = effectOf();
  const isExplained = !isBlind && !['deleted', 'unknown', 'recovers'].includes(effect);
  const causes = [
    goesDown && !workload.isDeleted && describeOutage(workload, served, lost),
    ...(isExplained ? [run.blockers.get(workload), ...describeShortage(run, workload, ready)] : []),
  ];
  return {
    workload: workload.id,
    effect,
    blocksDrain: !isBlind && run.blockers.has(workload),
    ready,
    downSeconds: effect === 'down' && !isBlind ? secondsAtZero(timeline) : undefined,
    causes: [...new Set(causes.filter((cause) => typeof cause === 'string'))].slice(0, CAUSES_MAX),
    doubts,
    timeline,
    lostPods: lost.map(({ metadata }) => metadata.name),
    selector: selectorText(workload.object?.['spec']?.selector),
  };
}

/** Returns why a run without harm proves nothing about the workload. */
function findUntested({ object, pods }: Workload, old: Workload | undefined, ready: Outcome['ready']): string[] {
  if (!old || ready.wanted === 0) return [];
  if (ready.before + ready.after === 0 && [...old.pods.values()].some(({ spec }) => spec.nodeName))
    return ['it has no ready pod now, so its recovery cannot be predicted'];
  const isChanged = !deepEqual(object?.['spec'].template, old.object?.['spec'].template);
  const isTried = !object?.['spec'].paused && [...pods.keys()].some((uid) => !old.pods.has(uid));
  return isChanged && !isTried ? ['no pod starts from its new template yet'] : [];
}

/** `old` is the workload before the step. */
export function countWanted(workload: Workload, state: ClusterState, old = workload): number {
  const { object, kind, isDeleted } = workload;
  const pods = [...workload.pods.values()];
  const countActive = (of: Workload) => [...of.pods.values()].filter((pod) => !pod.metadata.deletionTimestamp).length;
  if (isDeleted) return 0;
  if (isPerNode(workload)) {
    const missing = Math.max(0, (object ? podCountsOf(object).wanted : 0) - pods.length);
    return missing + pods.filter((pod) => !state.isOnDeadNode(pod)).length;
  }
  if (object && kind !== 'Job') return podCountsOf(object).wanted;
  const isJobDue = object && !(object as Job).status?.conditions?.some(({ status }) => status === 'True');
  return Math.max(countActive(old), countActive(workload), isJobDue ? 1 : 0);
}

function isRolloutStuck(object: KubeObject | undefined, old: KubeObject | undefined): boolean {
  if (!object || !old || !hasRollouts(object.kind) || object.metadata.generation === old.metadata.generation)
    return false;
  const [{ paused, updateStrategy }, { wanted, ready, updated }] = [object['spec'], podCountsOf(object)];
  if (paused || updateStrategy?.type === 'OnDelete') return false;
  if (ready < wanted && !deepEqual(object['spec'].template, old['spec'].template)) return true;
  return updated < wanted - (updateStrategy?.rollingUpdate?.partition ?? 0) || object['status']?.replicas > wanted;
}

const secondsAtZero = (timeline: Outcome['timeline']): number =>
  timeline.reduce((sum, [at, ready], i) => sum + (ready === 0 ? (timeline[i + 1]?.[0] ?? at) - at : 0), 0);

function describeOutage({ object }: Workload, served: readonly Pod[], lost: readonly Pod[]): string {
  const where = [...new Set(lost.map(({ spec }) => spec.nodeName))].join(', ');
  if (lost.length === served.length)
    return lost.length === 1 ? `its only ready pod is on ${where}` : `all its ready pods are on ${where}`;
  if (object?.['spec']?.replicas === 0) return 'it is scaled to zero';
  return 'its last ready pod stops before a new one is ready';
}

function describeShortage(run: Run, workload: Workload, { after, wanted }: Outcome['ready']): (string | undefined)[] {
  if (!run.controlPlane.isAlive) return ['no pod is replaced without the control plane'];
  if (workload.kind === 'Pod' && !run.blockers.has(workload) && run.initial.workloads.all.has(workload.id))
    return ['no controller replaces it'];
  const describePod = (pod: Pod): string | undefined => {
    if (!pod.spec.nodeName)
      return `a pod stays Pending: ${conditionOf(pod.status?.conditions, 'PodScheduled')?.message?.split(/\. (?:preemption:|no new claims)/)[0] ?? 'it is not scheduled'}`;
    if (!run.state.isOnDeadNode(pod)) return run.kubelets!.findObstacle(pod);
    if (after >= wanted || isPerNode(workload)) return undefined;
    if (!pod.metadata.deletionTimestamp)
      return 'its pod is not evicted, because it tolerates the loss or too many nodes are lost';
    return workload.kind === 'StatefulSet' ? 'a StatefulSet replaces a pod only once its node is deleted' : undefined;
  };
  const hasFailed = conditionOf((workload.object as Job | undefined)?.status?.conditions, 'Failed');
  return [
    run.preempted.has(workload) ? 'a pod of higher priority preempts it' : undefined,
    hasFailed && `the Job fails (${hasFailed.reason})`,
    ...[...workload.pods.values()].filter((pod) => !run.state.isServing(pod)).map(describePod),
    run.createErrors.get(workload),
  ];
}
