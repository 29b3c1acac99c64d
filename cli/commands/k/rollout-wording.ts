/** Words the progress of a rollout as kubectl does. Pure. */
import { keptPodsOf } from '../../../health/replica-counts.js';
import { assessWorkload, type WorkloadAssessment } from '../../../health/workload-health.js';
import type { KubeObject } from '../../../schemas/meta/object.js';

export interface RolloutStatus {
  readonly done: boolean;
  readonly message: string;
}

interface Wording {
  /** The kind, as the messages spell it. */
  readonly noun: string;
  describePending(workload: KubeObject, assessment: WorkloadAssessment): string;
  describeDone(workload: KubeObject, assessment: WorkloadAssessment): string;
}

const toFinish = (noun: string, { metadata }: KubeObject, what: string): string =>
  `Waiting for ${noun} "${metadata.name}" rollout to finish: ${what}`;

const deploymentWording: Wording = {
  noun: 'deployment',
  describePending(deployment, { pendingStep, counts: { wanted, existing, updated, available } }) {
    const byStep = {
      Updating: `${updated} out of ${wanted} new replicas have been updated`,
      OldPodsRemain: `${existing - Math.min(updated, wanted)} old replicas are pending termination`,
      AwaitingAvailability: `${available} of ${updated} updated replicas are available`,
    };
    return toFinish('deployment', deployment, byStep[pendingStep!]);
  },
  describeDone: ({ metadata }) => `deployment "${metadata.name}" successfully rolled out`,
};

const daemonSetWording: Wording = {
  noun: 'daemon set',
  describePending(set, { pendingStep, counts: { wanted, updated, available } }) {
    const what =
      pendingStep === 'Updating'
        ? `${updated} out of ${wanted} new pods have been updated`
        : `${available} of ${wanted} updated pods are available`;
    return toFinish('daemon set', set, what);
  },
  describeDone: ({ metadata }) => `daemon set "${metadata.name}" successfully rolled out`,
};

const statefulSetWording: Wording = {
  noun: 'statefulset',
  describePending(set, { pendingStep, counts: { wanted, existing, updated, ready, available } }) {
    if (ready < wanted) return `Waiting for ${wanted - ready} pods to be ready`;
    if (pendingStep === 'AwaitingAvailability') return `Waiting for ${wanted - available} pods to be available`;
    if (pendingStep === 'OldPodsRemain') return `Waiting for ${existing - wanted} pods to be deleted`;
    const part = wanted - keptPodsOf(set, wanted);
    return `Waiting for partitioned roll out to finish: ${updated} out of ${part} new pods have been updated`;
  },
  describeDone: (_, { counts }) => `partitioned roll out complete: ${counts.updated} new pods have been updated...`,
};

const WORDING_BY_KIND: Readonly<Record<string, Wording>> = {
  Deployment: deploymentWording,
  DaemonSet: daemonSetWording,
  StatefulSet: statefulSetWording,
};

const waiting = (message: string): RolloutStatus => ({ done: false, message: `${message}...` });

/** Throws an Error if the rollout has failed for good, or the update strategy is not RollingUpdate. */
export function rolloutStatusOf(workload: KubeObject): RolloutStatus {
  const strategy = workload['spec']?.updateStrategy?.type ?? 'RollingUpdate';
  if (strategy !== 'RollingUpdate')
    throw new Error('error: rollout status is only available for RollingUpdate strategy type');
  const wording = WORDING_BY_KIND[workload.kind]!;
  const assessment = assessWorkload(workload);
  const { rollout, evidence, reason, message, pendingStep } = assessment;
  if (reason === 'DeadlineExceeded')
    throw new Error(`error: deployment "${workload.metadata.name}" exceeded its progress deadline`);
  // A rejection may pass while pods are still to be replaced. Afterwards there is nothing left to wait for.
  if (rollout === 'failed' && evidence === 'current' && pendingStep === undefined)
    throw new Error(`error: ${wording.noun} "${workload.metadata.name}" cannot be rolled out: ${message}`);
  if (rollout === 'done') return { done: true, message: wording.describeDone(workload, assessment) };
  if (rollout === 'unknown') return waiting(`Waiting for ${wording.noun} spec update to be observed`);
  if (rollout === 'failed' || pendingStep === undefined)
    return waiting(toFinish(wording.noun, workload, message ?? reason));
  return waiting(wording.describePending(workload, assessment));
}
