/** Computes the progress of a rollout, in kubectl's wording. */
import type { KubeObject } from '../meta/object.js';

export interface RolloutStatus {
  readonly done: boolean;
  readonly message: string;
}

const waiting = (message: string): RolloutStatus => ({ done: false, message: `${message}...` });
const done = (message: string): RolloutStatus => ({ done: true, message });

const byKind: Readonly<Record<string, (object: KubeObject) => RolloutStatus>> = {
  Deployment: deploymentStatus,
  DaemonSet: daemonSetStatus,
  StatefulSet: statefulSetStatus,
};

export const hasRollouts = (kind: string): boolean => Object.hasOwn(byKind, kind);

/** Throws an Error if the progress deadline was exceeded or the update strategy is not RollingUpdate. */
export function rolloutStatusOf(object: KubeObject): RolloutStatus {
  const strategy = object.spec?.updateStrategy?.type ?? 'RollingUpdate';
  if (strategy !== 'RollingUpdate')
    throw new Error('error: rollout status is only available for RollingUpdate strategy type');
  return byKind[object.kind]!(object);
}

export interface PodCounts {
  readonly wanted: number;
  readonly ready: number;
  readonly updated: number;
}

/** For the kinds with rollouts, ReplicaSets and ReplicationControllers. */
export function podCountsOf({ kind, spec, status = {} }: KubeObject): PodCounts {
  if (kind === 'DaemonSet')
    return {
      wanted: status.desiredNumberScheduled ?? 0,
      ready: status.numberReady ?? 0,
      updated: status.updatedNumberScheduled ?? 0,
    };
  return { wanted: spec?.replicas ?? 0, ready: status.readyReplicas ?? 0, updated: status.updatedReplicas ?? 0 };
}

export const isObserved = ({ metadata, status }: KubeObject): boolean =>
  (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0);

function deploymentStatus(deployment: KubeObject): RolloutStatus {
  const { metadata, status = {} } = deployment;
  const { name } = metadata;
  if (!isObserved(deployment)) return waiting('Waiting for deployment spec update to be observed');
  const progressing = status.conditions?.find((condition: { type: string }) => condition.type === 'Progressing');
  if (progressing?.reason === 'ProgressDeadlineExceeded')
    throw new Error(`error: deployment "${name}" exceeded its progress deadline`);
  const { wanted, updated } = podCountsOf(deployment);
  const { replicas = 0, availableReplicas: available = 0 } = status;
  const toFinish = (what: string) => waiting(`Waiting for deployment "${name}" rollout to finish: ${what}`);
  if (updated < wanted) return toFinish(`${updated} out of ${wanted} new replicas have been updated`);
  if (replicas > updated) return toFinish(`${replicas - updated} old replicas are pending termination`);
  if (available < updated) return toFinish(`${available} of ${updated} updated replicas are available`);
  return done(`deployment "${name}" successfully rolled out`);
}

function daemonSetStatus(set: KubeObject): RolloutStatus {
  const { metadata, status = {} } = set;
  const { name } = metadata;
  if (!isObserved(set)) return waiting('Waiting for daemon set spec update to be observed');
  const { wanted: desired, updated } = podCountsOf(set);
  const { numberAvailable = 0 } = status;
  const toFinish = (what: string) => waiting(`Waiting for daemon set "${name}" rollout to finish: ${what}`);
  if (updated < desired) return toFinish(`${updated} out of ${desired} new pods have been updated`);
  if (numberAvailable < desired) return toFinish(`${numberAvailable} of ${desired} updated pods are available`);
  return done(`daemon set "${name}" successfully rolled out`);
}

function statefulSetStatus(set: KubeObject): RolloutStatus {
  if (!isObserved(set)) return waiting('Waiting for statefulset spec update to be observed');
  const { wanted: replicas, ready, updated } = podCountsOf(set);
  if (ready < replicas) return waiting(`Waiting for ${replicas - ready} pods to be ready`);
  const wanted = replicas - (set.spec?.updateStrategy?.rollingUpdate?.partition ?? 0);
  const ofPart = `${updated} out of ${wanted} new pods have been updated`;
  if (updated < wanted) return waiting(`Waiting for partitioned roll out to finish: ${ofPart}`);
  return done(`partitioned roll out complete: ${updated} new pods have been updated...`);
}
