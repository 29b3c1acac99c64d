/** Keeps the desired number of pods, for ReplicaSets and ReplicationControllers. Pure except for `openRelated`. */
import type { ControllerContext } from '../../../runtime/reconcile/controller.js';
import type { View } from '../../../runtime/views/view.js';
import { controllerOf } from '../../../schemas/meta/object.js';
import { podsToDelete } from './pod-deletion-rank.js';
import { isActive, isFinished, nextAvailableMs, type PodItem, podsView } from '../pod-view.js';
import { rejectionBackoffMs } from './rejection-backoff.js';
import { type ReplicaOwner, replicaStatus } from './replica-status.js';
import type { Failure, WorkloadObservation, Step } from './workload.js';
import { isSingleWriter, replacementTemplate } from './stack-replicas.js';

/** Pods created or deleted per reconcile, so that a large owner's status is updated in between. */
const BURST_MAX = 500;
/**
 * A reconcile's cost grows with the number of pods, so a large owner grows by half in each, up to this limit. Otherwise
 * the cost per pod would grow with the owner's size.
 */
const LARGE_BURST_MAX = 5_000;
/**
 * Delay before the next burst, which does not wait for the debounce. A burst takes longer than this, unless a
 * terminating namespace rejects it without an error.
 */
const NEXT_BURST_MS = 100;

const createsMax = (active: number): number => Math.min(LARGE_BURST_MAX, Math.max(BURST_MAX, active >> 1));

export interface Related {
  /** Returns the pods of all owners with the same controller, usually a Deployment. */
  readonly related: (owner: ReplicaOwner) => Iterable<PodItem>;
  /** Returns those owners. */
  readonly siblingsOf?: (owner: ReplicaOwner) => Iterable<ReplicaOwner>;
}

export async function openRelated({ views }: ControllerContext, owners: View<ReplicaOwner>) {
  const pods = await views.of(podsView);
  function siblingsOf(owner: ReplicaOwner): Iterable<ReplicaOwner> {
    const controller = controllerOf(owner);
    return controller ? owners.by('owner', controller.uid) : [owner];
  }
  function* related(owner: ReplicaOwner): Iterable<PodItem> {
    for (const sibling of siblingsOf(owner)) yield* pods.by('owner', sibling.metadata.uid);
  }
  return (): Related => ({ related, siblingsOf });
}

export function decideReplicas(seen: WorkloadObservation<ReplicaOwner> & Related) {
  const { owner, pods, nowMs, related } = seen;
  const status = (failure?: Failure) => replicaStatus(seen, failure);
  const active = pods.filter(isActive);
  const requeueAtMs = nextAvailableMs(active, owner.spec?.minReadySeconds, nowMs);
  if (owner.metadata.deletionTimestamp !== undefined) return { status, requeueAtMs };
  const { replicas = 1 } = owner.spec ?? {};
  const missing = replicas - active.length;
  if (missing > 0 && isSingleWriter(owner) && !pods.every(isFinished)) return { status, requeueAtMs };
  const waitMs = missing > 0 ? rejectionBackoffMs(pods, replicas, nowMs) : 0;
  if (waitMs > 0) return { status, requeueAtMs: nowMs + waitMs };
  const count = Math.min(Math.abs(missing), missing > 0 ? createsMax(active.length) : BURST_MAX);
  const template = replacementTemplate(owner, missing === 1 ? pods : [], seen.siblingsOf?.(owner));
  const steps: Step[] = [];
  if (missing > 0) steps.push({ create: Array.from({ length: count }, () => ({ template })) });
  if (missing < 0) steps.push({ remove: podsToDelete(active, related(owner), count, nowMs) });
  return { steps, status, requeueAtMs: count < Math.abs(missing) ? nowMs + NEXT_BURST_MS : requeueAtMs };
}
