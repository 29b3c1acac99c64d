/** Decides which of a Deployment's old pods wait for the new images. Pure. */
import type { ReplicaSet } from '../../../../schemas/meta/object.js';
import type { RolloutInput } from '../rollout.js';
import { availableOf, isRollingUpdate, maxUnavailableOf, replicasOf } from '../rollout-math.js';
import { planPulls, type PullPlan } from './pull-plan.js';

export function planDeploymentPulls(input: RolloutInput, newSet: ReplicaSet | undefined): PullPlan | undefined {
  const { deployment, replicaSets, podsOf, prePullNodes } = input;
  if (!podsOf || !prePullNodes?.size) return undefined;
  const [template, paused] = [deployment.spec?.template ?? {}, deployment.spec?.paused];
  const stopsFirst = !isRollingUpdate(deployment) || maxUnavailableOf(deployment) > 0;
  // Once all new pods are available, no pod takes an old one's place.
  const hasReplacements = availableOf(newSet) >= replicasOf(deployment);
  const waits = stopsFirst && !hasReplacements && !paused && deployment.metadata.deletionTimestamp === undefined;
  const pods = replicaSets.flatMap(({ metadata }) => [...podsOf(metadata.uid)]);
  return planPulls(template, pods, ({ controller }) => waits && controller?.uid !== newSet?.metadata.uid, input);
}

const waitingIn = (pulls: PullPlan | undefined, { metadata }: ReplicaSet) =>
  [...(pulls?.waiting ?? [])].filter(({ controller }) => controller?.uid === metadata.uid);

/**
 * Returns how many of the set's pods may be deleted. The ReplicaSet chooses them by their requests, so none may be
 * deleted until all requests are written.
 */
export const removableIn = (pulls: PullPlan | undefined, set: ReplicaSet): number =>
  pulls?.unrequested.length ? 0 : replicasOf(set) - waitingIn(pulls, set).length;

/**
 * Returns the set's available pods, plus those that wait on a silent node. These still serve their site, and would
 * otherwise use up maxUnavailable and block the other sites.
 */
export function servingIn(pulls: PullPlan | undefined, set: ReplicaSet): number {
  const silent = waitingIn(pulls, set).filter(({ ready }) => !ready).length;
  return availableOf(set) + Math.min(silent, Math.max(0, replicasOf(set) - availableOf(set)));
}
