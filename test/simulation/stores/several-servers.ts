/** Replaces the store of the host simulation with two servers, between which an administrator keeps moving types. */
import { MemoryStore } from '../../../runtime/snapshots/memory-store.js';
import { isActorType } from '../../../runtime/snapshots/servers/movable-types.js';
import { STORE_MAP_RECORD } from '../../../runtime/snapshots/servers/route-when-needed.js';
import { RoutedStore } from '../../../runtime/snapshots/servers/routed-store.js';
import { EMPTY_MAP, HOME, serverOf, type StoreMap } from '../../../runtime/snapshots/servers/store-map.js';
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { HostAudit } from '../hosts/host-audit.js';
import { type HostFaults, hostNameOf, type Phase } from '../hosts/host-faults.js';
import { TYPES } from '../hosts/sim-host.js';
import { Connection, StoreServer } from '../hosts/store-server.js';
import { loggerOf } from '../../../simulator/cluster/sim-control-plane.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { World } from '../../../simulator/world/world.js';
import { connect, type ServerClient } from './server-client.js';
import { SimAdministrator } from './sim-administrator.js';
import { SimServer } from './sim-server.js';

const SECOND = 'second';

/** The base class provides the leases, which are on the home server. */
export class SeveralServers extends StoreServer {
  readonly #servers: ReadonlyMap<string, SimServer>;
  readonly #life: SimProcess;
  readonly #administrator: SimAdministrator;
  /** By type: the step at which it last began to need a generation bump, and at which it last had one. */
  readonly #steps = { due: new Map<string, number>(), bumped: new Map<string, number>() };

  constructor(
    private readonly stage: { world: World; faults: HostFaults; audit: HostAudit },
    private readonly onStep: (life: SimProcess, phase: Phase) => void,
  ) {
    const { world, faults, audit } = stage;
    super(world, faults, audit, onStep);
    this.#life = world.life('servers');
    const { clock, turn } = this.#life;
    const isAlive = (incarnation: string) => this.leases.isAlive(incarnation);
    const onDurable: HostAudit['durable'] = (type, entries) => audit.durable(type, entries);
    const createStore = () =>
      new MemoryStore({ clock, turn, incarnation: '', faults, limits: { pageEntriesMax: 2 }, isAlive, onDurable });
    const onGeneration = (type: string, event: 'due' | 'bumped') => {
      this.#steps[event].set(type, world.steps);
      if (event === 'bumped') audit.voided();
    };
    const dependencies = { audit, createStore, isAlive, onGeneration };
    this.#servers = new Map([HOME, SECOND].map((name) => [name, new SimServer(name, dependencies)]));
    const map: StoreMap = { ...EMPTY_MAP, servers: [{ name: SECOND, url: '', id: '' }] };
    this.#servers.get(HOME)!.records.set(STORE_MAP_RECORD, Buffer.from(JSON.stringify(map)));
    this.#administrator = new SimAdministrator(world, faults, this);
  }

  get map(): StoreMap {
    return JSON.parse(Buffer.from(this.#servers.get(HOME)!.records.get(STORE_MAP_RECORD)!).toString()) as StoreMap;
  }

  connect(life: SimProcess, name: string): ServerClient {
    const { faults } = this.stage;
    const server = this.#servers.get(name)!;
    const isConnected = () => !server.isAway && (name === HOME || !faults.isCut(hostNameOf(life), name));
    const connection = new Connection(life, faults, () => (isConnected() ? server.run : 0), this.onStep);
    return connect(life, server, connection, isConnected);
  }

  override storeOf(life: SimProcess): SnapshotStore {
    const home = this.connect(life, HOME);
    const ports = { home, connect: async () => this.connect(life, SECOND), clock: life.clock, logger: loggerOf(life) };
    const open = (): Promise<RoutedStore> => RoutedStore.open(ports).catch(() => sleep(life.clock, 100).then(open));
    let routed: RoutedStore | undefined;
    const opened = open().then((store) => (routed = store));
    const overrides: Partial<SnapshotStore> = {
      unreachableServers: () => routed?.unreachableServers() ?? [],
      async *load(type, slots) {
        yield* (await opened).load(type, slots);
      },
    };
    return new Proxy(RoutedStore.prototype, {
      get(prototype, name) {
        const member: unknown = Reflect.get(prototype, name);
        if (typeof member !== 'function' || name in overrides) return Reflect.get(overrides, name) as unknown;
        return async (...args: unknown[]) => Reflect.apply(member, routed ?? (await opened), args) as unknown;
      },
    });
  }

  override get truth(): MemoryStore {
    const owner: SnapshotStore['owner'] = (type, slot) => this.#holderOf(type).owner(type, slot);
    return { owner } as MemoryStore;
  }

  /** No replaced server answers in this simulation, and each type has its own generation. */
  override isCurrent(): boolean {
    return false;
  }

  override backUp(): void {}

  override restart(awayMs: number, losesTail: boolean): void {
    this.restartServer(this.#administrator.pickServer(), awayMs, losesTail);
  }

  /** Lets a later restart lose the writes of a type from now on. */
  rememberState(type: string): void {
    const holder = this.#holderOf(type);
    const copy = holder.copyOf(type);
    if (holder.isWritable(type) && !holder.isAway)
      copy.earlier = { backup: copy.store.backup(), log: [...this.stage.audit.log(type)] };
  }

  restartServer(name: string, awayMs: number, losesTail: boolean): void {
    const { audit } = this.stage;
    const server = this.#servers.get(name)!;
    if (server.isAway) return;
    server.crash();
    if (name === HOME) super.restart(awayMs, false);
    this.#life.clock.after(awayMs, () => {
      const lost = [...server.copies].flatMap(([type, { earlier, store }]) => {
        if (losesTail && earlier) store.restore(earlier.backup, '');
        return losesTail && earlier ? [[type, earlier.log] as const] : [];
      });
      if (lost.length > 0) audit.restored(new Map([...audit.mark(), ...lost]));
      server.start();
    });
  }

  override problems(): string[] {
    const { move } = this.map;
    if (move || this.#administrator.isBusy) return [`a move has not ended: ${JSON.stringify(move)}`];
    const dueStep = Math.max(0, ...TYPES.map((type) => this.#steps.due.get(type) ?? 0));
    const actors = [...this.#holderOf('').copies.keys()].filter(isActorType);
    const isLeft = (type: string) => (server: SimServer) =>
      server !== this.#holderOf(type) && server.copies.has(type) && server.copyOf(type).mark.state !== 'gone';
    return [
      ...actors.flatMap((type) =>
        (this.#steps.bumped.get(type) ?? 0) < dueStep ? `${type} was not restarted after a generation bump` : [],
      ),
      ...TYPES.flatMap((type) => ([...this.#servers.values()].some(isLeft(type)) ? `${type} has two copies` : [])),
    ];
  }

  #holderOf(type: string): SimServer {
    return this.#servers.get(serverOf(this.map, type))!;
  }
}
