/**
 * Chooses the one member of a workload that must not run twice. Silence does not prove that pods have stopped, so the
 * workload moves only when an operator has fenced its member.
 */
import { workNameOf } from '../../../../schemas/federation/allocation.js';
import type { PlacementProblem } from '../../../../schemas/federation/placement.js';
import type { Member } from '../members.js';
import { desiredOf, type Source } from '../objects/sources.js';
import type { WorkItem } from '../objects/work-view.js';
import { sharedClaimsOf } from '../objects/workload-pods.js';
import { problemOf } from '../problems.js';
import { conditionIn } from '../status/member-progress.js';
import { claimHomesOf, claimProblem } from './claim-homes.js';
import { tieBreakOf } from './division.js';
import { REPLICAS_PER_STEP } from './shares.js';
import { biddersOf, type Decision, type WorkloadState } from './workload-state.js';

export interface StoreHistory {
  /** The workload was created or last placed before the hub's store was restarted, which may have been a restore. */
  readonly isFromEarlierGeneration: boolean;
  readonly worksGeneration: number;
}

/** Nothing reports that a claim's record was deleted. */
const CLAIM_RECHECK_MS = 30_000;

/** The last two decide the result before the Job's pods have stopped. */
const JOB_RESULTS = ['Complete', 'Failed', 'SuccessCriteriaMet', 'FailureTarget'];

/** A Job's result is recorded in its Work and in the hub's Job. Either one keeps it from running again. */
export const hasFinished = ({ type, object }: Source, work: WorkItem | undefined): boolean =>
  type === 'jobs.batch' &&
  [object['status'], work?.object?.status].some((status) =>
    JOB_RESULTS.some((result) => conditionIn(status, result)?.status === 'True'),
  );

/** The unfenced members that may still run the workload or an earlier one of its name, apart from `owner`. */
const predecessorsOf = ({ allWorks, works, views }: WorkloadState, owner: string | undefined): string[] =>
  allWorks
    .filter((work) => work.member !== owner || work !== works.get(owner))
    .map(({ member }) => member)
    .filter((name) => views.member(name)?.isFenced === false);

/**
 * A Work is created only when no earlier copy can run. A finished Job gets one only in a member that has rejoined and
 * still has it, so that deleting it reaches that member.
 */
export function mayRun(state: WorkloadState, owner: string): boolean {
  if (state.works.has(owner)) return true;
  const { source, views } = state;
  const isLeftover = views.member(owner)?.lostWorks?.includes(workNameOf(source.type, source.key)) === true;
  return (isLeftover || !hasFinished(source, undefined)) && predecessorsOf(state, owner).length === 0;
}

/** A Job makes progress with one pod at a time, and a CronJob has no pods yet. */
function sizeOf(source: Source): { count: number; countMin: number; pods: number } {
  const [{ type }, { spec }] = [source, source.object];
  const job = spec.jobTemplate?.spec ?? spec;
  const wanted = type.endsWith('.batch')
    ? Math.min(job.parallelism ?? 1, job.completions ?? Infinity)
    : desiredOf(source);
  const count = Math.min(REPLICAS_PER_STEP, Math.max(1, wanted));
  const pods = type === 'cronjobs.batch' || spec.suspend ? 0 : Math.min(count, wanted);
  return { count, countMin: type.endsWith('.batch') ? 1 : count, pods };
}

/** Between its Jobs, a CronJob without claims has nothing to lose. Its next member waits until this one has deleted it. */
function mayLeave({ source: { type, kind, manifest }, selected, views, works }: WorkloadState, owner: string): boolean {
  if (type !== 'cronjobs.batch' || selected.has(owner) || !views.member(owner)?.isActive) return false;
  return sharedClaimsOf(kind, manifest).length === 0 && !works.get(owner)?.object?.status?.['active'];
}

const waitFor = (members: readonly string[], what: string): PlacementProblem[] =>
  problemOf('WaitingForFence', members, (names) => `${names} ${what}; wait for the member, or fence it`);

export async function placeWhole(state: WorkloadState, history: StoreHistory): Promise<Decision> {
  const { source, shares, views, selected, works, memory } = state;
  const [owner] = shares.keys();
  if (hasFinished(source, works.get(owner ?? ''))) return { shares, problems: [] };
  // A restored hub may have lost that the owner once had the Work, and that it has moved on since. A deselected
  // owner could not report in a bid that it still runs the workload, as one does that has left and rejoined.
  if (owner !== undefined && history.isFromEarlierGeneration && selected.has(owner) && !works.has(owner))
    return placeWhole({ ...state, shares: new Map() }, history);
  if (owner !== undefined && !views.member(owner)?.isFenced && !mayLeave(state, owner)) {
    memory.resetBackOff();
    return { shares, problems: ownerProblems(state, owner) };
  }
  const predecessors = waitFor(predecessorsOf(state, owner), 'may still run an earlier copy');
  if (predecessors.length > 0) return { shares, problems: predecessors };
  const unfenced = [...selected.values()].filter(({ isFenced }) => !isFenced);
  const mayBeRestored = history.isFromEarlierGeneration || unfenced.some(({ isHeld }) => isHeld);
  const isUnknown = ({ isHeld, storeGeneration }: Member) => isHeld || storeGeneration !== history.worksGeneration;
  // For a new workload, a member that was offline before the restart is skipped, or it would hold up every Job.
  const isSuspect = (member: Member) => isUnknown(member) && (mayBeRestored || !member.wasOffline);
  const unknown = unfenced.filter(isSuspect).map(({ name }) => name);
  const problems = waitFor(unknown, 'may run a copy that the hub lost when its store was restarted or restored');
  return problems.length > 0 ? { shares, problems } : auctionWhole(state, mayBeRestored);
}

function ownerProblems(state: WorkloadState, owner: string): PlacementProblem[] {
  const { views, selected, works } = state;
  if (!views.member(owner)) {
    const message = `${owner} has left the federation and may still run it; delete its Allocation to place it again`;
    return [{ reason: 'ClusterLeft', message }];
  }
  if (!selected.has(owner)) {
    const message = `it stays unchanged in ${owner}, which is no longer selected; fence the member or recreate the workload`;
    return [{ reason: 'WaitingForFence', message }];
  }
  if (!works.has(owner)) return waitFor(predecessorsOf(state, owner), 'may still run an earlier copy');
  const elsewhere = claimHomesOf(state).filter(({ member }) => member !== owner);
  if (elsewhere.length > 0) state.memory.recheckAfter(CLAIM_RECHECK_MS);
  return elsewhere.map((home) => claimProblem(home, `but the workload runs in ${owner}`));
}

async function auctionWhole(state: WorkloadState, needsAllBids: boolean): Promise<Decision> {
  const { source, shares, memory, auctions } = state;
  const { count, countMin, pods } = sizeOf(source);
  const offer = biddersOf(state, new Map());
  const message = `no member has room for ${countMin === 1 ? 'a pod' : `all ${count} pods`}; run troupe explain-placement`;
  const [home] = claimHomesOf(state);
  const problem = home
    ? claimProblem(home, 'which is unreachable or has no room')
    : { reason: 'Unschedulable', message };
  const unplaced = { shares, problems: [problem] };
  const inputs = [source.object.metadata.generation, ...offer.bidders.map(({ name }) => name)].join();
  if (!memory.mayHoldAuction(inputs)) return unplaced;
  const auction = await auctions.hold(source.id, { ...offer, count, countMin, isWhole: true });
  const tieBreak = (name: string) => tieBreakOf(source.object.metadata.uid, name);
  const homes = claimHomesOf(state); // Another workload may have recorded one meanwhile.
  // A member that already has the object wins, so that no second copy starts beside it.
  const [best] = [...auction.bids]
    .filter(([name, { fits, exists }]) => exists || (fits >= countMin && homes.every(({ member }) => member === name)))
    .sort(([a, x], [b, y]) => Number(y.exists) - Number(x.exists) || y.fits - x.fits || tieBreak(b) - tieBreak(a));
  if (!best || (needsAllBids && auction.bids.size < offer.bidders.length))
    return { ...unplaced, auction: auction.close(new Map()) };
  const [name, { fits }] = best;
  const recorded = auction.close(new Map([[name, count]]), new Map([[name, pods]]));
  return { shares: new Map([[name, { name, replicas: count, weight: fits }]]), auction: recorded, problems: [] };
}
