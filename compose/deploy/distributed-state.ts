/**
 * Words the health of a workload that runs in sites or members. Its status accounts for overrides, stages and offline
 * locations as no count of pods could. Pure.
 */
import { assessJob } from '../../health/job-health.js';
import { assessWorkload } from '../../health/workload-health.js';
import { PROPAGATED } from '../../schemas/federation/federation-report.js';
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { Condition, KubeObject } from '../../schemas/meta/object.js';
import { starting, type State } from './pod-state.js';

export interface DistributedState extends State {
  /** Every reachable location has created its pods from the current version. */
  readonly isUpdated: boolean;
}

export function distributedState(workload: KubeObject, mustComplete: boolean): DistributedState {
  return workload.kind === 'Job' ? jobState(workload, mustComplete) : replicatedState(workload);
}

function jobState(job: KubeObject, mustComplete: boolean): DistributedState {
  const isUpdated = job['status']?.active > 0;
  if (assessJob(job).serving !== 'all') return { ...starting('starting'), isUpdated };
  return mustComplete
    ? { ...starting('running to completion'), isUpdated }
    : { phase: 'ready', detail: 'running', isUpdated };
}

function replicatedState(workload: KubeObject): DistributedState {
  const { rollout, reason, message, pendingStep, serving } = assessWorkload(workload);
  const propagated = conditionOf<Condition>(workload['status']?.conditions, PROPAGATED);
  const summary = propagated?.message ?? 'starting';
  if (rollout === 'failed') return { phase: 'failed', detail: `cannot be rolled out: ${message}`, isUpdated: false };
  if (reason === 'NoNodes')
    return { phase: 'failed', detail: 'has no node that meets its constraints', isUpdated: false };
  if (rollout === 'unknown')
    return { ...starting(propagated?.status === 'False' ? summary : 'starting'), isUpdated: false };
  if (rollout !== 'done') return { ...starting(summary), isUpdated: pendingStep !== 'Updating' };
  return { phase: 'ready', detail: serving === 'off' ? 'has no replicas' : `running (${summary})`, isUpdated: true };
}
