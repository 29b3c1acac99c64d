/**
 * A simulated host with resource actors of two types, an interleaving actor and a controller, assembled as in the host
 * role. Its process can crash, freeze and restart.
 */
import type { DependencyContainer } from 'tsyringe';
import { type HostWorkloads } from '../../../server/cluster/shard-host.js';
import { hostSharing } from '../../../server/cluster/sharing.js';
import type { Actor, ActorContext } from '../../../runtime/actor/actor.js';
import { Admission } from '../../../runtime/writes/admission.js';
import { BatchingEventRecorder } from '../../../runtime/writes/batching-event-recorder.js';
import { CreationGuards } from '../../../runtime/writes/creation-guards.js';
import type { RunningHost } from '../../../runtime/host/start-host.js';
import { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import { ControllerShard } from '../../../runtime/reconcile/controller-shard.js';
import { TypeCaches } from '../../../runtime/views/type-caches.js';
import { kindByType } from '../../../schemas/kind-registry.js';
import { ShardHost } from '../../../server/cluster/shard-host.js';
import { PORTS, type WiringPorts } from '../../../server/wiring/wiring-ports.js';
import { createContainer } from '../../../server/wiring/wiring.js';
import { loggerOf } from '../../../simulator/cluster/sim-control-plane.js';
import type { FaultyBus } from '../world/faulty-bus.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { World } from '../../../simulator/world/world.js';
import type { HostAudit } from './host-audit.js';
import { MirrorController } from './mirror-controller.js';
import type { StoreServer } from './store-server.js';

export const TYPES = ['configmaps', 'serviceaccounts'] as const;
export const ALL_TYPES = [...TYPES, 'echo', 'controller-mirror'] as const;

export class SimHost {
  #life: SimProcess | undefined;
  #lives = 0;
  running: RunningHost | undefined;
  #isLeaving = false;

  constructor(
    readonly name: string,
    private readonly world: World,
    private readonly bus: FaultyBus,
    private readonly server: StoreServer,
    private readonly audit: HostAudit,
  ) {}

  get life(): SimProcess | undefined {
    return this.#life?.isAlive ? this.#life : undefined;
  }

  get isLeaving(): boolean {
    return this.#isLeaving;
  }

  start(): void {
    if (this.life) return;
    const life = this.world.life(`${this.name}#${++this.#lives}`);
    this.#life = life;
    this.#isLeaving = false;
    this.running = undefined;
    const { clock, turn } = life;
    const random = this.world.random(`${life.name} chance`);
    const store = this.server.storeOf(life);
    const ports = {
      clock,
      turn,
      random,
      bus: this.bus.of(life),
      store,
      layout: this.server.layout?.followedBy(life, store),
      logger: loggerOf(life),
      incarnation: life.name,
    };
    const [leases, leaseThread] = [this.server.leasesOf(life), this.server.leaseThreadOf(life)];
    const sharing = hostSharing(ports, { host: this.name, leases, leaseThread, isWatched: true });
    // The few simulated users never reach the real limit, so a host that is behind sheds at random.
    const userMessagesMax = () => (random.next() < 0.5 && sharing.membership.isBehind ? 0 : Number.POSITIVE_INFINITY);
    const container = createContainer(ports, { ...sharing, userMessagesMax });
    this.#replaceParts(container);
    this.world.trace.add(`${life.name} begins`);
    void container
      .resolve(ShardHost)
      .join(sharing.membership, this.#hosted(container, life))
      .then((running) => {
        if (this.#life === life) this.running = running;
      });
  }

  /** This simulation has only two kinds: no namespaces, and none that admission plugins read. */
  #replaceParts(container: DependencyContainer): void {
    container.registerInstance(KindCatalog, new KindCatalog(TYPES.map((type) => kindByType(type)!)));
    container.registerInstance(Admission, new Admission([]));
    container.registerInstance(CreationGuards, unguarded);
    container.registerInstance(BatchingEventRecorder, noEvents);
    for (const type of TYPES)
      container
        .resolve(TypeCaches)
        .of(type)
        .catch(() => {}); // On failure, the cache is loaded on first use.
  }

  /** One actor and one controller. */
  #hosted(container: DependencyContainer, life: SimProcess): HostWorkloads {
    const { random } = container.resolve<WiringPorts>(PORTS);
    const mirror = () =>
      new MirrorController(life.name, this.world, this.audit, container.resolve(TypeCaches), () => random.next());
    return {
      actors: [{ type: 'echo', resident: ['main'], create: (context) => new Echo(context) }],
      controllers: [new ControllerShard(() => [mirror()])],
    };
  }

  kill(): void {
    this.#life?.kill();
    this.running = undefined;
    this.world.trace.add(`${this.#life?.name} ends`);
  }

  freeze(forMs: number, how: 'freeze' | 'stall' = 'freeze'): void {
    const life = this.life;
    if (!life || life.isFrozen) return;
    life[how]();
    this.world.trace.add(`${life.name} ${how}s for ${Math.round(forMs)} ms`);
    this.world.schedule(this.world.nature, forMs, () => {
      if (life.isAlive) this.world.trace.add(`${life.name} wakes`);
      life.thaw();
    });
  }

  /** Shuts down gracefully: the process exits once it has released all its shards. */
  async leave(): Promise<void> {
    const life = this.life;
    if (!life || !this.running) return;
    this.#isLeaving = true;
    await this.running.leave();
    this.world.trace.add(`${life.name} has left`);
    life.kill();
  }
}

const unguarded = { namespaceUid: async () => undefined, definitionUid: () => undefined } as unknown as CreationGuards;
const noEvents = { by: () => ({ record() {} }) } as unknown as BatchingEventRecorder;

/** An actor that responds with its token. */
class Echo implements Actor {
  constructor(private readonly context: ActorContext) {}

  async start(): Promise<void> {}

  who(): string {
    return this.context.token;
  }
}
