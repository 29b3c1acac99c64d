/**
 * Judges a workload that runs in sites or members by its status, which accounts for overrides, stages and offline
 * locations as no count of pods could. Pure.
 */
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { Condition, KubeObject } from '../../schemas/meta/object.js';
import { starting, type State } from './pod-state.js';
import { wantedPods } from './stack-objects.js';

/** The reasons of the condition Propagated that waiting does not resolve. */
const FAILURES = ['NoPlacement', 'NoClusters', 'ApplyFailed', 'InvalidOverride', 'RolloutFailed', 'RolloutHalted'];

export interface DistributedState extends State {
  /** Every reachable location has created its pods from the current version. */
  readonly isUpdated: boolean;
}

export function distributedState(workload: KubeObject, mustComplete: boolean): DistributedState {
  const { kind, metadata, status = {} } = workload;
  if (kind === 'Job') {
    const isUpdated = status.active > 0;
    if (!isUpdated || (status.ready ?? 0) < status.active) return { ...starting('starting'), isUpdated };
    return mustComplete
      ? { ...starting('running to completion'), isUpdated }
      : { phase: 'ready', detail: 'running', isUpdated };
  }
  const isObserved = (status.observedGeneration ?? 0) >= (metadata.generation ?? 0);
  const {
    reason = '',
    message = 'starting',
    status: propagated,
  } = conditionOf<Condition>(status.conditions, 'Propagated') ?? {};
  // A DaemonSet that runs nowhere has no observed generation.
  if (FAILURES.includes(reason) && (isObserved || reason.startsWith('No')))
    return { phase: 'failed', detail: `cannot be rolled out: ${message}`, isUpdated: false };
  const wanted = wantedPods(workload) ?? 1;
  if (kind === 'DaemonSet' && wanted === 0)
    return { phase: 'failed', detail: 'has no node that meets its constraints', isUpdated: false };
  const updated: number = status.updatedReplicas ?? status.updatedNumberScheduled ?? 0;
  const available: number = status.availableReplicas ?? status.numberAvailable ?? 0;
  const isUpdated = isObserved && updated >= wanted;
  if (!isUpdated || available < wanted || status.replicas > updated)
    return { ...starting(isObserved || propagated === 'False' ? message : 'starting'), isUpdated };
  return { phase: 'ready', detail: wanted === 0 ? 'has no replicas' : `running (${message})`, isUpdated };
}
