/** Turns a finished run into an outcome, with its causes, for each workload that it affected. Pure. */
import { conditionOf } from '../../../schemas/meta/conditions.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { selectorText } from '../../../schemas/meta/label-selector.js';
import type { Job, KubeObject, Pod } from '../../../schemas/meta/object.js';
import { assessWorkload, hasRollouts } from '../../../health/workload-health.js';
import type { Gaps } from '../gaps/gaps.js';
import { type Budget, findBudgets } from '../model/budgets.js';
import { covers, type Doubt, type Doubts, doubt } from '../model/doubts.js';
import type { Effect, Outcome } from '../model/report.js';
import { countWanted, isPerNode, type Workload } from '../model/workloads.js';
import type { Run } from '../run/run.js';
import { findOutage, type Outage } from './find-outage.js';
import { judgeServices } from './judge-services.js';
import { readyOf, type Timeline } from './timelines.js';

/** More would mostly repeat one cause for each pod. */
const CAUSES_MAX = 3;
/** The blind spots for whose work a run's pods wait in vain. */
const AWAITED = ['operator', 'scheduler', 'provisioner', 'resource-claim', 'gate', 'finalizer'];

interface Judged {
  readonly workload: Workload;
  /** The workload before the step. */
  readonly old: Workload | undefined;
  readonly timeline: Timeline;
  readonly budgets: readonly Budget[];
}

export function judgeRun(run: Run, gaps: Gaps, doubts: Doubts): Outcome[] {
  const samples = Map.groupBy(run.samples, ({ workload }) => workload);
  const budgets = findBudgets(run.initial);
  const affected = [...run.state.workloads.all.values()].filter((it) => samples.has(it) || run.blockers.has(it));
  const outcomes = affected.flatMap((workload) => {
    const old = run.initial.workloads.all.get(workload.id);
    const changes = (samples.get(workload) ?? []).map(({ seconds, ready }) => [seconds, ready] as const);
    const timeline = [[0, old?.serving.size ?? 0] as const, ...changes];
    const outcome = judgeWorkload(
      run,
      { workload, old, timeline, budgets: budgets.get(workload.id) ?? [] },
      gaps,
      doubts,
    );
    // The user has accepted all that is unknown about it.
    return outcome.effect === 'unknown' && outcome.doubts.length === 0 ? [] : [outcome];
  });
  return [...outcomes, ...judgeServices(run, outcomes, doubts)];
}

function judgeWorkload(run: Run, { workload, old, timeline, budgets }: Judged, gaps: Gaps, all: Doubts): Outcome {
  const { initial, state, step } = run;
  const served = initial.serving(old);
  const ready = readyOf(timeline, countWanted(workload, state, old));
  const blindSpots = gaps.findBlindSpots(workload, state);
  const doubts = all.raise([
    ...blindSpots,
    ...gaps.findDoubts(workload, state, ready.after < ready.wanted),
    ...run.doubts,
    ...findUntested(workload, old, ready),
  ]);
  const isBlind = all.raise(blindSpots).length > 0 || waitsOnlyFor(blindSpots, run, workload);
  const outage = findOutage(run, timeline, budgets);
  const lost = served.filter(({ spec }) => step && 'nodes' in step && step.nodes.includes(spec.nodeName!));
  const effectOf = (): Effect => {
    if (workload.isDeleted) return 'deleted';
    if (workload.kind === 'Pod' && !outage && old?.pods.size && workload.pods.size === 0) return 'deleted';
    if (isBlind) return outage ? 'down' : 'unknown';
    if (outage) return outage.isLasting ? 'staysDown' : 'down';
    if (isRolloutStuck(workload.object, old?.object)) return 'stuck';
    if (ready.wanted - ready.after > Math.max(0, old ? countWanted(old, initial) - ready.before : 0)) return 'degraded';
    if (run.blockers.has(workload)) return 'blocks';
    return doubts.length > 0 ? 'unknown' : 'recovers';
  };
  const effect = effectOf();
  const isExplained = !isBlind && !['deleted', 'unknown', 'recovers'].includes(effect);
  const causes = [
    outage && !workload.isDeleted && describeOutage(run, workload, outage, served, lost),
    ...(isExplained ? [run.blockers.get(workload), ...describeShortage(run, workload, ready)] : []),
  ];
  return {
    workload: workload.id,
    effect,
    blocksDrain: !isBlind && run.blockers.has(workload),
    ready,
    budget: outage?.budget,
    downSeconds: effect === 'down' && !isBlind ? outage!.seconds : undefined,
    causes: [...new Set(causes.filter((cause) => typeof cause === 'string'))].slice(0, CAUSES_MAX),
    doubts,
    timeline,
    lostPods: lost.map(({ metadata }) => metadata.name),
    selector: selectorText(workload.object?.['spec']?.selector),
  };
}

/** Whether missing pods are explained by blind spots alone. To accept those is to trust that the pods will come. */
function waitsOnlyFor(blindSpots: readonly Doubt[], run: Run, workload: Workload): boolean {
  if (!blindSpots.some(({ name }) => AWAITED.some((kind) => covers(kind, name)))) return false;
  const isRefused = run.blockers.has(workload) || run.createErrors.has(workload);
  const cannotStart = (pod: Pod): boolean => !run.state.isServing(pod) && !!run.kubelets?.findObstacle(pod);
  return !isRefused && ![...workload.pods.values()].some(cannotStart);
}

/** Returns why a run without harm proves nothing about the workload. */
function findUntested({ id, object, pods }: Workload, old: Workload | undefined, ready: Outcome['ready']): Doubt[] {
  if (!old || ready.wanted === 0) return [];
  if (ready.before + ready.after === 0 && [...old.pods.values()].some(({ spec }) => spec.nodeName))
    return [doubt('unready', id, 'it has no ready pod now, so its recovery cannot be predicted')];
  const isChanged = !deepEqual(object?.['spec'].template, old.object?.['spec'].template);
  const isTried = !object?.['spec'].paused && [...pods.keys()].some((uid) => !old.pods.has(uid));
  return isChanged && !isTried ? [doubt('template', id, 'no pod starts from its new template yet')] : [];
}

function isRolloutStuck(object: KubeObject | undefined, old: KubeObject | undefined): boolean {
  if (!object || !old || !hasRollouts(object.kind) || object.metadata.generation === old.metadata.generation)
    return false;
  const { paused, updateStrategy, template } = object['spec'];
  if (paused || updateStrategy?.type === 'OnDelete') return false;
  const { pendingStep } = assessWorkload(object);
  // Without a new template, pods that do not become ready are an outage, which is reported as such.
  if (pendingStep === 'AwaitingAvailability') return !deepEqual(template, old['spec'].template);
  return pendingStep !== undefined;
}

/** It names no node, so that a report can group the workloads with the same cause. */
function describeOutage(
  { step }: Run,
  { object, kind, pods }: Workload,
  outage: Outage,
  served: readonly Pod[],
  lost: readonly Pod[],
): string {
  if (outage.budget && !outage.isLasting && step?.action === 'apply')
    return 'its rollout replaces more pods at once than its PodDisruptionBudget allows; lower its maxUnavailable';
  if (outage.budget) return 'it has fewer ready pods than its PodDisruptionBudget needs';
  if (lost.length === served.length)
    return lost.length === 1 ? 'it has only one ready pod' : 'all its ready pods are lost together';
  if (object?.['spec']?.replicas === 0) return 'it is scaled to zero';
  if (kind === 'DaemonSet' && pods.size === 0) return 'it matches no node';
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
