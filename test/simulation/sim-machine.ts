/** A simulated node. Its hardware and containers outlive its agent, which can crash and restart. */
import type { Bus } from '../../bus/bus.js';
import type { ClaimHost } from '../../node-agent/claims/claim-host.js';
import { MemoryAgentState } from '../../node-agent/node/agent-state.js';
import type { HousekeepingContext, Housekeeping } from '../../node-agent/node/lazy-housekeeping.js';
import type { NodeAgentDependencies } from '../../node-agent/node/agent-dependencies.js';
import { NodeAgent } from '../../node-agent/node/node-agent.js';
import type { MachineGauge } from '../../node-agent/housekeeping/machine-gauge.js';
import { NodeHousekeeping } from '../../node-agent/housekeeping/node-housekeeping.js';
import { parseThresholds } from '../../node-agent/housekeeping/thresholds.js';
import { MachinePorts } from '../../node-agent/network/services/machine-ports.js';
import { ServiceFollower } from '../../node-agent/network/services/service-follower.js';
import type { SimulatedNetwork } from '../../node-agent/containers/simulated-network.js';
import { SimulatedTransport } from '../../node-agent/containers/simulated-transport.js';
import { SimulatedUsage } from '../../node-agent/kubelet-api/simulated-usage.js';
import { runtimeHandlers } from '../../schemas/messages/node-feeds.js';
import { DiskAudit } from './disk-audit.js';
import { DiskVolumes, DiskRuntime } from './disk-runtime.js';
import { isOfJob } from './job-user.js';
import { ModelledRules, noListeners } from './modelled-services.js';
import { loggerOf } from '../../simulator/cluster/sim-control-plane.js';
import { diskBytes, SimDisk } from './sim-disk.js';
import type { SimProcess } from '../../simulator/world/sim-process.js';
import type { World } from '../../simulator/world/world.js';
// Loaded before the simulation starts, because reading a file takes real time that the seed does not control.
import '../../node-agent/housekeeping/evictor.js';
import '../../node-agent/housekeeping/image-manager.js';
import '../../node-agent/kubelet-api/agent-endpoints.js';

export const machineCpuMillis = 4_000;
const CPU_CORES = 4;
const MEMORY_BYTES = 8 * 1024 ** 3;
export const machinePodsMax = 12;
/** The fraction of a Job's containers that fail, within their usual run time. */
const JOB_FAILURES = 0.2;
const JOB_LIFE_MS = 1_000;
const THRESHOLDS = parseThresholds('memory.available<100Mi,nodefs.available<10%,imagefs.available<15%');
/** Shorter than the recovery phase, by whose end nodes must have no taints. */
const TOLD_MS = 60_000;

export type MachineParts = Partial<Pick<NodeAgentDependencies, 'volumes' | 'createBackups'>>;

export class SimMachine {
  readonly hardware: SimProcess;
  readonly runtime: DiskRuntime;
  readonly disk: SimDisk;
  /** Like kernel rules, these persist while no agent is running. */
  readonly rules = new ModelledRules();
  readonly #volumes: DiskVolumes;
  readonly #evictions: DiskAudit;
  #state = new MemoryAgentState();
  onEvicted: (pod: string) => void = () => {};
  /** Set on a node that has a DRA driver. */
  claimHostOf: ((agent: SimProcess) => ClaimHost) | undefined;
  /** No Job container fails during recovery, because the backoff after another failure might outlast that phase. */
  isCalm = false;
  /** The `kubeletVersion` that the agent reports from its next start, if it is not that of this release. */
  version: string | undefined;
  #agentLife: SimProcess | undefined;
  #agent: NodeAgent | undefined;
  #lives = 0;
  /** The simulated time until which the node is short of memory. */
  #shortUntilMs = 0;

  constructor(
    readonly name: string,
    private readonly world: World,
    private readonly bus: { of(life: SimProcess): Bus },
    private readonly network: SimulatedNetwork,
    readonly address: string,
    private readonly parts: MachineParts = {},
  ) {
    this.hardware = world.life(`machine ${name}`);
    const random = world.random(`machine ${name}`);
    this.disk = new SimDisk(world.random(`disk of ${name}`), world.nowMs);
    this.#volumes = new DiskVolumes(this.disk);
    this.#evictions = new DiskAudit(world, this.disk, (pod) => this.onEvicted(pod));
    const options = {
      clock: this.hardware.clock,
      random,
      network,
      cpuCores: CPU_CORES,
      memoryBytes: MEMORY_BYTES,
      sandboxDelayMs: 1 + random.next() * 20,
      startDelayMs: 1 + random.next() * 50,
      stopDelayMs: random.next() * 200,
      initMs: 20,
    };
    this.runtime = new DiskRuntime(options, this.disk, world);
    this.#failSome();
  }

  #failSome(): void {
    const random = this.world.random(`ends on ${this.name}`);
    this.runtime.watch(({ kind, id, pod }) => {
      if (kind !== 'started' || !isOfJob(pod.name) || !random.chance(JOB_FAILURES) || this.isCalm) return;
      this.hardware.clock.after(random.next() * JOB_LIFE_MS, () => this.runtime.crash(id, 1));
    });
  }

  get hasAgent(): boolean {
    return this.#agentLife?.isAlive ?? false;
  }

  /** The agent's process, if it is running. */
  get agentLife(): SimProcess | undefined {
    return this.hasAgent ? this.#agentLife : undefined;
  }

  /** The handler of each RuntimeClass, as known to the agent. */
  get handlers(): ReadonlyMap<string, string> {
    return this.#agent?.feeds.subscribe(runtimeHandlers).items ?? new Map();
  }

  startAgent(): void {
    if (this.hasAgent || !this.hardware.isAlive) return;
    const life = this.world.life(`agent ${this.name}#${++this.#lives}`);
    this.#agentLife = life;
    this.#agent = new NodeAgent({
      nodeName: this.name,
      bus: this.bus.of(life),
      runtime: life.scoped(this.runtime),
      transport: life.scoped(new SimulatedTransport(this.network)),
      volumes: life.scoped(this.parts.volumes ?? this.#volumes),
      createBackups: this.parts.createBackups,
      dataStore: life.scoped(this.#state),
      claimHost: this.claimHostOf?.(life),
      clock: life.clock,
      turn: life.turn,
      random: this.world.random(`${life.name} chance`),
      logger: loggerOf(life),
      loadHousekeeping: async (agent) => this.#careOf(agent),
      options: {
        version: this.version,
        podsMax: machinePodsMax,
        capacity: { 'ephemeral-storage': String(diskBytes) },
        apiService: { host: '10.96.0.1', port: 443 },
        addresses: [
          { type: 'InternalIP', address: this.address },
          { type: 'Hostname', address: this.name },
        ],
      },
    });
    this.#agent.feeds.subscribe(runtimeHandlers);
    this.#followServices(this.#agent, life);
    this.#agent.start().catch((error: Error) => this.world.fail(error));
  }

  runShort(ms: number): void {
    this.#shortUntilMs = this.world.elapsedMs + ms;
  }

  /** Creates housekeeping that evicts pods and deletes images as on a real node. There are no logs to manage. */
  #careOf(agent: HousekeepingContext): Housekeeping {
    const available = () => (this.world.elapsedMs < this.#shortUntilMs ? 1 : MEMORY_BYTES);
    const gauge: MachineGauge = {
      observe: async () => ({
        'memory.available': { capacity: MEMORY_BYTES, available: available() },
        'nodefs.available': this.disk.room,
        'imagefs.available': this.disk.room,
      }),
      hasImageDisk: () => false,
      sizesOf: async (folders) => this.disk.sizesOf(folders),
    };
    const options = {
      dataDirectory: '/simulated',
      thresholds: THRESHOLDS,
      images: { highPercent: 85, lowPercent: 80 },
    };
    const print = () => {};
    const usage = new SimulatedUsage(agent.clock);
    const host = { usage: async () => usage, forwardPort: async () => {} };
    const { imageList } = this.disk;
    const pods = () => this.#evictions.hear(agent.pods());
    const reachesControlPlane = async (budgetMs: number) => {
      const isReached = await agent.reachesControlPlane(budgetMs);
      this.#evictions.isOffline = !isReached;
      return isReached;
    };
    const upkeep = new NodeHousekeeping(
      { ...options, print, gauge, imageList, pressureTransitionMs: TOLD_MS },
      { ...agent, host, pods, reachesControlPlane },
    );
    return {
      runOnce: () => upkeep.runOnce(),
      stop: () => upkeep.stop(),
      recordPull: (...image) => upkeep.recordPull(...image),
      requiredCredentials: (...image) => upkeep.requiredCredentials(...image),
    };
  }

  #followServices({ feeds }: NodeAgent, life: SimProcess): void {
    const { name, address, rules } = this;
    void new ServiceFollower({
      feeds,
      rules: life.scoped(rules),
      context: { node: name, addresses: [address] },
      ports: new MachinePorts(noListeners(address)),
      checks: { isHealthy: false, record() {}, stop() {} },
      flows: { deleteStale() {}, stop() {} },
      clock: life.clock,
      logger: loggerOf(life),
    });
  }

  /** Kills the agent, and discards its persisted state if `losesState`. */
  crashAgent(losesState = false): void {
    this.#agentLife?.kill();
    if (losesState) this.#state = new MemoryAgentState();
  }

  /** Stops the agent gracefully. */
  async stopAgent(): Promise<void> {
    const life = this.#agentLife;
    await this.#agent?.stop();
    life?.kill();
  }

  /** Destroys the machine and everything that runs on it. */
  destroy(): void {
    this.crashAgent();
    this.hardware.kill();
  }
}
