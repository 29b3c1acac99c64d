/**
 * Decides a StatefulSet's next actions: create the desired pods, then delete surplus ones, then update the next ones.
 * Pure.
 */
import type { StatefulSet } from '../../../../schemas/meta/object.js';
import { nextAvailableMs, isFinished, type PodItem } from '../../pod-view.js';
import { planPulls, type PullPlan } from '../image-pulls/pull-plan.js';
import {
  BURST_MAX,
  isServing,
  type Members,
  membersOf,
  partitionOf,
  type StatefulObservation,
  type Versions,
  versionsOf,
} from './stateful-members.js';
import { revisionOf, type StatefulPod, statefulPodEventMessages } from './stateful-pod.js';
import { statefulStatus } from './stateful-status.js';
import { alignClaims, awaitTermination, conflictOf, maintainPod, makePod, type Work } from './stateful-upkeep.js';
import { scaled } from '../rollout-math.js';
import { type Plan, soonest, type Step } from '../workload.js';

export function decideStateful(seen: StatefulObservation): Plan<StatefulSet> {
  const { owner, pods, nowMs } = seen;
  const versions = versionsOf(seen);
  const status = () => statefulStatus(seen, versions);
  if (owner.metadata.deletionTimestamp !== undefined) return { status };
  const work: Work = { events: [], write: [], claimed: [], create: [], remove: [], requeueAtMs: [] };
  const members = membersOf(seen);
  alignClaims(members, seen, work);
  const pulls = pullsOf(members, seen, versions);
  if (keepWanted(members, seen, versions, work) && shrink(members, seen, work))
    updateNext(members, seen, versions, work, pulls);
  const requeueAtMs = soonest([...work.requeueAtMs, nextAvailableMs(pods, owner.spec.minReadySeconds, nowMs)]);
  return { steps: [...stepsOf(owner, versions, work), ...(pulls ? [{ pulls }] : [])], status, requeueAtMs };
}

function stepsOf(owner: StatefulSet, { history }: Versions, { events, write, claimed, create, remove }: Work): Step[] {
  const [first] = create;
  return [
    { write: history.writes },
    ...events.map((event) => ({ event })),
    {
      write,
      ...(first && { failed: (reason: string) => statefulPodEventMessages(owner, 'create', first.name ?? '', reason) }),
    },
    ...claimed.map((event) => ({ event })),
    { create },
    { remove },
    { write: history.removals },
  ];
}

const isOrdered = ({ spec }: StatefulSet) => spec.podManagementPolicy !== 'Parallel';

/** Maintains the desired pods. Returns false if an ordered set has to wait for a pod to become available. */
function keepWanted({ wanted }: Members, seen: StatefulObservation, versions: Versions, work: Work): boolean {
  const partition = partitionOf(seen.owner);
  for (const { ordinal, position, pod } of wanted) {
    if (pod) maintainPod(pod, ordinal, seen, work);
    else if (work.create.length < BURST_MAX)
      makePod(ordinal, position < partition ? versions.current : versions.update, seen, work);
    if (isServing(pod, seen) || !isOrdered(seen.owner)) continue;
    if (pod && position >= partition) replaceHopeless(pod, seen, versions, work);
    return false;
  }
  return true;
}

/**
 * Deletes an outdated pod that cannot start, which would otherwise block the revision that fixes it:
 * https://github.com/kubernetes/kubernetes/issues/67250.
 */
function replaceHopeless(pod: StatefulPod, { owner }: StatefulObservation, { update }: Versions, work: Work): void {
  const isOld = revisionOf(pod) !== update.name && owner.spec.updateStrategy?.type !== 'OnDelete';
  if (!isOld || !pod.startError || pod.terminating || work.remove.includes(pod)) return;
  const reason = `cannot start (${pod.startError}) and has an outdated revision: replacing it with the new revision`;
  work.events.push({ type: 'Normal', reason: 'ReplacingBrokenPod', message: `Pod ${pod.name} ${reason}` });
  work.remove.push(pod);
}

/** Deletes surplus pods, one at a time in an ordered set. Returns false if the set has to wait for them. */
function shrink({ condemned }: Members, seen: StatefulObservation, work: Work): boolean {
  for (const { pod } of condemned) if (pod.terminating) awaitTermination(pod, seen.nowMs, work);
  const [highest] = condemned;
  if (!highest) return true;
  // An unavailable pod is kept while a lower one is unavailable too, because it may be needed for that one's recovery.
  // A pod that cannot start is deleted regardless, or it would block the others forever. A surplus pod that has
  // finished is never recreated, so it neither waits nor is waited for.
  const lowestDown = condemned.findLast(({ pod }) => !isServing(pod, seen) && !isFinished(pod));
  const cannotRun = highest.pod.startError !== '' || isFinished(highest.pod);
  const isNext = isServing(highest.pod, seen) || cannotRun || highest === lowestDown;
  const next = isOrdered(seen.owner) ? (isNext ? [highest] : []) : condemned;
  for (const { pod, ordinal } of next.filter((entry) => !entry.pod.terminating)) {
    work.events.push(...conflictOf(seen, pod.name, ordinal));
    work.remove.push(pod);
  }
  return !isOrdered(seen.owner);
}

/** All pods that the rollout will replace pull at once, although they are replaced in order. */
function pullsOf({ wanted }: Members, seen: StatefulObservation, { update }: Versions): PullPlan | undefined {
  const { owner, pods, prePullNodes } = seen;
  if (!prePullNodes?.size) return undefined;
  const updated = owner.spec.updateStrategy?.type === 'OnDelete' ? [] : wanted;
  const inScope = new Set<PodItem | undefined>(
    updated.flatMap(({ position, pod }) => (position < partitionOf(owner) ? [] : [pod])),
  );
  return planPulls(update.template, pods, (pod) => inScope.has(pod) && revisionOf(pod) !== update.name, seen);
}

/**
 * Updates pods from the highest ordinal down to the partition, under any pod management policy, while fewer than
 * `maxUnavailable` are unavailable.
 */
function updateNext(
  { wanted }: Members,
  seen: StatefulObservation,
  { update }: Versions,
  work: Work,
  pulls: PullPlan | undefined,
): void {
  const { owner } = seen;
  const { type, rollingUpdate } = owner.spec.updateStrategy ?? {};
  if (type === 'OnDelete') return;
  const isDown = (pod: StatefulPod | undefined) => !isServing(pod, seen) || work.remove.includes(pod!);
  const unavailableMax = Math.max(1, scaled(rollingUpdate?.maxUnavailable ?? 1, owner.spec.replicas ?? 1, false));
  let budget = unavailableMax - wanted.filter(({ pod }) => isDown(pod)).length;
  for (const { pod } of wanted.filter(({ position }) => position >= partitionOf(owner)).toReversed()) {
    if (!pod || pod.terminating || work.remove.includes(pod) || revisionOf(pod) === update.name) continue;
    if (pulls?.waiting.has(pod)) return;
    // Replacing a pod that is unavailable anyway costs nothing.
    if (isDown(pod) || budget-- > 0) work.remove.push(pod);
  }
}
