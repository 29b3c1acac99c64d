/** A process that never loads a cache, and reads single objects from the store. Gateways do so only briefly. */
import { sleep } from '../../../runtime/process/clock.js';
import { ChangeFeeds } from '../../../runtime/views/change-feeds.js';
import type { DirectReads } from '../../../runtime/views/direct-reads.js';
import { ServiceUnavailableError } from '../../../schemas/errors.js';
import { kindByType } from '../../../schemas/kind-registry.js';
import { loggerOf } from '../../../simulator/cluster/sim-control-plane.js';
import type { FaultyBus } from '../world/faulty-bus.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { World } from '../../../simulator/world/world.js';
import { KEYS } from './host-user.js';
import { TYPES } from './sim-host.js';
import type { StoreServer } from './store-server.js';

const TYPE = TYPES[0]!;
const PAUSE_MS = 50;

export class DirectReader {
  readonly #reads: DirectReads;
  /** The store generation of the last response from the current server. */
  #seenGeneration: number | undefined;

  constructor(
    private readonly life: SimProcess,
    private readonly world: World,
    bus: FaultyBus,
    private readonly server: StoreServer,
  ) {
    const { clock, turn } = life;
    const ports = { clock, turn, bus: bus.of(life), random: world.random(life.name), logger: loggerOf(life) };
    this.#reads = new ChangeFeeds({ ...ports, store: server.readerOf(life) }).directReads;
  }

  async run(isOn: () => boolean): Promise<void> {
    while (isOn()) {
      await sleep(this.life.clock, PAUSE_MS);
      await this.#read().catch((error: Error) => error instanceof ServiceUnavailableError || this.world.fail(error));
    }
  }

  async #read(): Promise<void> {
    const { server, life } = this;
    const [{ generation }, answersFromPast] = [server, server.answersFromPast(life)];
    const wasCurrent = server.isCurrent(generation);
    await this.#reads.read(kindByType(TYPE)!, `default/${KEYS[0]}`);
    if (answersFromPast === server.answersFromPast(life)) {
      if (wasCurrent && server.isCurrent(generation)) this.#seenGeneration = generation;
    } else if (server.isCurrent(this.#seenGeneration))
      this.world.broken('a get does not return to a replaced store', `${life.name} has seen generation ${generation}`);
  }
}
