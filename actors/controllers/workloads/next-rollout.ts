/** Plans a Deployment's next rollout step, which the controller then applies. Pure. */
import type { Deployment, ReplicaSet } from '../../../schemas/meta/object.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import { failureConditions, isComplete, msUntilDeadline, progressConditions } from './deployment-progress.js';
import {
  countStatus,
  type DeploymentCondition,
  type DeploymentStatus,
  hasProgressDeadline,
} from './deployment-status.js';
import type { PullPlan } from './image-pulls/pull-plan.js';
import { Rollout, type RolloutInput } from './rollout.js';
import { isRollingUpdate } from './rollout-math.js';
import {
  forgetHistory,
  growNewSet,
  hasOldPods,
  isScaling,
  scaleInProportion,
  shrinkOldSets,
  stopOldSets,
} from './rollout-steps.js';
import { REVISION } from './revision-annotations.js';

export interface RolloutPlan {
  /** A draft, without UID or resourceVersion. */
  readonly create: ReplicaSet | undefined;
  readonly updates: readonly ReplicaSet[];
  readonly removals: readonly ReplicaSet[];
  /** The ScalingReplicaSet event message to record after each write, by ReplicaSet name. */
  readonly scalings: ReadonlyMap<string, string>;
  /** The Deployment with its desired revision annotation and status. */
  readonly deployment: Deployment;
  readonly requeueAfterMs: number | undefined;
  readonly pulls?: PullPlan | undefined;
}

export function nextRollout(input: RolloutInput): RolloutPlan {
  const rollout = new Rollout(input);
  const { deployment } = input;
  if (deployment.metadata.deletionTimestamp !== undefined) return planStatusOnly(rollout);
  notePause(rollout);
  if (deployment.spec?.paused === true || isScaling(rollout)) {
    scaleInProportion(rollout);
    if (deployment.spec?.paused === true) forgetHistory(rollout);
    return planStatusOnly(rollout);
  }
  if (isRollingUpdate(deployment)) rollForward(rollout);
  else recreate(rollout);
  return planProgress(rollout);
}

/** Paused time must not count against the progress deadline. */
function notePause(rollout: Rollout): void {
  const { deployment } = rollout;
  if (!hasProgressDeadline(deployment)) return;
  const reason = conditionOf(rollout.conditions, 'Progressing')?.reason;
  if (reason === 'ProgressDeadlineExceeded') return;
  const paused = deployment.spec?.paused === true;
  if (paused && reason !== 'DeploymentPaused') {
    rollout.setCondition('Progressing', 'Unknown', 'DeploymentPaused', 'Deployment is paused');
  } else if (!paused && reason === 'DeploymentPaused') {
    rollout.setCondition('Progressing', 'Unknown', 'DeploymentResumed', 'Deployment is resumed');
  }
}

function rollForward(rollout: Rollout): void {
  rollout.ensureNewSet();
  if (rollout.isNew || growNewSet(rollout) || shrinkOldSets(rollout)) return;
  if (isComplete(rollout.deployment, rollout.deployment.status)) forgetHistory(rollout);
}

function recreate(rollout: Rollout): void {
  // The empty set records the revision for `kubectl rollout undo`, and starts the progress deadline.
  if (rollout.pulls?.waiting.size) return void rollout.ensureNewSet(0);
  if (stopOldSets(rollout) || hasOldPods(rollout)) return;
  const set = rollout.ensureNewSet();
  if (!rollout.isNew) rollout.scale(set, rollout.deployment.spec?.replicas ?? 1);
  if (isComplete(rollout.deployment, rollout.deployment.status)) forgetHistory(rollout);
}

/** Updates the status without evaluating progress, for a Deployment that is paused, scaling or terminating. */
function planStatusOnly(rollout: Rollout): RolloutPlan {
  const { deployment, all, newSet, conditions, nowMs } = rollout;
  return planOf(rollout, countStatus(deployment, all, newSet, conditions, nowMs));
}

function planProgress(rollout: Rollout): RolloutPlan {
  const { deployment, all, newSet, conditions, nowMs } = rollout;
  const status = countStatus(deployment, all, newSet, conditions, nowMs);
  const progress = progressConditions(deployment, status, newSet, nowMs);
  return planOf(rollout, withConditions(status, failureConditions(progress, all, newSet)));
}

function withConditions(status: DeploymentStatus, conditions: readonly DeploymentCondition[]): DeploymentStatus {
  return { ...status, conditions: [...conditions] };
}

function planOf(rollout: Rollout, status: DeploymentStatus): RolloutPlan {
  const { deployment, revision, nowMs } = rollout;
  const annotations = deployment.metadata.annotations;
  const annotated =
    revision === undefined || annotations?.[REVISION] === revision
      ? deployment.metadata
      : { ...deployment.metadata, annotations: { ...annotations, [REVISION]: revision } };
  return {
    create: rollout.isNew ? rollout.newSet : undefined,
    updates: rollout.updates,
    removals: rollout.removals,
    scalings: rollout.scalings,
    pulls: rollout.pulls,
    deployment: { ...deployment, metadata: annotated, status },
    requeueAfterMs: deployment.spec?.paused === true ? undefined : msUntilDeadline(deployment, status, nowMs),
  };
}
