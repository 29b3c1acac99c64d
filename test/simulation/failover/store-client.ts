/** Writes and reads at the store's address from one location until it is stopped, and records what was acknowledged. */
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { World } from '../../../simulator/world/world.js';
import type { Fleet } from './sim-control-plane-node.js';
import type { SimNet } from './sim-net.js';
import type { SimRedis } from './sim-redis.js';

const ANSWER_MAX_MS = 600;
const PAUSE_MAX_MS = 60;

/** The acknowledged writes, known to all clients instantly. */
export class Acknowledged {
  readonly writes: number[] = [];
  #newest = 0;

  next(): number {
    return ++this.#newest;
  }
}

export class StoreClient {
  /** Set while a paused machine is the only fault, against which the other nodes protect their clients. */
  isProtected = false;
  readonly #life: SimProcess;
  readonly #random: SeededRandom;

  constructor(
    readonly place: string,
    private readonly world: World,
    private readonly net: SimNet,
    private readonly fleet: Fleet,
    private readonly acknowledged: Acknowledged,
  ) {
    this.#life = world.life(`client at ${place}`);
    this.#random = world.random(`client at ${place}`);
  }

  async run(isOn: () => boolean): Promise<void> {
    while (isOn()) {
      await (this.#random.chance(0.6) ? this.write() : this.#read());
      await new Promise<void>((resolve) => void this.#life.clock.after(this.#random.next() * PAUSE_MAX_MS, resolve));
    }
  }

  /** Returns whether the write was acknowledged. */
  async write(): Promise<boolean> {
    const number = this.acknowledged.next();
    const isDone = await this.#ask<true>((redis, answer) => redis.write(number, () => answer(true)));
    if (isDone) this.acknowledged.writes.push(number);
    return isDone === true;
  }

  async #read(): Promise<void> {
    const told = this.acknowledged.writes.length;
    const seen = await this.#ask<ReadonlySet<unknown>>((redis, answer) => {
      // Pausing a whole machine is safe for writes, but its clients may get stale reads. See README.md.
      if (redis.isMaster && (this.isProtected || !this.net.mayBeOfThePast(redis.name))) answer(new Set(redis.entries));
    });
    if (!seen) return;
    const missing = this.acknowledged.writes.slice(0, told).find((number) => !seen.has(number));
    if (missing !== undefined)
      this.world.broken('no read is older than what was acknowledged', `${this.place} does not see write ${missing}`);
  }

  /**
   * Returns undefined on timeout. The response is sent from the requested address, so the machine must still hold it.
   */
  #ask<T>(act: (redis: SimRedis, answer: (value: T) => void) => void): Promise<T | undefined> {
    const { net, fleet, place } = this;
    return new Promise((resolve) => {
      const timer = this.#life.clock.after(ANSWER_MAX_MS, () => resolve(undefined));
      const machine = net.ownerSeenFrom(place, 'store', fleet.names);
      const redis = machine === undefined ? undefined : fleet.machines.get(machine)!.redis;
      if (machine === undefined || !redis || net.has(`block-${machine}`, place)) return;
      net.send(place, machine, redis.life, () => {
        try {
          act(redis, (value) => {
            if (!net.has('store', machine)) return;
            net.send(machine, place, this.#life, () => {
              timer.cancel();
              resolve(value);
            });
          });
        } catch {
          // A rejected request is not acknowledged.
        }
      });
    });
  }
}
