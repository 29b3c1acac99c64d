/**
 * Decides the failover manager's next step from the fleet view, its observations and elapsed times. Pure: the manager
 * observes again after each step.
 */
import type { Answer, Election, FleetView, Holding, Mark, Reign } from './view.js';
import { chooseMaster } from './choose-master.js';
import { keeperTimes, ownerEndsMs } from './keeper-times.js';
import type { StoreServerSight } from './store-server.js';

const MEMBERS_MAX = 3;

export interface Sight {
  readonly me: string;
  /** All control-plane nodes. The first one creates the initial view. */
  readonly machines: readonly string[];
  /** This node is being drained. */
  readonly isLeaving?: boolean;
  /** This node holds the store's virtual IP. */
  readonly isServing: boolean;
  /** The state of the local Redis. Undefined while it does not respond. */
  readonly server: StoreServerSight | undefined;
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
  readonly beatAgeMs: number;
}

/** A change to the local Redis. */
export type Deed =
  /** Stop replicating, and accept no writes. */
  | { readonly kind: 'detach' }
  | { readonly kind: 'follow'; readonly master: string }
  | { readonly kind: 'promote' }
  | { readonly kind: 'mark'; readonly mark: Mark }
  /** Set whether Redis rejects writes while it has no replica. */
  | { readonly kind: 'guard'; readonly isOn: boolean };

export interface Step {
  readonly deed?: Deed | undefined;
  /** The view to write to etcd. */
  readonly view?: FleetView | undefined;
  /** The addresses that this node may hold if the write succeeds. All others are released before the write. */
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

/**
 * Creates the first view. If Redis has a mark but the view is gone, an operator must decide whether the data is
 * current.
 */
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

/** A draining primary steps down once a replica has caught up. */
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
    // Redis changes its replication ID when the first replica attaches.
    const isNamed = server.mark?.stream === server.stream;
    const next = isFenceOver ? { ...beat, fenceMs: 0 } : beat;
    // A primary that may now take the address does not wait for the next heartbeat.
    const isVoting = isDue || (isFenceOver && !sight.isServing);
    const deed = guard ?? (isNamed ? undefined : mark);
    return { deed, store: isVoting ? next : undefined, mayServe: isFenceOver };
  }
  // Redis has other data than was elected, or the same data after a restart, which would force a full resync of all
  // replicas.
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
  // Enable the guard in advance: this replica may become the primary, and that would delay the failover.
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
  // Replicated data that is not yet on disk, and may have been acknowledged, would be lost in a crash.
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

/** An owner that steps down has already released its address. */
const electionAfter = ({ number }: FleetView, { basis, owner, fenceMs }: Reign, endsMs = fenceMs): Election => ({
  kind: 'election',
  last: number,
  basis,
  deposed: owner,
  fenceMs: endsMs,
  answers: {},
});

/** Any node with a responding gateway may take the API's virtual IP once no other node holds it. */
function nextApi(api: Holding | undefined, sight: Sight): Holding | undefined {
  const { me, isLeaving, apiSilentMs, apiStaleMs, voterBackMs, beatAgeMs } = sight;
  if (api?.owner === me) {
    if (apiSilentMs >= (isLeaving ? keeperTimes.apiLeavesMs : keeperTimes.apiSilentMaxMs)) return undefined;
    return beatAgeMs >= keeperTimes.beatEveryMs ? { owner: me, beat: api.beat + 1 } : api;
  }
  const isFree = !api || (apiStaleMs >= ownerEndsMs && voterBackMs >= keeperTimes.voterBackMs);
  return isFree && !isLeaving && apiSilentMs === 0 ? { owner: me, beat: 0 } : api;
}

/**
 * Changes one member at a time and adds only up-to-date replicas, so that any two members together have every
 * acknowledged write.
 */
function nextMembers(members: readonly string[], sight: Sight): readonly string[] {
  const gone = members.find((name) => !sight.machines.includes(name));
  if (gone !== undefined) return members.filter((name) => name !== gone);
  const next = joining(members, sight);
  const isReady = members.length + 1 < MEMBERS_MAX || sight.server?.isGuarded;
  return next !== undefined && isReady ? [...members, next] : members;
}

/**
 * With two nodes, the guard would stop all writes when one fails. With three, an unreplicated write would be lost with
 * its primary. Hosts of a three-node cluster start only on a guarded store, so the guard does not wait for a third
 * member that may never come up.
 */
const needsGuard = (members: readonly string[], { machines }: Sight): boolean =>
  members.length === MEMBERS_MAX || (members.length + 1 === MEMBERS_MAX && machines.length >= MEMBERS_MAX);

const joining = (members: readonly string[], { machines, server }: Sight): string | undefined =>
  members.length === MEMBERS_MAX
    ? undefined
    : server?.followers.find((name) => machines.includes(name) && !members.includes(name));
