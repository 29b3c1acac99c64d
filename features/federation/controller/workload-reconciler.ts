/** Places one workload: decides its Allocation, commits it, writes the Works and reports the status. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { Allocation, AllocationSpec } from '../../../schemas/federation/allocation.js';
import { WORK_TYPE } from '../../../schemas/federation/work.js';
import { decodeResourceVersion } from '../../../schemas/meta/resource-version.js';
import { inBatches } from '../../../actors/controllers/in-batches.js';
import { allocationOf, commitAllocation, modeOf, startingShares } from './allocation/allocation-record.js';
import { type Assignment, assignmentOf, awaitsReplacement } from './allocation/assignment.js';
import type { Auctions } from './allocation/auctions.js';
import { recordClaimHomes } from './allocation/claim-homes.js';
import type { FailoverTimers } from './allocation/failover-timers.js';
import { mayRun, placeWhole } from './allocation/place-whole.js';
import { ReplicaDivision } from './allocation/replica-division.js';
import { Reservations } from './allocation/reservations.js';
import { storedShares } from './allocation/shares.js';
import { duplicateProblems } from './allocation/whole-duplicates.js';
import { WorkloadMemory } from './allocation/workload-memory.js';
import type { Decision, WorkloadState } from './allocation/workload-state.js';
import type { FederationPorts } from './federation-controller.js';
import type { HubViews } from './hub-views.js';
import type { Member } from './members.js';
import { type ObjectResult, type ObjectState, renderFor, workWritesOf } from './object-plan.js';
import { admitOverrides } from './objects/admit-overrides.js';
import { Renderer } from './objects/renderer.js';
import { desiredOf, type Source } from './objects/sources.js';
import { deleteWork, stopWrite } from './objects/work-writes.js';
import { deselectionProblems, RemovalPace } from './removal-pace.js';
import { reportWorkload } from './report-workload.js';
import { rolloutStepOf, targetsOf } from './workload-targets.js';

interface Dependencies extends Pick<FederationPorts, 'storeGenerationOf'> {
  readonly views: HubViews;
  readonly auctions: Auctions;
  readonly timers: FailoverTimers;
  readonly clock: Clock;
}

export class WorkloadReconciler {
  readonly #memories = new Map<string, WorkloadMemory>();
  readonly #paces = new WeakMap<WorkloadMemory, { readonly pace: RemovalPace; readonly generation?: number }>();
  readonly #approved = new WeakMap<object, Renderer>();
  readonly #reservations: Reservations;

  constructor(private readonly deps: Dependencies) {
    this.#reservations = new Reservations(deps.auctions, deps.views);
  }

  forget(id: string): void {
    this.#memories.delete(id);
    this.deps.auctions.settle(id, () => true);
  }

  async reconcile(state: ObjectState, client: ResourceClient): Promise<ObjectResult> {
    const [{ views, auctions, timers, clock }, reservations] = [this.deps, this.#reservations];
    const { source, scope, works, renderer } = state;
    const withheld = [...works.values()].filter(({ isWithheld }) => isWithheld);
    if (withheld.length > 0) {
      await inBatches(withheld, (work) => deleteWork(work)(client));
      return { problems: [], progress: 'looking for its member after a restore of the hub' };
    }
    const memory = this.#memories.get(source.id) ?? new WorkloadMemory(clock);
    this.#memories.set(source.id, memory);
    memory.recheckMs = Infinity;
    const [allocation, [placement]] = [allocationOf(views, source), scope.placements];
    const mode = placement ? modeOf(state, placement, allocation) : (allocation?.spec.mode ?? 'Duplicate');
    const shares = startingShares(allocation, mode, works);
    reservations.settle(state, shares);
    const report = { views, memory, clock, client };
    // Without a Placement, the members keep what they have.
    if (!placement) {
      reservations.hold(state, shares, new Map());
      await inBatches(
        workWritesOf(state, new Map(), () => true),
        (write) => write(client),
      );
      const members = Array.from(works.keys(), (name) => views.member(name)!);
      const kept = { mode, shares, members, isAutoscaled: false };
      return { ...(await reportWorkload(state, kept, { ...report, problems: [] })), isAccepted: false };
    }
    const isJob = source.type === 'jobs.batch';
    const policy = mode === 'Whole' || isJob ? undefined : placement.spec.rollout;
    const approved = policy && this.#approvedOf(state, allocation);
    if (approved) memory.recheckAfter(await admitOverrides(approved, state, client, clock.monotonic()));
    const manifestFor = (member: Member) => {
      const current = renderFor(renderer, member);
      return (
        !approved || works.get(member.name)?.revision === current?.revision ? current : renderFor(approved, member)
      )?.manifest;
    };
    const workload = {
      ...state,
      placement,
      selected: scope.members,
      shares,
      views,
      auctions,
      timers,
      memory,
      manifestFor,
    };
    const decision = await this.#decide(workload, mode, allocation);
    const [owner] = mode === 'Whole' ? decision.shares.keys() : [];
    const hasMoved = owner !== undefined && decision.shares !== shares;
    // At once, while the claims' records are still those that the decision has seen.
    if (owner) await recordClaimHomes(client, workload, owner, hasMoved);
    // A member that has left and rejoined may still run the workload without a Work.
    for (const name of hasMoved ? shares.keys() : [])
      if (views.member(name)?.isFenced && !state.allWorks.some(({ member }) => member === name))
        await stopWrite(source, name)(client);
    const assignment = assignmentOf(workload, mode, decision);
    const recorded = allocation?.spec.failures ?? [];
    const hasLeft = (name: string): boolean => !views.member(name);
    const step = approved && rolloutStepOf(state, assignment, { approved, policy, recorded, hasLeft });
    const spec: AllocationSpec = {
      type: source.type,
      uid: source.object.metadata.uid,
      placement: placement.metadata.name,
      mode,
      clusters: storedShares(decision.shares),
      storeGeneration: hasMoved ? await this.deps.storeGenerationOf(source.type) : generationOf(source, allocation),
      ...(approved && { approved: (step?.isApproved ? renderer : approved).version }),
      ...(step?.failures.length && { failures: step.failures }),
    };
    await commitAllocation(client, views, source, spec, decision.auction);
    const targets = targetsOf(state, assignment, step && { approved: approved!, step });
    if (mode === 'Whole') for (const name of targets.keys()) if (!mayRun(workload, name)) targets.delete(name);
    reservations.hold(state, decision.shares, targets);
    // A deselected member keeps its Job, which would otherwise run again when the member is selected again.
    const isKept = (isJob && mode === 'Duplicate') || awaitsReplacement(workload, assignment);
    const leaving = mode === 'Duplicate' ? [...works.keys()].filter((name) => !targets.has(name)) : [];
    const held = this.#hold(workload, leaving, isKept);
    const writes = workWritesOf(state, targets, ({ member }) => isKept || held.has(member));
    await inBatches(writes, (write) => write(client));
    const problems = [...(step?.problems ?? []), ...decision.problems, ...deselectionProblems(held)];
    const result = await reportWorkload(state, assignment, { ...report, problems, stage: step?.stage });
    // The result describes the Works before these writes, and a revision does not cover the replicas.
    return writes.length > 0 ? { ...result, isAccepted: false } : result;
  }

  /** The deselected members that keep their duplicates for now, although the replacements are ready. */
  #hold({ memory, selected, placement }: WorkloadState, leaving: readonly string[], isKept: boolean): Set<string> {
    const { generation } = placement.metadata;
    if (leaving.length === 0 || !this.#paces.has(memory))
      this.#paces.set(memory, { pace: new RemovalPace(this.deps.clock), generation });
    const { pace, generation: earlier } = this.#paces.get(memory)!;
    const removals = isKept ? [] : leaving.map((name) => ({ name, isDelayed: generation === earlier }));
    const { held, recheckMs } = pace.hold(removals, selected.size, placement.spec.rollout);
    memory.recheckAfter(recheckMs);
    return held;
  }

  /** The first version is approved at once, because no member has an earlier one to keep. */
  #approvedOf({ source, renderer }: ObjectState, allocation: Allocation | undefined): Renderer {
    const version = allocation?.spec.approved;
    if (!version) return renderer;
    const approved = this.#approved.get(version) ?? new Renderer(source.kind, version);
    this.#approved.set(version, approved);
    return approved;
  }

  async #decide(state: WorkloadState, mode: Assignment['mode'], allocation: Allocation | undefined): Promise<Decision> {
    const { source, shares, selected } = state;
    if (mode === 'Duplicate') return { shares, problems: duplicateProblems(state) };
    if (selected.size === 0) return { shares, problems: [] };
    if (mode === 'Divide') return new ReplicaDivision(state, desiredOf(source)).decide();
    const { storeGenerationOf } = this.deps;
    const isFromEarlierGeneration = generationOf(source, allocation) < (await storeGenerationOf(source.type));
    return placeWhole(state, { isFromEarlierGeneration, worksGeneration: await storeGenerationOf(WORK_TYPE) });
  }
}

const generationOf = ({ object }: Source, allocation: Allocation | undefined): number =>
  allocation?.spec.storeGeneration ?? decodeResourceVersion(object.metadata.resourceVersion)?.storeGeneration ?? 0;
