/** Maintains each ordinal of a StatefulSet: its claims, its pod and the claims' owners. Pure. */
import type { StatefulSet } from '../../../../schemas/meta/object.js';
import type { ObjectWrite } from '../object-write.js';
import type { PodDraft } from '../pod-draft.js';
import { isFinished } from '../../pod-view.js';
import type { EventText } from '../pod-event-messages.js';
import { foreignClaim, findStaleClaim, missingClaims, retentionWrites } from './stateful-claims.js';
import type { Members, StatefulObservation } from './stateful-members.js';
import {
  lostIdentity,
  statefulDraft,
  type StatefulPod,
  statefulPodEventMessages,
  type Version,
} from './stateful-pod.js';

/** The actions of one reconcile, applied in field order. */
export interface Work {
  readonly events: EventText[];
  /** Claims are created before pods, and their owners are updated before any pod is deleted. */
  readonly write: ObjectWrite[];
  readonly claimed: EventText[];
  readonly create: PodDraft[];
  readonly remove: StatefulPod[];
  readonly requeueAtMs: number[];
}

/** A pod that is still terminating this long after its grace period is reported as stuck. */
const STUCK_MS = 60_000;

export function makePod(ordinal: number, version: Version, seen: StatefulObservation, work: Work): void {
  const { owner, claims } = seen;
  const draft = statefulDraft(owner, ordinal, version);
  const { name = '' } = draft;
  const terminating = findStaleClaim(owner, ordinal, claims);
  if (terminating) {
    work.events.push(statefulPodEventMessages(owner, 'create', name, `pvc ${terminating} is being deleted`));
    return;
  }
  const missing = missingClaims(owner, ordinal, claims);
  work.write.push(...missing);
  work.claimed.push(...missing.map(({ create }) => claimCreated(owner, create.metadata.name ?? '', name)));
  work.events.push(...conflictOf(seen, name, ordinal));
  work.create.push(draft);
}

const claimCreated = ({ metadata }: StatefulSet, claim: string, pod: string): EventText => ({
  type: 'Normal',
  reason: 'SuccessfulCreate',
  message: `Create Claim ${claim} Pod ${pod} in StatefulSet ${metadata.name} success`,
});

/** Maintains an existing desired pod, whether or not it is available. */
export function maintainPod(pod: StatefulPod, ordinal: number, seen: StatefulObservation, work: Work): void {
  const { owner, claims, nowMs, backoffUntilMs } = seen;
  if (pod.terminating) return awaitTermination(pod, nowMs, work);
  if (isFinished(pod)) {
    const atMs = backoffUntilMs.get(pod.uid) ?? nowMs;
    if (atMs > nowMs) work.requeueAtMs.push(atMs);
    else work.remove.push(pod);
    return;
  }
  if (pod.phase === 'Pending') work.write.push(...missingClaims(owner, ordinal, claims));
  const labels = lostIdentity(pod, ordinal);
  if (labels) work.write.push({ type: 'pods', patch: pod, by: { metadata: { labels } } });
}

/** Waits for a terminating pod, whose name is free only once it is gone. On an unreachable node that may be never. */
export function awaitTermination(pod: StatefulPod, nowMs: number, { events, requeueAtMs }: Work): void {
  const stuckAtMs = pod.deletionDeadlineMs + STUCK_MS;
  if (stuckAtMs > nowMs) requeueAtMs.push(stuckAtMs);
  else events.push({ type: 'Warning', reason: 'PodNotEnding', message: describeStuckPod(pod) });
}

const STUCK_POD_ADVICE =
  'If its containers are no longer running, taint the node with node.kubernetes.io/out-of-service:NoExecute, delete the node, or delete the pod with --force';

function describeStuckPod(pod: StatefulPod): string {
  const { name, nodeName, finalizers } = pod;
  if (isFinished(pod) && finalizers.length > 0)
    return `Pod ${name} has terminated, but its deletion is blocked by finalizers: ${finalizers.join(', ')}`;
  return `Pod ${name} is being deleted, but node ${nodeName} has not confirmed that it terminated. ${STUCK_POD_ADVICE}`;
}

/**
 * Updates the claims' owners. A surplus pod's claims may be deleted with it, but must be retained if its ordinal is
 * needed again while it terminates.
 */
export function alignClaims(
  { wanted, condemned }: Members,
  { owner, claims }: StatefulObservation,
  { write }: Work,
): void {
  for (const { pod, ordinal } of wanted) if (pod) write.push(...retentionWrites(owner, pod, ordinal, true, claims));
  for (const { pod, ordinal } of condemned) write.push(...retentionWrites(owner, pod, ordinal, false, claims));
}

export function conflictOf({ owner, claims }: StatefulObservation, pod: string, ordinal: number): EventText[] {
  const claim = foreignClaim(owner, pod, ordinal, claims);
  const reason = 'has a conflicting OwnerReference that acts as a managing controller';
  const message = `PersistentVolumeClaim ${claim} ${reason}, the retention policy is ignored for this claim`;
  return claim ? [{ type: 'Warning', reason: 'ConflictingController', message }] : [];
}
