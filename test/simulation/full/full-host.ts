/** A host assembled as by `troupe host`, on simulated ports. Its process can crash, freeze and restart. */
import type { DependencyContainer } from 'tsyringe';
import { type ClusterHost, ClusterHostFactory } from '../../../server/cluster/cluster-host.js';
import { hostSharing } from '../../../server/cluster/sharing.js';
import type { WiringPorts } from '../../../server/wiring/wiring-ports.js';
import type { RunningHost } from '../../../runtime/host/start-host.js';
import { TypeCaches } from '../../../runtime/views/type-caches.js';
import { ControllerRunners } from '../../../server/wiring/controller-runners.js';
import { createContainer } from '../../../server/wiring/wiring.js';
import { FIXED_CA, frontProxy, inertCa } from '../../../simulator/cluster/stand-ins.js';
import { judged } from '../controller-judge.js';
import type { StoreServer } from '../hosts/store-server.js';
import { loggerOf } from '../../../simulator/cluster/sim-control-plane.js';
import type { FaultyBus } from '../world/faulty-bus.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { World } from '../../../simulator/world/world.js';
import { notice, type Noticed } from './reservations.js';
import { nodeUpSubject } from '../../../bus/subjects.js';

export class FullHost {
  #life: SimProcess | undefined;
  #lives = 0;
  #host: ClusterHost | undefined;
  #caches: TypeCaches | undefined;

  constructor(
    readonly name: string,
    private readonly world: World,
    private readonly bus: FaultyBus,
    private readonly server: StoreServer,
    private readonly onNoticed: (host: FullHost, what: Noticed) => void,
  ) {}

  get life(): SimProcess | undefined {
    return this.#life?.isAlive ? this.#life : undefined;
  }

  get running(): RunningHost | undefined {
    return this.life && this.#host?.running;
  }

  get caches(): TypeCaches | undefined {
    return this.life && this.#caches;
  }

  /** The nodes whose agents this host answers. */
  get servedNodes(): ReadonlySet<string> {
    const { life } = this;
    const nodes = this.running?.actors.names('node-link') ?? [];
    return new Set(nodes.filter((node) => life && this.bus.isServedBy(life, nodeUpSubject(node))));
  }

  start(): void {
    if (this.life) return;
    const life = this.world.life(`${this.name}#${++this.#lives}`);
    this.#life = life;
    this.#host = undefined;
    const ports = portsOf(life, this.bus, this.server);
    const [leases, leaseThread] = [this.server.leasesOf(life), this.server.leaseThreadOf(life)];
    const sharing = hostSharing(ports, { host: this.name, leases, leaseThread, isWatched: false });
    const tokens = { issue: async () => ({ token: 'simulated', expiresAtMs: life.clock.now() + 3_600_000 }) };
    notice(life.clock, (what) => this.onNoticed(this, what));
    this.world.trace.add(`${life.name} begins`);
    const container = createContainer(ports, sharing);
    this.#caches = container.resolve(TypeCaches);
    judgeControllers(container, this.world);
    container
      .resolve(ClusterHostFactory)
      .start(sharing, {
        caCertificatePem: FIXED_CA,
        tokens,
        csrSigner: inertCa,
        frontProxy,
      })
      .then(
        (host) => {
          if (this.#life === life) this.#host = host;
        },
        (error: Error) => this.world.fail(error),
      );
  }

  kill(): void {
    this.#life?.kill();
    this.#host = undefined;
    this.world.trace.add(`${this.#life?.name} ends`);
  }

  freeze(forMs: number): void {
    freezeProcess(this.life, forMs);
  }
}

/** Checks each reconcile of a workload controller against this host's caches. */
function judgeControllers(container: DependencyContainer, world: World): void {
  const [runners, caches] = [container.resolve(ControllerRunners), container.resolve(TypeCaches)];
  const create = runners.create.bind(runners);
  runners.create = (controller, ...scope) => create(judged(controller, caches, world), ...scope);
  container.registerInstance(ControllerRunners, runners);
}

/** Freezes a process for `forMs`. Does nothing if it is already frozen. */
export function freezeProcess(life: SimProcess | undefined, forMs: number): void {
  if (!life || life.isFrozen) return;
  const { world } = life;
  life.freeze();
  world.trace.add(`${life.name} freezes for ${Math.round(forMs)} ms`);
  world.schedule(world.nature, forMs, () => {
    if (life.isAlive) world.trace.add(`${life.name} wakes`);
    life.thaw();
  });
}

export function portsOf(life: SimProcess, bus: FaultyBus, server: StoreServer): WiringPorts {
  const { clock, turn, world, name } = life;
  const random = world.random(`${name} chance`);
  const store = server.storeOf(life);
  return {
    clock,
    turn,
    random,
    logger: loggerOf(life),
    bus: bus.of(life),
    store,
    layout: server.layout?.followedBy(life, store),
    incarnation: name,
    fillAtOnceMax: world.seed % 2 === 1 ? 0 : undefined,
  };
}
