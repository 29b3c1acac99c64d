/**
 * Decides the failover manager's next step from the fleet view, its observations and elapsed times. Pure: the manager
 * observes again after each step.
 */
import type { ElectionVote, Election, FleetView, OwnerLease, TermMarker, PrimaryTerm } from './view.js';
import { type ChosenPrimary, choosePrimary } from './choose-primary.js';
import { failoverTimings, ownerExpiryMs } from './failover-timings.js';
import { isDetached, type StoreServerState } from './store-server.js';

const MEMBERS_MAX = 3;

export interface Observation {
  readonly me: string;
  /** All control-plane nodes. The first one creates the initial view. */
  readonly machines: readonly string[];
  /** This node is being drained. */
  readonly isLeaving?: boolean;
  /** This node holds the store's virtual IP. */
  readonly isServing: boolean;
  /** The state of the local Redis. Undefined while it does not respond. */
  readonly server: StoreServerState | undefined;
  /** How long Redis has not responded; `Infinity` if it is known to be down. */
  readonly serverSilentMs: number;
  readonly apiSilentMs: number;
  /** How long ago this manager first saw the view's current heartbeat. */
  readonly storeStaleMs: number;
  readonly apiStaleMs: number;
  /** How long the view's number has been unchanged. */
  readonly viewAgeMs: number;
  /** How long ago this manager first saw the latest election, or its result. */
  readonly fenceAgeMs: number;
  /** How long etcd has responded without interruption. */
  readonly voterBackMs: number;
  /** The time since this manager's last heartbeat. */
  readonly heartbeatAgeMs: number;
}

/** A change to the local Redis. */
export type RedisAction =
  /** Stop replicating, and accept no writes. */
  | { readonly kind: 'detach' }
  | { readonly kind: 'follow'; readonly master: string }
  | { readonly kind: 'promote' }
  | { readonly kind: 'mark'; readonly mark: TermMarker }
  /** Set whether Redis rejects writes while it has no replica. */
  | { readonly kind: 'guard'; readonly isOn: boolean };

export interface Step {
  readonly action?: RedisAction | undefined;
  /** The view to write to etcd. */
  readonly view?: FleetView | undefined;
  /** The addresses that this node may hold if the write succeeds. All others are released before the write. */
  readonly holds: readonly ('store' | 'api')[];
}

export function nextStep(view: FleetView | undefined, observation: Observation): Step {
  if (!view) return { view: createInitialView(observation), holds: [] };
  const { action, store, mayServe = false } = storeStep(view, observation);
  const api = nextApi(view.api, observation);
  const members = mayServe ? nextMembers(view.members, observation) : view.members;
  const number = view.number + (store !== undefined && store.kind !== view.store.kind ? 1 : 0);
  const isChanged = store !== undefined || api !== view.api || members !== view.members;
  return {
    action,
    view: isChanged ? { number, members, store: store ?? view.store, api } : undefined,
    holds: [...(mayServe ? (['store'] as const) : []), ...(api?.owner === observation.me ? (['api'] as const) : [])],
  };
}

/**
 * Creates the first view. If Redis has a mark but the view is gone, an operator must decide whether the data is
 * current.
 */
function createInitialView({ me, machines, server }: Observation): FleetView | undefined {
  if (me !== machines[0] || !server || server.mark) return undefined;
  return {
    number: 1,
    members: [me],
    store: { kind: 'reign', owner: me, beat: 0, basis: 0, isOpen: false, fenceMs: 0 },
  };
}

interface StoreStep {
  readonly action?: RedisAction | undefined;
  readonly store?: PrimaryTerm | Election | undefined;
  readonly mayServe?: boolean;
}

function storeStep(view: FleetView, observation: Observation): StoreStep {
  const { store } = view;
  if (store.kind === 'election') return elect(view, store, observation);
  if (store.owner !== observation.me) return follow(view, store, observation);
  return shouldStepDown(view, observation) ? { store: electionAfter(view, store) } : lead(view, store, observation);
}

/** A draining primary steps down once both replicas have caught up. With one, it would only be elected again. */
const shouldStepDown = ({ number, members }: FleetView, { isLeaving, server }: Observation): boolean =>
  isLeaving === true &&
  server?.role === 'master' &&
  server.mark?.term === number &&
  server.followers.filter((name) => members.includes(name)).length === MEMBERS_MAX - 1;

function lead(view: FleetView, store: PrimaryTerm, observation: Observation): StoreStep {
  const { server } = observation;
  const isDue = observation.heartbeatAgeMs >= failoverTimings.beatEveryMs;
  const beat = { ...store, beat: store.beat + 1 };
  const isFenceOver = observation.fenceAgeMs >= store.fenceMs;
  if (!server) {
    if (observation.serverSilentMs >= failoverTimings.silentMaxMs) return { store: electionAfter(view, store) };
    return { store: isDue ? beat : undefined, mayServe: observation.isServing && isFenceOver };
  }
  const term = server.mark?.term ?? 0;
  const isOn = needsGuard(view.members, observation);
  const guard = isOn === server.isGuarded ? undefined : ({ kind: 'guard', isOn } as const);
  const mark = { kind: 'mark', mark: { term: view.number, stream: server.stream } } as const;
  if (server.role === 'master' && term === view.number) {
    // Redis changes its replication ID when the first replica attaches.
    const isNamed = server.mark?.stream === server.stream;
    const next = isFenceOver ? { ...beat, fenceMs: 0 } : beat;
    // A primary that may now take the address does not wait for the next heartbeat.
    const isVoting = isDue || (isFenceOver && !observation.isServing);
    const action = guard ?? (isNamed ? undefined : mark);
    return { action, store: isVoting ? next : undefined, mayServe: isFenceOver };
  }
  // Redis has other data than was elected, or the same data after a restart, which would force a full resync of all
  // replicas.
  if (term !== store.basis) return { store: electionAfter(view, store) };
  if (guard) return { action: guard };
  if (server.role !== 'master') return { action: { kind: 'promote' } };
  if (!store.isOpen) return { store: { ...beat, isOpen: true } };
  if (!server.isOnDisk) return { store: isDue ? beat : undefined };
  return { action: mark, store: isDue ? beat : undefined };
}

function follow(view: FleetView, store: PrimaryTerm, observation: Observation): StoreStep {
  const { server, storeStaleMs, voterBackMs } = observation;
  if (storeStaleMs >= failoverTimings.suspectMs && voterBackMs >= failoverTimings.voterBackMs)
    return { store: electionAfter(view, store, Math.max(0, ownerExpiryMs - storeStaleMs)) };
  // Enable the guard in advance: this replica may become the primary, and that would delay the failover.
  if (server?.follows === store.owner && !server.isGuarded && view.members.length === MEMBERS_MAX)
    return { action: { kind: 'guard', isOn: true } };
  if (!server) return {};
  if (server.follows === store.owner) return finishCopying(view, store, observation);
  if (store.isOpen) return startCopying(store, observation);
  return isDetached(server) ? {} : { action: { kind: 'detach' } };
}

/** Redis confirms writes before a full resync is on its disk. A recovery from that disk must know of this. */
function startCopying(store: PrimaryTerm, { me, storeStaleMs, voterBackMs }: Observation): StoreStep {
  const { copying = [] } = store;
  if (copying.includes(me)) return { action: { kind: 'follow', master: store.owner } };
  // After a power failure, the view names a primary that may never return.
  const hasSeenHeartbeat = voterBackMs - storeStaleMs >= failoverTimings.hurryMs / 2;
  return hasSeenHeartbeat ? { store: { ...store, copying: [...copying, me] } } : {};
}

function finishCopying({ number }: FleetView, store: PrimaryTerm, { me, server }: Observation): StoreStep {
  const isCopied = server?.mark?.term === number && server.offset !== undefined && server.isOnDisk;
  return isCopied && store.copying?.includes(me) ? { store: { ...store, copying: without(store.copying, me) } } : {};
}

const without = (names: readonly string[] | undefined, name: string): readonly string[] | undefined =>
  names?.filter((other) => other !== name);

function elect(view: FleetView, store: Election, observation: Observation): StoreStep {
  const { me, server } = observation;
  if (server && !isDetached(server)) return { action: { kind: 'detach' } };
  const isPatient = observation.viewAgeMs >= failoverTimings.patienceMs;
  // Replicated data that is not yet on disk, and may have been acknowledged, would be lost in a crash.
  const mayAnswer = server && (server.isOnDisk || isPatient) && view.members.includes(me);
  const answers = mayAnswer && !store.answers[me] ? { ...store.answers, [me]: answerOf(server) } : store.answers;
  const votes = Object.keys(answers).length;
  const hasWaited = votes > 1 ? isPatient : observation.viewAgeMs >= failoverTimings.lonePatienceMs;
  const chosen = choosePrimary({ ...store, answers }, votes === view.members.length || hasWaited);
  if (chosen) return { store: termAfter(store, chosen) };
  return answers === store.answers ? {} : { store: { ...store, answers } };
}

export const termAfter = ({ fenceMs, copying }: Election, { name, term }: ChosenPrimary): PrimaryTerm => ({
  kind: 'reign',
  owner: name,
  beat: 0,
  basis: term,
  isOpen: false,
  fenceMs,
  ...(copying && { copying: without(copying, name) }),
});

const answerOf = ({ mark, offset, position }: StoreServerState): ElectionVote => ({
  term: mark?.term ?? 0,
  ...(offset === undefined ? {} : { offset }),
  ...(position && { position }),
});

/** An owner that steps down has already released its address. */
const electionAfter = ({ number }: FleetView, term: PrimaryTerm, endsMs = term.fenceMs): Election => ({
  kind: 'election',
  last: number,
  basis: term.basis,
  deposed: term.owner,
  fenceMs: endsMs,
  answers: {},
  ...(term.copying && { copying: term.copying }),
});

/** Any node with a responding gateway may take the API's virtual IP once no other node holds it. */
function nextApi(api: OwnerLease | undefined, observation: Observation): OwnerLease | undefined {
  const { me, isLeaving, apiSilentMs, apiStaleMs, voterBackMs, heartbeatAgeMs } = observation;
  if (api?.owner === me) {
    if (apiSilentMs >= (isLeaving ? failoverTimings.apiLeavesMs : failoverTimings.apiSilentMaxMs)) return undefined;
    return heartbeatAgeMs >= failoverTimings.beatEveryMs ? { owner: me, beat: api.beat + 1 } : api;
  }
  const isFree = !api || (apiStaleMs >= ownerExpiryMs && voterBackMs >= failoverTimings.voterBackMs);
  return isFree && !isLeaving && apiSilentMs === 0 ? { owner: me, beat: 0 } : api;
}

/**
 * Changes one member at a time and adds only up-to-date replicas, so that any two members together have every
 * acknowledged write.
 */
function nextMembers(members: readonly string[], observation: Observation): readonly string[] {
  const gone = members.find((name) => !observation.machines.includes(name));
  if (gone !== undefined) return members.filter((name) => name !== gone);
  const next = findJoiningNode(members, observation);
  const isReady = members.length + 1 < MEMBERS_MAX || observation.server?.isGuarded;
  return next !== undefined && isReady ? [...members, next] : members;
}

/**
 * With two nodes, the guard would stop all writes when one fails. With three, an unreplicated write would be lost with
 * its primary. Hosts of a three-node cluster start only on a guarded store, so the guard does not wait for a third
 * member that may never come up.
 */
const needsGuard = (members: readonly string[], { machines }: Observation): boolean =>
  members.length === MEMBERS_MAX || (members.length + 1 === MEMBERS_MAX && machines.length >= MEMBERS_MAX);

const findJoiningNode = (members: readonly string[], { machines, server }: Observation): string | undefined =>
  members.length === MEMBERS_MAX
    ? undefined
    : server?.followers.find((name) => machines.includes(name) && !members.includes(name));
