/** Runs one workload in each selected site, in the stages of its rollout, and reports their combined status. */
import { isPastDeadline } from '../../../../health/workload-health.js';
import { withoutMarks } from '../../../../migrations/readers/features/federation/controller/sites/without-marks.js';
import type { Clock } from '../../../../runtime/process/clock.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import type { AllocationSpec } from '../../../../schemas/federation/allocation.js';
import { selectorText } from '../../../../schemas/meta/label-selector.js';
import type { Job } from '../../../../schemas/meta/object.js';
import { allocationOf, commitAllocation } from '../allocation/allocation-record.js';
import type { Assignment } from '../allocation/assignment.js';
import { WorkloadMemory } from '../allocation/workload-memory.js';
import { batchFailures } from '../batch-failures.js';
import type { Member } from '../members.js';
import { deliveryProblems, isAcceptedBy, type ObjectResult, type ObjectState, renderFor } from '../object-plan.js';
import { Renderer, RETAINING, retaining } from '../objects/renderer.js';
import { isMemberScaled } from '../objects/sources.js';
import type { WorkItem } from '../objects/work-view.js';
import type { Target } from '../objects/work-writes.js';
import { deselectionProblems } from '../removal-pace.js';
import { reportWorkload } from '../report-workload.js';
import { conditionIn } from '../status/member-progress.js';
import { writeStatus } from '../status/write-status.js';
import { rolloutStepOf, targetsOf } from '../workload-targets.js';
import { admitSiteOverrides } from './admit-site-overrides.js';
import { cronJobStatusOf, jobStatusOf } from './batch-status.js';
import { asWorks, type CopyState, namesInSite, isDeselected, isRemovable, writeCopies } from './copy-plan.js';
import type { CopyTarget } from './copy-writer.js';
import { withConfigMarks } from './config-marks.js';
import { deferJob } from './defer-job.js';
import { outsideQueues } from './deferred-queue.js';

const approvedRenderers = new WeakMap<object, Renderer>();

export async function copyWorkload(state: CopyState, client: ResourceClient, clock: Clock): Promise<ObjectResult> {
  const { source, scope, renderer, views, writer } = state;
  const memory = new WorkloadMemory(clock);
  const isAutoscaled =
    isMemberScaled(source) || views.has('autoscalers', 'target', `${source.kind.kind}/${source.key}`);
  const members = [...scope.members.values()];
  const assignment: Assignment = { mode: 'Duplicate', shares: new Map(), members, isAutoscaled };
  const adjust = (work: WorkItem): WorkItem => ({
    ...work,
    memberOwnsReplicas: isAutoscaled || work.memberOwnsReplicas,
    ...(isExcused(state, work, memory, clock.now()) && { object: undefined }),
  });
  const [placement] = scope.placements;
  const policy = source.type === 'jobs.batch' ? undefined : placement?.spec.rollout;
  const allocation = allocationOf(views, source);
  const approved = policy && approvedOf(state, allocation?.spec);
  if (approved?.version.overrides.length)
    memory.recheckAfter(await admitSiteOverrides(approved, state, client, clock.monotonic()));
  const recorded = allocation?.spec.failures ?? [];
  // A rejected dry run counts only if the site has already halted the rollout with this revision. The real write is then
  // retried when the site returns.
  const affectsRollout = (site: string): boolean =>
    !writer.wasDryRun(site) ||
    recorded.some(({ name, revision }) => name === site && revision === writer.rejectionIn(site)?.revision);
  const before = asWorks(state, adjust, affectsRollout);
  const step = approved && rolloutStepOf(before, assignment, { approved, policy, recorded });
  const latest = step?.isApproved ? renderer : approved;
  if (placement) {
    const spec: AllocationSpec = {
      type: source.type,
      uid: source.object.metadata.uid,
      placement: placement.metadata.name,
      mode: 'Duplicate',
      clusters: [],
      storeGeneration: 0,
      ...(latest && { approved: latest.version }),
      ...(step?.failures.length && { failures: step.failures }),
    };
    await commitAllocation(client, views, source, spec, undefined);
  }
  const wanted = targetsOf(before, assignment, step && { approved: approved!, step });
  const targetOf = (member: Member): CopyTarget => copyTargetOf(state, member, wanted.get(member.name)!, latest);
  const targets = members.filter(({ isActive }) => isActive).map(targetOf);
  const dryRuns = dryRunsOf(state, targetOf);
  const { removed, problems } = removalsOf(state, memory);
  const due = outsideQueues(state, targets);
  problems.push(...due.waiting);
  memory.recheckAfter(await writeCopies(state, [...due.targets, ...dryRuns], removed, client));
  const after = asWorks(state, adjust);
  // A rejection changes no view, but may halt the rollout.
  const isNews = ({ member, rejection }: WorkItem): boolean =>
    affectsRollout(member) && rejection !== before.works.get(member)?.rejection;
  if (after.allWorks.some(isNews)) memory.recheckAfter(0);
  if (source.type.endsWith('.batch')) {
    const result = await reportBatch(after, client, (job) => deferJob(state, job, client, clock.now()));
    return { ...result, problems: [...problems, ...result.problems], recheckMs: memory.recheckMs };
  }
  const report = {
    views,
    memory,
    clock,
    client,
    problems: [...(step?.problems ?? []), ...problems],
    stage: step?.stage,
  };
  return reportWorkload(after, assignment, report);
}

/**
 * The copy of an offline site is not touched: its controller would replace the pods that still run there. A dry run
 * checks the current version at once, whatever the stage, so that no release counts as accepted before that.
 */
function dryRunsOf(state: CopyState, targetOf: (member: Member) => CopyTarget): CopyTarget[] {
  const offline = [...state.scope.members.values()].filter(({ isActive }) => !isActive);
  const dryRuns = offline.map((member) => {
    const rendered = renderFor(state.renderer, member);
    return { ...targetOf(member), rendered, nameInSite: namesInSite(state, member, rendered), isDryRun: true };
  });
  return state.source.type === 'jobs.batch' ? outsideQueues(state, dryRuns).targets : dryRuns;
}

function removalsOf(state: CopyState, memory: WorkloadMemory) {
  const { source, scope, copies, pace } = state;
  const { sites = {}, rollout } = scope.placements[0]?.spec ?? {};
  const leaving = [...copies.values()].filter((copy) => isDeselected(state, copy) && isRemovable(source, copy));
  const removals = leaving.map(({ site, selector }) => ({ name: site, isDelayed: selector === selectorText(sites) }));
  const { held, recheckMs } = pace.hold(removals, scope.members.size, rollout);
  memory.recheckAfter(recheckMs);
  return {
    removed: leaving.filter(({ site }) => !held.has(site)),
    problems: deselectionProblems(held),
  };
}

/**
 * A Deployment's copy exceeds its progress deadline while its site is offline, which is no failure of the version. After
 * its return, the site gets the whole time again.
 */
function isExcused({ source, views }: CopyState, work: WorkItem, memory: WorkloadMemory, nowMs: number): boolean {
  if (!isPastDeadline(conditionIn(work.object?.status, 'Progressing'))) return false;
  const returnedAtMs = views.member(work.member)!.isActive ? (views.returnedAtMs.get(work.member) ?? 0) : Infinity;
  const leftMs = returnedAtMs + source.object['spec'].progressDeadlineSeconds * 1_000 - nowMs;
  if (leftMs > 0) memory.recheckAfter(leftMs);
  return leftMs > 0;
}

/** The first version is approved at once, because no site has an earlier one to keep. */
function approvedOf(state: CopyState, spec: AllocationSpec | undefined): Renderer {
  const { source, renderer } = state;
  if (!spec?.approved) return renderer;
  const approved =
    approvedRenderers.get(spec.approved) ?? new Renderer(source.kind, withConfigMarks(spec.approved, state));
  approvedRenderers.set(spec.approved, approved);
  return approved;
}

function copyTargetOf(state: CopyState, member: Member, target: Target, latest: Renderer | undefined): CopyTarget {
  const [copy, approved] = [state.copies.get(member.name), latest && renderFor(latest, member)];
  // Only a site that has an abandoned version keeps it until its turn. One that has missed an approval catches up.
  const revisions = [approved?.revision, latest && renderFor(withoutMarks(latest), member)?.revision];
  const isAbandoned = copy && !revisions.includes(copy.revision) && revisions.includes(copy.approvedRevision);
  const caughtUp = approved && copy?.revision.endsWith(RETAINING) ? retaining(approved) : approved;
  const rendered = target.rendered ?? (isAbandoned ? undefined : caughtUp);
  return {
    site: member.name,
    rendered,
    replicas: (target.memberOwnsReplicas && copy?.object.replicas) || target.replicas,
    scaledFrom: target.memberOwnsReplicas ? (target.replicas ?? copy?.scaledFrom) : undefined,
    approvedRevision: approved?.revision,
    selector: selectorText(state.scope.placements[0]!.spec.sites!),
    nameInSite: namesInSite(state, member, rendered),
  };
}

async function reportBatch(
  state: ObjectState,
  client: ResourceClient,
  defer: (job: Job) => Promise<void>,
): Promise<ObjectResult> {
  const { source, scope, works } = state;
  const { type, kind, object } = source;
  const members = [...scope.members.values()];
  const online = members.filter(({ isActive }) => isActive);
  const statuses = online.map(({ name }) => works.get(name)?.object?.status ?? {});
  const status = type === 'jobs.batch' ? jobStatusOf(object as Job, statuses) : cronJobStatusOf(object, statuses);
  if (type === 'jobs.batch') await defer({ ...object, status } as Job);
  const invalid = await writeStatus(client, kind, object, { ...object, status });
  // A Job is never updated, and a finished one may have no copies.
  const isAccepted = type === 'jobs.batch' ? undefined : isAcceptedBy(state, online);
  const problems = [...deliveryProblems(state, members), ...batchFailures(state, online, true), ...invalid];
  return { problems, progress: undefined, isAccepted };
}
