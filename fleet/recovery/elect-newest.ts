/** The part of `troupe store recover` that keeps all members: it makes the newest copy that responds the primary. */
import { Pending, waitFor } from '../../client/wait-for.js';
import { type Clock, ForegroundClock } from '../../runtime/process/clock.js';
import { commandLine } from '../../server/process/command-line.js';
import { createEtcdRegister } from '../failover/create-etcd-register.js';
import { termAfter } from '../failover/next-step.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { toFleetSource } from '../store/etcd-members.js';
import {
  describeCopies,
  findPrimaryCopy,
  type ManualElection,
  planManualElection,
  type StoreCopy,
  type StoreSurvey,
} from '../store/compare-copies.js';
import { surveyStore } from '../store/store-survey.js';

const POLL_MS = 500;
/** Longer than the failover managers wait for votes, so that a node that is starting is not taken for broken. */
const OBSERVE_MS = 30_000;
/** An election that is undecided for this long after two votes stays so. */
const UNDECIDED_MS = 3_000;
/** Includes a full resync of the replica. */
const RESUME_MS = 300_000;
const SWAP_TRIES_MAX = 40;

/** Resolves when the store works, when its election is stuck, or else after `OBSERVE_MS`. */
export async function observeStore(
  directory: FleetDirectory,
  clock: Clock = new ForegroundClock(),
): Promise<StoreSurvey> {
  const endMs = clock.monotonic() + OBSERVE_MS;
  let stuckSinceMs: number | undefined;
  return waitFor({ deadlineMs: Infinity, intervalMs: POLL_MS, clock }, async () => {
    const survey = await surveyStore(directory);
    const nowMs = clock.monotonic();
    stuckSinceMs = planManualElection(survey) ? (stuckSinceMs ?? nowMs) : undefined;
    const isStuck = stuckSinceMs !== undefined && nowMs - stuckSinceMs >= UNDECIDED_MS;
    return findPrimaryCopy(survey)?.hasReplica || isStuck || nowMs > endMs ? survey : new Pending();
  });
}

export function describeManualElection(
  { compared, newest, doubts }: ManualElection,
  absent: readonly string[],
): string {
  const holder = absent.length > 0 ? ` ${absent.join(' and ')} may have them, and loses them when it returns.` : '';
  const verdict =
    doubts.length > 0
      ? `Acknowledged writes MAY BE MISSING: ${doubts.join('; ')}.${holder}`
      : `Each acknowledged write is on two of the three disks, so ${newest.name} has all of them, unless a disk was restored from a snapshot.`;
  const effect = `${newest.name} will become the Redis primary. Every node remains a member, and none is reset.`;
  return `Compared the copies of the store:\n${describeCopies(compared)}\n${verdict}\n${effect}`;
}

/** Does nothing if the election has ended meanwhile. Resolves when the store accepts writes. */
export async function electNewest(
  plan: ManualElection,
  directory: FleetDirectory,
  clock: Clock = new ForegroundClock(),
): Promise<StoreCopy> {
  await endElection(plan, directory, clock);
  const timeoutMessage = (): string =>
    `${plan.newest.name} was elected, but the store accepts no writes after ${RESUME_MS / 1000} s: run \`${commandLine('status')}\``;
  return waitFor({ deadlineMs: RESUME_MS, intervalMs: POLL_MS, clock, timeoutMessage }, async () => {
    const primary = findPrimaryCopy(await surveyStore(directory));
    return primary?.hasReplica ? primary : new Pending();
  });
}

async function endElection(
  { election, newest }: ManualElection,
  directory: FleetDirectory,
  clock: Clock,
): Promise<void> {
  const register = createEtcdRegister(toFleetSource(directory), clock);
  const swap = async (): Promise<boolean> => {
    const { view, version } = await register.read();
    if (view?.store.kind !== 'election' || view.store.last !== election.last) return true;
    // A further vote may come with a newer copy, which the user has not seen.
    if (Object.keys(view.store.answers).length > Object.keys(election.answers).length) return true;
    return register.swap(version, { ...view, number: view.number + 1, store: termAfter(view.store, newest) });
  };
  let tries = 0;
  await waitFor({ deadlineMs: Infinity, intervalMs: POLL_MS / 5, clock }, async () => {
    if (await swap().catch(() => false)) return undefined;
    if (++tries < SWAP_TRIES_MAX) return new Pending();
    throw new Error('etcd did not accept the new primary: run the command again');
  });
}
