/**
 * A simulated control-plane node: Redis, a failover manager and the kernel's addresses. They crash, freeze and are
 * partitioned, separately or together.
 */
import type { VirtualIps } from '../../../fleet/failover/virtual-ips.js';
import { FailoverManager } from '../../../fleet/failover/failover-manager.js';
import { PortLease, withStorePort } from '../../../fleet/failover/port-lease.js';
import { ServerGoneError, type StoreServer } from '../../../fleet/failover/store-server.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { World } from '../../../simulator/world/world.js';
import type { SimNet } from './sim-net.js';
import { simPortGate } from './sim-port-gate.js';
import { type Disk, SimRedis } from './sim-redis.js';
import type { SimVoter } from './sim-voter.js';

export interface Fleet {
  readonly names: readonly string[];
  /** Whether the store has a leased port instead of a virtual IP. */
  readonly leasesPort: boolean;
  readonly machines: ReadonlyMap<string, SimControlPlaneNode>;
}

const ANSWER_MAX_MS = 300;
const CALL_MAX_MS = 2;

export class SimControlPlaneNode {
  readonly disk: Disk = { entries: [] };
  redis: SimRedis | undefined;
  keeper: SimProcess | undefined;
  /** Whether the node's voter is also dead or frozen. */
  isDown = false;
  isDrained = false;

  constructor(
    readonly name: string,
    private readonly world: World,
    private readonly net: SimNet,
    private readonly fleet: Fleet,
  ) {}

  startRedis(): void {
    if (this.redis) return;
    const life = this.world.life(`redis ${this.name}`);
    const random = this.world.random(`redis ${this.name} ${this.world.steps}`);
    const peer = (name: string) => this.fleet.machines.get(name)?.redis;
    this.redis = new SimRedis(this.name, life, this.disk, this.net, random, peer);
  }

  killRedis(): void {
    this.redis?.life.kill();
    this.redis = undefined;
  }

  startKeeper(voter: SimVoter): void {
    if (this.keeper) return;
    const life = this.world.life(`keeper ${this.name}`);
    this.keeper = life;
    const keeper = new FailoverManager({
      me: this.name,
      machines: () => this.fleet.names,
      register: life.scoped(voter.of(this.name, life)),
      server: life.scoped(this.#server(life)),
      addresses: life.scoped(this.#addresses(life)),
      isApiAlive: () => true,
      isLeaving: () => this.isDrained,
      clock: life.clock,
      logger: this.#logger(),
    });
    void keeper.run();
  }

  killKeeper(): void {
    this.keeper?.kill();
    this.keeper = undefined;
  }

  /** Requests run in order, even if Redis is frozen and resumes later. */
  #server(life: SimProcess): StoreServer {
    const random = this.world.random(`server of ${life.name} ${this.world.steps}`);
    let lastMs = 0;
    const ask = <T>(act: (redis: SimRedis) => T): Promise<T> =>
      new Promise((resolve, reject) => {
        const { redis, world } = this;
        const timer = life.clock.after(ANSWER_MAX_MS, () => reject(new Error('Redis does not answer in time')));
        if (!redis) {
          timer.cancel();
          return void life.clock.after(1, () => reject(new ServerGoneError('nobody listens')));
        }
        lastMs = Math.max(lastMs, world.elapsedMs + random.next() * CALL_MAX_MS);
        redis.life.clock.after(lastMs - world.elapsedMs, () => {
          const answer = settled(() => act(redis));
          life.clock.after(0, () => {
            timer.cancel();
            if (answer.error) reject(answer.error);
            else resolve(answer.value!);
          });
        });
      });
    return {
      observe: () => ask((redis) => redis.sight()),
      detach: () => ask((redis) => redis.follow(undefined)),
      follow: (master) => ask((redis) => redis.follow(master)),
      promote: () => ask((redis) => redis.promote()),
      mark: (mark) => ask((redis) => redis.write(mark, () => {})),
      guard: (isOn) => ask((redis) => redis.guard(isOn)),
    };
  }

  #addresses(life: SimProcess): VirtualIps {
    const random = this.world.random(`addresses of ${life.name} ${this.world.steps}`);
    const kernel = <T>(act: () => T): Promise<T> =>
      new Promise((resolve) => {
        life.clock.after(random.next() * CALL_MAX_MS, () => resolve(act()));
      });
    const addresses: VirtualIps = {
      renew: (name, untilMs) =>
        kernel(() => {
          if (life.clock.monotonic() > untilMs) return false;
          this.net.renew(name, this.name);
          return true;
        }),
      release: (name) => kernel(() => this.net.drop(name, this.name)),
    };
    if (!this.fleet.leasesPort) return addresses;
    const gate = life.scoped(simPortGate(this.name, this.net, kernel));
    return withStorePort(addresses, new PortLease(gate, { clock: life.clock, logger: this.#logger() }));
  }

  #logger(): Logger {
    const add = (fields: Record<string, unknown>, message: string) =>
      this.world.trace.add(`${this.name}: ${message} ${JSON.stringify(fields)}`);
    return { debug: add, info: add, warn: add, error: add };
  }
}

function settled<T>(act: () => T): { readonly value?: T; readonly error?: Error } {
  try {
    return { value: act() };
  } catch (error) {
    return { error: error as Error };
  }
}
