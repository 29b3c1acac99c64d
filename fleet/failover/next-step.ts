/** What a keeper does next, by the view, what it sees, and the time. Nothing here waits or asks: the keeper looks again after each step. */
import type { Answer, Election, FleetView, Holding, Mark, Reign } from './view.js';
import { chooseMaster } from './choose-master.js';
import { keeperTimes, ownerEndsMs } from './keeper-times.js';
import type { StoreServerSight } from './store-server.js';

const MEMBERS_MAX = 3;

export interface Sight {
  readonly me: string;
  /** All control machines; the first begins the fleet. */
  readonly machines: readonly string[];
  /** This machine is about to be switched off. */
  readonly isLeaving?: boolean;
  /** This machine has the store's address. */
  readonly isServing: boolean;
  /** This machine's Redis; undefined while it doesn't answer. */
  readonly server: StoreServerSight | undefined;
  /** For how long it has not answered; `Infinity` if it is known to be gone. */
  readonly serverSilentMs: number;
  readonly apiSilentMs: number;
  /** For how long this keeper has known the beat that the view has. */
  readonly storeStaleMs: number;
  readonly apiStaleMs: number;
  /** For how long the view's number has been what it is. */
  readonly viewAgeMs: number;
  /** For how long this keeper has known the last election, or what came of it. */
  readonly fenceAgeMs: number;
  /** For how long the voter has answered without a break. */
  readonly voterBackMs: number;
  /** Since this keeper has beaten. */
  readonly beatAgeMs: number;
}

/** What is done to this machine's Redis. */
export type Deed =
  /** It follows nobody, and takes no writes. */
  | { readonly kind: 'detach' }
  | { readonly kind: 'follow'; readonly master: string }
  | { readonly kind: 'promote' }
  | { readonly kind: 'mark'; readonly mark: Mark }
  /** Whether it refuses writes while nobody copies from it. */
  | { readonly kind: 'guard'; readonly isOn: boolean };

export interface Step {
  readonly deed?: Deed | undefined;
  /** What to vote for. */
  readonly view?: FleetView | undefined;
  /** Addresses that this machine may have if the vote succeeds. All others are given back before the vote. */
  readonly holds: readonly ('store' | 'api')[];
}

export function nextStep(view: FleetView | undefined, sight: Sight): Step {
  if (!view) return { view: founded(sight), holds: [] };
  const { deed, store, mayServe = false } = storeStep(view, sight);
  const api = nextApi(view.api, sight);
  const members = mayServe ? nextMembers(view.members, sight) : view.members;
  const number = view.number + (store !== undefined && store.kind !== view.store.kind ? 1 : 0);
  const isChanged = store !== undefined || api !== view.api || members !== view.members;
  return {
    deed,
    view: isChanged ? { number, members, store: store ?? view.store, api } : undefined,
    holds: [...(mayServe ? (['store'] as const) : []), ...(api?.owner === sight.me ? (['api'] as const) : [])],
  };
}

/** Data that belongs to a fleet whose view is gone is for a person to judge. */
function founded({ me, machines, server }: Sight): FleetView | undefined {
  if (me !== machines[0] || !server || server.mark) return undefined;
  return {
    number: 1,
    members: [me],
    store: { kind: 'reign', owner: me, beat: 0, basis: 0, isOpen: false, fenceMs: 0 },
  };
}

interface StoreStep {
  readonly deed?: Deed | undefined;
  readonly store?: Reign | Election | undefined;
  readonly mayServe?: boolean;
}

function storeStep(view: FleetView, sight: Sight): StoreStep {
  const { store } = view;
  if (store.kind === 'election') return elect(view, store, sight);
  if (store.owner !== sight.me) return follow(view, store, sight);
  return handsOver(view, sight) ? { store: electionAfter(view, store) } : reign(view, store, sight);
}

/** Whoever leaves gives up as soon as another one has all that it has. */
const handsOver = ({ number, members }: FleetView, { isLeaving, server }: Sight): boolean =>
  isLeaving === true &&
  server?.role === 'master' &&
  server.mark?.term === number &&
  server.followers.some((name) => members.includes(name));

function reign(view: FleetView, store: Reign, sight: Sight): StoreStep {
  const { server } = sight;
  const isDue = sight.beatAgeMs >= keeperTimes.beatEveryMs;
  const beat = { ...store, beat: store.beat + 1 };
  const isFenceOver = sight.fenceAgeMs >= store.fenceMs;
  if (!server) {
    if (sight.serverSilentMs >= keeperTimes.silentMaxMs) return { store: electionAfter(view, store) };
    return { store: isDue ? beat : undefined, mayServe: sight.isServing && isFenceOver };
  }
  const term = server.mark?.term ?? 0;
  const isOn = needsGuard(view.members, sight);
  const guard = isOn === server.isGuarded ? undefined : ({ kind: 'guard', isOn } as const);
  const mark = { kind: 'mark', mark: { term: view.number, stream: server.stream } } as const;
  if (server.role === 'master' && term === view.number) {
    // Redis names its stream anew when the first other one copies from it.
    const isNamed = server.mark?.stream === server.stream;
    const next = isFenceOver ? { ...beat, fenceMs: 0 } : beat;
    // Whoever may have the address now doesn't wait with it for the next beat.
    const isVoting = isDue || (isFenceOver && !sight.isServing);
    const deed = guard ?? (isNamed ? undefined : mark);
    return { deed, store: isVoting ? next : undefined, mayServe: isFenceOver };
  }
  // Other data than was elected, or the same after a restart, from which all others would have to copy anew.
  if (term !== store.basis) return { store: electionAfter(view, store) };
  if (guard) return { deed: guard };
  if (server.role !== 'master') return { deed: { kind: 'promote' } };
  if (!store.isOpen) return { store: { ...beat, isOpen: true } };
  if (!server.isOnDisk) return { store: isDue ? beat : undefined };
  return { deed: mark, store: isDue ? beat : undefined };
}

function follow(view: FleetView, store: Reign, sight: Sight): StoreStep {
  const { server, storeStaleMs, voterBackMs } = sight;
  if (storeStaleMs >= keeperTimes.suspectMs && voterBackMs >= keeperTimes.voterBackMs)
    return { store: electionAfter(view, store, Math.max(0, ownerEndsMs - storeStaleMs)) };
  // It may be the next master, and has no time for that then.
  if (server?.follows === store.owner && !server.isGuarded && view.members.length === MEMBERS_MAX)
    return { deed: { kind: 'guard', isOn: true } };
  if (!server || server.follows === store.owner) return {};
  if (store.isOpen) return { deed: { kind: 'follow', master: store.owner } };
  return isDetached(server) ? {} : { deed: { kind: 'detach' } };
}

function elect(view: FleetView, store: Election, sight: Sight): StoreStep {
  const { me, server } = sight;
  if (server && !isDetached(server)) return { deed: { kind: 'detach' } };
  const isPatient = sight.viewAgeMs >= keeperTimes.patienceMs;
  // What it has copied, and may have confirmed, would be gone after a crash.
  const mayAnswer = server && (server.isOnDisk || isPatient) && view.members.includes(me);
  const answers = mayAnswer && !store.answers[me] ? { ...store.answers, [me]: answerOf(server) } : store.answers;
  const isComplete = Object.keys(answers).length === view.members.length;
  const chosen = chooseMaster({ ...store, answers }, isComplete || isPatient);
  if (chosen) {
    const { name: owner, term: basis } = chosen;
    return { store: { kind: 'reign', owner, beat: 0, basis, isOpen: false, fenceMs: store.fenceMs } };
  }
  return answers === store.answers ? {} : { store: { ...store, answers } };
}

const answerOf = ({ mark, offset }: StoreServerSight): Answer => ({
  term: mark?.term ?? 0,
  ...(offset === undefined ? {} : { offset }),
});

const isDetached = ({ role, follows }: StoreServerSight): boolean => role === 'follower' && follows === undefined;

/** An owner that gives up has given its address back before. */
const electionAfter = ({ number }: FleetView, { basis, owner, fenceMs }: Reign, endsMs = fenceMs): Election => ({
  kind: 'election',
  last: number,
  basis,
  deposed: owner,
  fenceMs: endsMs,
  answers: {},
});

/** Whoever has a gateway that answers may have the API's address, once nobody else has it. */
function nextApi(api: Holding | undefined, sight: Sight): Holding | undefined {
  const { me, isLeaving, apiSilentMs, apiStaleMs, voterBackMs, beatAgeMs } = sight;
  if (api?.owner === me) {
    if (apiSilentMs >= (isLeaving ? keeperTimes.apiLeavesMs : keeperTimes.apiSilentMaxMs)) return undefined;
    return beatAgeMs >= keeperTimes.beatEveryMs ? { owner: me, beat: api.beat + 1 } : api;
  }
  const isFree = !api || (apiStaleMs >= ownerEndsMs && voterBackMs >= keeperTimes.voterBackMs);
  return isFree && !isLeaving && apiSilentMs === 0 ? { owner: me, beat: 0 } : api;
}

/** One at a time, and only who has a copy, so that the data of any two members always has what was confirmed. */
function nextMembers(members: readonly string[], sight: Sight): readonly string[] {
  const gone = members.find((name) => !sight.machines.includes(name));
  if (gone !== undefined) return members.filter((name) => name !== gone);
  const next = joining(members, sight);
  const isReady = members.length + 1 < MEMBERS_MAX || sight.server?.isGuarded;
  return next !== undefined && isReady ? [...members, next] : members;
}

/**
 * With two machines the death of one would stop all writes; with three, a write that nobody else has would be lost with its master. Hosts of three start only on a guarded store, so the
 * guard doesn't wait for a third machine that may never come up.
 */
const needsGuard = (members: readonly string[], { machines }: Sight): boolean =>
  members.length === MEMBERS_MAX || (members.length + 1 === MEMBERS_MAX && machines.length >= MEMBERS_MAX);

const joining = (members: readonly string[], { machines, server }: Sight): string | undefined =>
  members.length === MEMBERS_MAX
    ? undefined
    : server?.followers.find((name) => machines.includes(name) && !members.includes(name));
