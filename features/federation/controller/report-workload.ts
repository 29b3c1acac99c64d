/** Sums a workload's progress in its members, and writes the status of the hub's object. */
import { keptPodsOf } from '../../../health/replica-counts.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { isForSites } from '../../../schemas/federation/federated-namespace.js';
import type { PlacementProblem } from '../../../schemas/federation/placement.js';
import type { Deployment } from '../../../schemas/meta/object.js';
import type { DeploymentCondition } from '../../../actors/controllers/workloads/deployment-status.js';
import type { Assignment } from './allocation/assignment.js';
import { hasFinished } from './allocation/place-whole.js';
import { totalOf } from './allocation/shares.js';
import type { WorkloadMemory } from './allocation/workload-memory.js';
import type { HubViews } from './hub-views.js';
import type { Member } from './members.js';
import {
  deliveryProblems,
  isAcceptedBy,
  type ObjectResult,
  type ObjectState,
  renderFor,
  retryNoteOf,
  unreachableProblems,
} from './object-plan.js';
import { desiredOf, type Source } from './objects/sources.js';
import { problemWithCause } from './problems.js';
import { reportDuplicatedBatch } from './report-duplicated-batch.js';
import { customWorkloadStatusOf } from './status/custom-workload-status.js';
import { progressDeadlineMs } from './status/deployment-conditions.js';
import { conditionIn, hasRolledOut, type Progress, progressOf } from './status/member-progress.js';
import { combineCounts, describeRollout } from './status/replica-counts.js';
import { RevisionSets } from './status/revision-sets.js';
import { type WorkloadReport, workloadStatusOf } from './status/workload-status.js';
import { writeStatus } from './status/write-status.js';

interface ReportContext {
  readonly views: HubViews;
  readonly memory: WorkloadMemory;
  readonly clock: Clock;
  readonly client: ResourceClient;
  readonly problems: readonly PlacementProblem[];
  readonly stage?: string | undefined;
}

/** An unreachable member's duplicate is skipped. Its share of divided replicas counts as unavailable. */
function progressByMember({ source, renderer, works }: ObjectState, assignment: Assignment): Map<string, Progress> {
  const { mode, shares, members } = assignment;
  const shareOf = (member: Member) =>
    mode === 'Divide' ? (shares.get(member.name)?.replicas ?? 0) : renderFor(renderer, member)?.replicas;
  const counted = members.filter((member) => member.isActive || (mode !== 'Duplicate' && shareOf(member) !== 0));
  return new Map(
    counted.map((member) => {
      const work = member.isActive ? works.get(member.name) : undefined;
      return [member.name, progressOf(source.type, work, renderFor(renderer, member)?.revision, shareOf(member))];
    }),
  );
}

const isSettled = ({ kind, object }: Source, progress: Progress): boolean =>
  hasRolledOut(progress, kind.custom ? 0 : keptPodsOf(object, progress.desired));

/** Their copies are left out of the counts. A fenced member is known to run nothing that counts. */
function silentMembersOf({ mode, members }: Assignment): string[] {
  if (mode !== 'Duplicate') return [];
  return members.filter(({ isActive, isFenced }) => !isActive && !isFenced).map(({ name }) => name);
}

function describeRejectedPods({ works }: ObjectState, members: readonly Member[]): string | undefined {
  const causes = members.flatMap(({ name, isActive }) => {
    const failure = isActive ? conditionIn(works.get(name)?.object?.status, 'ReplicaFailure') : undefined;
    return failure?.reason === 'FailedCreate' ? [[name, String(failure.message)] as const] : [];
  });
  return problemWithCause('FailedCreate', causes, 'pods are rejected by')[0]?.message;
}

function reportOf(state: ObjectState, assignment: Assignment, context: ReportContext): WorkloadReport {
  const { source, works } = state;
  const { mode, shares, members } = assignment;
  const progress = progressByMember(state, assignment);
  const counted = [...progress.values()];
  const ownerWork = mode === 'Whole' ? works.get(members[0]?.name ?? '') : undefined;
  const desired = desiredOf(source);
  const unplaced = mode === 'Divide' ? Math.max(0, desired - totalOf(shares)) : 0;
  const isPlaced = counted.length > 0 || (mode === 'Divide' && desired === 0);
  const isFinished = hasFinished(source, ownerWork);
  const timeouts = [...progress].flatMap(([name, { timeout }]) =>
    timeout === undefined ? [] : [[name, timeout] as const],
  );
  const [halt] = context.problems.filter(({ reason }) => reason === 'RolloutHalted');
  const [timeout] = problemWithCause('RolloutFailed', timeouts, 'the rollout failed in');
  const isInSites = isForSites(context.views.get('namespaces', source.namespace ?? '')?.metadata);
  // An unreachable member whose share has moved elsewhere has nothing left to accept.
  const concerned = members.filter(({ name }) => mode !== 'Divide' || progress.has(name));
  const problems = [
    ...context.problems,
    ...deliveryProblems(state, concerned),
    ...(timeout && !halt ? [timeout] : []),
    ...unreachableProblems(members, isInSites),
  ];
  return {
    desired,
    members: counted,
    unplaced,
    isDuplicated: mode !== 'Divide',
    isInSites,
    isComplete: isFinished || (isPlaced && unplaced === 0 && counted.every((one) => isSettled(source, one))),
    problems: isFinished ? [] : problems,
    failure: (halt ?? timeout)?.message,
    rejection: describeRejectedPods(state, members),
    silentMembers: silentMembersOf(assignment),
    ownerStatus: ownerWork?.object?.status,
    nowMs: context.clock.now(),
  };
}

export async function reportWorkload(
  state: ObjectState,
  assignment: Assignment,
  context: ReportContext,
): Promise<ObjectResult> {
  const { type, kind, object } = state.source;
  const { views, memory, client, stage } = context;
  if (type.endsWith('.batch') && assignment.mode === 'Duplicate' && assignment.members.length > 0) {
    const result = await reportDuplicatedBatch(state, assignment.members, client, context.clock.now());
    return { ...result, problems: [...context.problems, ...result.problems], stage, recheckMs: memory.recheckMs };
  }
  const report = reportOf(state, assignment, context);
  const active = assignment.members.flatMap(({ name, isActive }) => (isActive && state.works.get(name)) || []);
  const status = kind.custom
    ? customWorkloadStatusOf(state.source, active, report)
    : workloadStatusOf(type, object, report);
  const owned = type === 'deployments.apps' && views.by('replicaSets', 'owner', object.metadata.uid);
  const sets = owned ? new RevisionSets(object as Deployment, owned) : undefined;
  const next = { ...object, metadata: sets?.metadata ?? object.metadata, status };
  const invalid = status ? await writeStatus(client, kind, object, next) : [];
  if (sets) {
    await sets.write(client, combineCounts(report), report.nowMs);
    const deadlineMs = progressDeadlineMs(
      object as Deployment,
      (status as { conditions: DeploymentCondition[] }).conditions,
    );
    if (deadlineMs !== undefined) memory.recheckAfter(deadlineMs - report.nowMs + 1_000);
  }
  const described = type.endsWith('.batch') ? 'waiting for its member' : describeRollout(report);
  const progress = report.isComplete
    ? undefined
    : `${stage ? `stage ${stage}: ` : ''}${described}${retryNoteOf(active)}`;
  const reachable = assignment.members.filter(({ isActive }) => isActive);
  // `report.members` also has the unreachable members that no other stands in for.
  const isPlaced = report.unplaced === 0 && reachable.length === report.members.length;
  const isAccepted = report.isComplete || (isPlaced && isAcceptedBy(state, reachable));
  return { problems: [...report.problems, ...invalid], progress, isAccepted, stage, recheckMs: memory.recheckMs };
}
