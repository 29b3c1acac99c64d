/** Builds the reports that show operators what a running host is doing (schemas/messages/admin.ts). */
import type {
  ActorReport,
  RunningActorReport,
  OwnedActorReport,
  ShardReport,
  TypeReport,
} from '../../schemas/messages/admin.js';
import { controllerType } from '../snapshots/slots.js';
import type { OwnerToken } from '../snapshots/snapshot-store.js';
import type { RemoteStatus } from '../actor/actor.js';
import type { ActorStates } from './actor-states.js';
import { OwnedStates } from './owned-states.js';
import type { RunningHost } from './start-host.js';

/** The parts of a host that reports read. The embedded cluster, which has no leases, provides them too. */
export interface ReportedHost extends Pick<RunningHost, 'resources' | 'actors' | 'controllers' | 'placement'> {
  readonly shards: Pick<RunningHost['shards'], 'token' | 'markLost'>;
  readonly membership: Pick<
    RunningHost['membership'],
    'host' | 'incarnation' | 'mayAct' | 'isLeaving' | 'leasesLost' | 'eligibleHosts'
  >;
}

/** The maximum number of interleaving actors in one host's report, and of node agents. Controllers are always listed. */
const listedActorsMax = 200;

const withoutLink: RemoteStatus = { restarts: 0, lastError: 'unknown: its link is restarting', isDown: true };

export class AdminReports {
  constructor(
    private readonly host: ReportedHost,
    /** Returns the current list of stored resource types. */
    private readonly resourceTypes: () => readonly string[],
  ) {}

  types(): TypeReport[] {
    const { actors, controllers } = this.host;
    const limited = createLimit();
    const limitedRemotes = createLimit();
    const interleaving = (type: string, slot: number): ShardStats => {
      const stats = summarizeShard(this.activeActors(type, slot), limited);
      return { ...stats, living: [...stats.living, ...limitedRemotes(this.remoteActors(type, slot))] };
    };
    const failures = this.#failuresByShard();
    return [
      ...actors.types.map((type) => this.#type(type, 'interleaving', (slot) => interleaving(type, slot))),
      ...controllers.types.map((type) =>
        this.#type(type, 'controller', (slot) => summarizeShard(this.workers(type, slot), (live) => [...live])),
      ),
      ...this.resourceTypes().map((type) =>
        this.#type(type, 'resource', (slot) => this.#resources(type, slot, failures.get(`${type}#${slot}`) ?? 0)),
      ),
    ];
  }

  /** Reports on one actor. Examples of `address`: `pods/default/web-0`, `bidder/pool-1`, `replicaset-controller`. */
  actor(address: string): ActorReport {
    const controller = this.#controller(address);
    if (controller) return controller;
    const slash = address.indexOf('/');
    const name = address.slice(slash + 1);
    const ownType = address.slice(0, slash);
    const type = this.host.actors.linkTypeOf(ownType) ?? ownType;
    if (slash < 1 || name === '') return { kind: 'elsewhere' };
    const slot = this.host.placement.slotOf(type, name);
    const token = this.host.shards.token(type, slot);
    if (!token) return { kind: 'elsewhere' };
    if (this.host.actors.types.includes(type)) return this.#interleaving(address, type, slot, token);
    return this.#resource(address, type, slot, token, name);
  }

  /**
   * Returns the shard type of a controller, given its name or the name of its group. Returns undefined if the address
   * is not a controller, or names a member of a group that does not run here.
   */
  controllerShard(address: string): string | undefined {
    const name = address.replace(/^controller-/, '');
    const { controllers } = this.host;
    const own = controllerType(name);
    if (controllers.types.includes(own)) return own;
    return controllers.types.find((type) => controllers.stats(type).some((stats) => stats.name === name));
  }

  #type(type: string, kind: TypeReport['kind'], getStats: (slot: number) => ShardStats): TypeReport {
    const shards: ShardReport[] = [];
    const slots = this.host.placement.slotsOf(type);
    for (let slot = 0; slot < slots; slot++) {
      const token = this.host.shards.token(type, slot);
      if (token) shards.push({ slot, ...tokenFields(token), ...getStats(slot) });
    }
    return { type, kind, slots, shards };
  }

  #resources(type: string, slot: number, restarts: number): ShardStats {
    const { resources } = this.host;
    const states = resources.states(type, slot);
    const waiting = [...resources.mailboxes(type, slot).values()].reduce((sum, depth) => sum + depth, 0);
    return { actors: countObjects(states, slot), waiting, restarts, living: [] };
  }

  #failuresByShard(): Map<string, number> {
    const counts = new Map<string, number>();
    for (const [address, { count }] of this.host.resources.failures) {
      const slash = address.indexOf('/');
      const type = address.slice(0, slash);
      const shard = `${type}#${this.host.placement.slotOf(type, address.slice(slash + 1))}`;
      counts.set(shard, (counts.get(shard) ?? 0) + count);
    }
    return counts;
  }

  activeActors(type: string, slot: number): RunningActorReport[] {
    return this.host.actors.statuses(type, slot).map(({ address, pending, crashes, lastError, isDown }) => ({
      address,
      waiting: pending,
      restarts: crashes,
      lastError,
      ...(isDown && { isDown }),
    }));
  }

  /** The node agents behind one shard of node links. */
  remoteActors(type: string, slot: number): RunningActorReport[] {
    return Array.from(this.host.actors.remotes(type, slot), ([address, remote]) => ({
      address,
      waiting: 0,
      ...(remote?.status() ?? withoutLink),
    }));
  }

  workers(type: string, slot: number): RunningActorReport[] {
    const { controllers } = this.host;
    return controllers.stats(type, slot).map(({ name, backlog, lastError }) => ({
      address: name,
      waiting: backlog,
      restarts: controllers.restartCount(name, slot),
      lastError,
    }));
  }

  #controller(address: string): ActorReport | undefined {
    const type = this.controllerShard(address);
    if (!type) return undefined;
    // If a controller has several shards, the owner of the first one reports.
    const token = this.host.shards.token(type, 0);
    if (!token) return { kind: 'elsewhere' };
    const name = address.replace(/^controller-/, '');
    const worker = this.workers(type, 0).find((candidate) => candidate.address === name);
    return { kind: 'controller', ...this.#owned(name, type, 0, token), ...actorStatusFields(worker) };
  }

  #interleaving(address: string, type: string, slot: number, token: OwnerToken): OwnedActorReport {
    const all = [...this.activeActors(type, slot), ...this.remoteActors(type, slot)];
    const live = all.find((candidate) => candidate.address === address);
    return { kind: 'interleaving', ...this.#owned(address, type, slot, token), ...actorStatusFields(live) };
  }

  #resource(address: string, type: string, slot: number, token: OwnerToken, key: string): OwnedActorReport {
    const { resources } = this.host;
    const waiting = resources.mailboxes(type, slot).get(address) ?? 0;
    const failures = resources.failures.get(address);
    return {
      kind: 'resource',
      ...this.#owned(address, type, slot, token),
      isLiving: waiting > 0,
      waiting,
      restarts: failures?.count ?? 0,
      lastError: failures?.lastError,
      state: this.#state(type, slot, key),
    };
  }

  #state(type: string, slot: number, key: string): OwnedActorReport['state'] {
    const states = this.host.resources.states(type, slot);
    const entry = states?.get(key);
    if (entry) {
      const { revision, resourceVersion, bytes } = entry;
      return { revision, resourceVersion, bytes: bytes.length };
    }
    return states instanceof OwnedStates && !states.isInMemory(key) ? 'not loaded yet' : 'absent';
  }

  #owned(address: string, type: string, slot: number, token: OwnerToken) {
    return { address, host: this.host.membership.host, shard: `${type}#${slot}`, ...tokenFields(token) };
  }
}

/** In the embedded cluster all shards of a type share its cache, whose objects are counted with the first. */
function countObjects(states: ActorStates | undefined, slot: number): number {
  return states instanceof OwnedStates || slot === 0 ? (states?.size ?? 0) : 0;
}

/** Returns a function that passes on `listedActorsMax` actors over all its calls, the busiest of each call first. */
function createLimit(): (live: readonly RunningActorReport[]) => RunningActorReport[] {
  let remaining = listedActorsMax;
  return (live) => {
    const shown = [...live].sort((a, b) => b.waiting - a.waiting).slice(0, remaining);
    remaining -= shown.length;
    return shown;
  };
}

type ShardStats = Pick<ShardReport, 'actors' | 'waiting' | 'restarts' | 'living'>;

function summarizeShard(
  live: readonly RunningActorReport[],
  limited: (live: readonly RunningActorReport[]) => RunningActorReport[],
): ShardStats {
  const sum = (of: (actor: RunningActorReport) => number) => live.reduce((total, actor) => total + of(actor), 0);
  return {
    actors: live.length,
    waiting: sum(({ waiting }) => waiting),
    restarts: sum(({ restarts }) => restarts),
    living: limited(live),
  };
}

const tokenFields = ({ storeGeneration, epoch }: OwnerToken) => ({ storeGeneration, epoch });

const actorStatusFields = (live: RunningActorReport | undefined) => ({
  isLiving: live !== undefined && !live.isDown,
  waiting: live?.waiting ?? 0,
  restarts: live?.restarts ?? 0,
  lastError: live?.lastError,
});
