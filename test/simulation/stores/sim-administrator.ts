/** Runs `troupe store move` again and again during the faults. Each call of a command may be hit by one more fault. */
import { sleep } from '../../../runtime/process/clock.js';
import { moveType } from '../../../runtime/snapshots/servers/move-type.js';
import { settleMove } from '../../../runtime/snapshots/servers/settle-move.js';
import { HOME, type Move, serverOf } from '../../../runtime/snapshots/servers/store-map.js';
import type { HostFaults } from '../hosts/host-faults.js';
import { TYPES } from '../hosts/sim-host.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { World } from '../../../simulator/world/world.js';
import { copyBetween, type ServerClient } from './server-client.js';
import type { SeveralServers } from './several-servers.js';

const SERVERS = [HOME, 'second'];

export class SimAdministrator {
  readonly #random: SeededRandom;
  readonly #running = new Set<SimProcess>();
  /** The probability of a fault before each step of a command. */
  readonly #faultRate: number;
  #commands = 0;

  constructor(
    private readonly world: World,
    private readonly faults: HostFaults,
    private readonly servers: SeveralServers,
  ) {
    this.#random = world.random('administrator');
    this.#faultRate = this.#random.pick([0.02, 0.1, 0.2]);
    this.#schedule();
  }

  get isBusy(): boolean {
    return this.#running.size > 0;
  }

  pickServer(): string {
    return this.#random.pick(SERVERS);
  }

  #schedule(): void {
    this.world.schedule(this.world.nature, this.#random.next() * 600, () => {
      this.#schedule();
      if (this.faults.isStorm) this.#act();
    });
  }

  #act(): void {
    const { map } = this.servers;
    const type = this.#random.pick(TYPES);
    if (this.#random.chance(0.5)) this.servers.rememberState(type);
    if (this.#random.chance(0.05)) this.#cutHost();
    if (map.move && this.#random.chance(0.5)) this.#settle(map.move);
    else this.#move(type, SERVERS.find((name) => name !== serverOf(map, type))!);
  }

  #cutHost(): void {
    const host = `host-${this.#random.between(1, 3)}`;
    this.faults.count('server cut', 'idle', host);
    this.faults.cut(host, 'second', this.#random.next() * 6_000);
  }

  #move(type: string, to: string): void {
    this.#run(async (life, servers) => {
      const openCopy = (move: Move) => copyBetween(servers(move.from), servers(move.to), move);
      await moveType({ servers, clock: life.clock, openCopy }, type, to);
      this.faults.count('move', 'idle', `${type} to ${to}`);
    });
  }

  /** Any process may end a move at any time. */
  #settle({ number }: Move): void {
    this.faults.count('move ended by another', 'idle', '');
    this.#run((_, servers) => settleMove(servers, number));
  }

  #run(command: (life: SimProcess, servers: (name: string) => ServerClient) => Promise<void>): void {
    const life = this.world.life(`command#${++this.#commands}`);
    const clients = new Map(SERVERS.map((name) => [name, this.#withFaults(life, this.servers.connect(life, name))]));
    this.#running.add(life);
    life.onDeath(() => this.#running.delete(life));
    void command(life, (name) => clients.get(name)!)
      .catch(({ message }: Error) => this.world.trace.add(`${life.name} fails: ${message}`))
      .finally(() => life.kill());
  }

  #withFaults(life: SimProcess, client: ServerClient): ServerClient {
    const after = <T>(step: () => Promise<T>): Promise<T> => life.whileAlive(this.#injectFault(life)).then(step);
    return {
      ...client,
      mark: (type) => after(() => client.mark(type)),
      swapMark: (...args) => after(() => client.swapMark(...args)),
      swapRecord: (...args) => after(() => client.swapRecord(...args)),
      call: (name, work) => after(() => client.call(name, work)),
    };
  }

  async #injectFault(life: SimProcess): Promise<void> {
    const random = this.#random;
    if (!this.faults.isStorm || !random.chance(this.#faultRate)) return;
    const fault = random.pick(['command killed', 'command stalled', 'command stalled', 'server restart'] as const);
    this.faults.count(fault, 'idle', life.name);
    if (fault === 'command killed') return life.kill();
    if (fault === 'command stalled') return sleep(life.clock, random.next() * random.pick([100, 3_000]));
    this.servers.restartServer(this.pickServer(), random.next() * 50, random.chance(0.7));
    await sleep(life.clock, random.next() * 100);
  }
}
