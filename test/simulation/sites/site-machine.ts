/** A simulated node whose link can be cut, which can lose power, and whose clocks can be wrong. */
import { AskTimeoutError, type Bus } from '../../../bus/bus.js';
import { SimulatedNetwork } from '../../../node-agent/containers/simulated-network.js';
import { SimulatedRuntime } from '../../../node-agent/containers/simulated-runtime.js';
import { SimulatedTransport } from '../../../node-agent/containers/simulated-transport.js';
import { MemoryAgentState } from '../../../node-agent/node/agent-state.js';
import type { NodeAgentDependencies } from '../../../node-agent/node/agent-dependencies.js';
import { NodeAgent } from '../../../node-agent/node/node-agent.js';
import type { SiteStore } from '../../../node-agent/node/site-store.js';
import { SimulatedVolumes } from '../../../node-agent/volumes/simulated-volumes.js';
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import type { SiteSettings } from '../../../schemas/sites/site.js';
import type { Cluster } from '../cluster.js';
import { loggerOf } from '../../../simulator/cluster/sim-control-plane.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';

export class SiteMachine {
  readonly runtime: SimulatedRuntime;
  /** `down` loses only the messages to the node, so the control plane still receives its requests. */
  cut: 'none' | 'down' | 'both' = 'none';
  /** The error of the wall clock. */
  offsetMs = 0;
  /** Whether the agent ignores sites, as those of earlier releases do. */
  isLegacy = false;
  readonly #network = new SimulatedNetwork();
  readonly #volumes = new SimulatedVolumes();
  readonly #state = new MemoryAgentState();
  #settings: SiteSettings | undefined;
  #lease: { seconds: number; untilMs: number; boot: number } | undefined;
  #boot = 0;
  #lives = 0;
  #life: SimProcess | undefined;

  /** `rate` is the speed of the machine's monotonic clock. */
  constructor(
    readonly name: string,
    private readonly cluster: Pick<Cluster, 'world' | 'busOf'>,
    private readonly shape: { readonly cpuCores: number; readonly rate: number },
  ) {
    const { clock } = cluster.world.life(`machine ${name}`);
    const random = cluster.world.random(`machine ${name}`);
    this.runtime = new SimulatedRuntime({ clock, random, network: this.#network, cpuCores: shape.cpuCores });
  }

  /** Lets a subclass create the agent differently. */
  protected createAgent(deps: NodeAgentDependencies, _life: SimProcess): NodeAgent {
    return new NodeAgent(deps);
  }

  startAgent(): void {
    if (this.#life?.isAlive) return;
    const { world } = this.cluster;
    const life = (this.#life = world.life(`agent ${this.name}#${++this.#lives}`));
    const { rate } = this.shape;
    const clock: Clock = {
      now: () => life.clock.now() + this.offsetMs,
      monotonic: () => life.clock.monotonic() * rate,
      after: (ms, fn) => life.clock.after(ms / rate, fn),
    };
    const deps: NodeAgentDependencies = {
      nodeName: this.name,
      bus: this.#link(this.cluster.busOf(life), clock),
      runtime: life.scoped(this.runtime),
      transport: life.scoped(new SimulatedTransport(this.#network)),
      volumes: life.scoped(this.#volumes),
      dataStore: life.scoped(this.#state),
      ...(!this.isLegacy && { siteStore: this.#siteStore(life) }),
      clock,
      turn: life.turn,
      random: world.random(`${life.name} chance`),
      logger: loggerOf(life),
      options: { apiService: { host: '10.96.0.1', port: 443 } },
    };
    const agent = this.createAgent(deps, life);
    if (this.isLegacy) agent.site.receive = () => {};
    agent.start().catch((error: Error) => world.fail(error));
  }

  crashAgent(): void {
    this.#life?.kill();
  }

  powerOff(): void {
    this.crashAgent();
    this.runtime.reboot();
    this.#boot++;
  }

  #siteStore(life: SimProcess): SiteStore {
    const uptimeMs = () => life.world.elapsedMs * this.shape.rate;
    return {
      settings: life.scoped<SiteStore['settings']>({
        load: async () => this.#settings,
        save: async (settings) => void (this.#settings = settings),
      }),
      lease: life.scoped<SiteStore['lease']>({
        load: async () => {
          const saved = this.#lease;
          return (
            saved && { seconds: saved.seconds, leftMs: saved.boot === this.#boot ? saved.untilMs - uptimeMs() : 0 }
          );
        },
        save: async (lease) => {
          this.#lease = lease && { seconds: lease.seconds, untilMs: uptimeMs() + lease.leftMs, boot: this.#boot };
        },
      }),
    };
  }

  #link(bus: Bus, clock: Clock): Bus {
    const lost = new Promise<never>(() => {});
    const link: Partial<Bus> = {
      ask: async (subject, ask, options) => {
        const outcome = this.cut === 'both' ? undefined : await Promise.allSettled([bus.ask(subject, ask, options)]);
        if (outcome && this.cut === 'none') {
          if (outcome[0].status === 'rejected') throw outcome[0].reason;
          return outcome[0].value;
        }
        await sleep(clock, ask.budgetMs);
        throw new AskTimeoutError(`${ask.address} did not answer`);
      },
      publish: (subject, message) => void (this.cut !== 'both' && bus.publish(subject, message)),
      subscribe: (subject, handler) =>
        bus.subscribe(subject, (...received) => void (this.cut === 'none' && handler(...received))),
      serveGather: (subject, handler) => bus.serveGather(subject, (ask) => (this.cut === 'none' ? handler(ask) : lost)),
      serve: (subject, handler) => bus.serve(subject, (ask) => (this.cut === 'none' ? handler(ask) : lost)),
    };
    return { ...bus, ...link };
  }
}
