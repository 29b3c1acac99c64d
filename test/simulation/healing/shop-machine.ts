/** A node of a site with healing. Its files and its pods' addresses outlast a reboot, and it can run short of resources. */
import { RuntimeError } from '../../../node-agent/containers/container-runtime.js';
import type { SimulatedSiteNetwork } from '../../../node-agent/healing/simulated-site-network.js';
import type { HealingRecord } from '../../../node-agent/healing/site-healing.js';
import { NodeHousekeeping } from '../../../node-agent/housekeeping/node-housekeeping.js';
import { parseThresholds } from '../../../node-agent/housekeeping/thresholds.js';
import type { NodeAgentDependencies } from '../../../node-agent/node/agent-dependencies.js';
import type { HousekeepingContext } from '../../../node-agent/node/lazy-housekeeping.js';
import { NodeAgent } from '../../../node-agent/node/node-agent.js';
import type { OfflineCache } from '../../../node-agent/offline/cache-directory.js';
import { sleep } from '../../../runtime/process/clock.js';
import { endpointSliceFeed, serviceFeed } from '../../../schemas/messages/service-feeds.js';
import { NEIGHBOR_KEY_ANNOTATION } from '../../../schemas/sites/neighbors.js';
import { isSpare } from '../../../schemas/kinds/pod/spares.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SimHub } from '../federation/sim-hub.js';
import { SimDisk } from '../sim-disk.js';
import { SiteMachine } from '../sites/site-machine.js';
import { SimulatedUsage } from '../../../node-agent/kubelet-api/simulated-usage.js';
import { EXCHANGE_MS } from '../../../node-agent/healing/site-network.js';
import type { SimPodNetwork } from './sim-pod-network.js';
import { podRangesFeed } from '../../../schemas/messages/pod-ranges-feed.js';

const PULL_MS = 4_000;
const PULL_TIMEOUT_MS = 30_000;
const CAPACITY = 1e9;

export class ShopMachine extends SiteMachine {
  isOn = true;
  /** Whether its next agent is of a release without healing. */
  isOld = false;
  shortOf: 'disk' | 'memory' | undefined;
  isProxyUp = true;
  /** An agent has set up the pod network since the boot. */
  hasRules = false;
  /** No process runs, but the kernel answers. */
  isFrozen = false;
  /** Without it, the agent knows its neighbors only by their reports. */
  podNetwork: SimPodNetwork | undefined;
  agent: NodeAgent | undefined;
  /** The pods with a running container, by its ID. */
  readonly running = new Map<string, { readonly name: string; readonly address: string }>();
  readonly #addresses = new Map<string, string>();
  readonly #files = { feeds: new Map<string, unknown>(), config: new Map<string, unknown>() };
  #record: HealingRecord | undefined;
  #agentLife: SimProcess | undefined;
  #hasLostContainers = false;
  #thawListener: (() => void) | undefined;

  constructor(
    private readonly number: number,
    private readonly hub: SimHub,
    private readonly lan: SimulatedSiteNetwork,
  ) {
    super(
      `shop-${number}`,
      { world: hub.world, busOf: (life) => hub.bus.of(life) },
      { cpuCores: 8, rate: 0.98 + (number % 4) / 100 },
    );
    const { runtime } = this;
    const [createSandbox, pullImage] = [runtime.createSandbox.bind(runtime), runtime.pullImage.bind(runtime)];
    runtime.createSandbox = async (...request) => {
      const sandbox = await createSandbox(...request);
      const address = this.#addresses.get(sandbox.pod.uid) ?? `10.65.${number}.${this.#addresses.size + 2}`;
      this.#addresses.set(sandbox.pod.uid, address);
      Object.assign(sandbox.ips, [address]);
      return sandbox;
    };
    runtime.pullImage = async (reference) => {
      const isCut = this.cut !== 'none';
      await sleep(hub.world.nature.clock, isCut ? PULL_TIMEOUT_MS : PULL_MS);
      if (isCut) throw new RuntimeError('pull-failed', 'dial tcp: i/o timeout');
      return pullImage(reference);
    };
    runtime.watch(({ kind, id, pod }) => {
      if (kind === 'started') this.running.set(id, { name: pod.name, address: this.#addresses.get(pod.uid)! });
      if (kind === 'exited') this.running.delete(id);
    });
  }

  get podCIDR(): string {
    return `10.65.${this.number}.0/24`;
  }

  /** The endpoints to which this node sends a Service's connections. */
  routesOf(service: string) {
    const slices = [...(this.agent?.feeds.subscribe(endpointSliceFeed).items.values() ?? [])];
    const ends = slices.flatMap((slice) => (slice.service === `default/${service}` ? slice.ends : []));
    return ends.some(({ ready }) => ready) ? ends.filter(({ ready }) => ready) : ends.filter(({ serving }) => serving);
  }

  override crashAgent(): void {
    super.crashAgent();
    this.lan.listeners.delete(this.name);
  }

  override powerOff(): void {
    super.powerOff();
    this.lan.leases.delete(this.name);
    this.isOn = this.hasRules = false;
    this.agent = undefined;
  }

  /** Suspends the agent, and with `withPods` all other processes too. */
  freeze(withPods: boolean): void {
    const { listeners } = this.lan;
    const listener = listeners.get(this.name)!;
    this.isFrozen = withPods;
    this.#agentLife!.freeze();
    listeners.set(this.name, () => sleep(this.hub.world.nature.clock, EXCHANGE_MS).then(() => 'hung'));
    this.#thawListener = () => listeners.set(this.name, listener);
  }

  thaw(): void {
    this.isFrozen = false;
    this.#thawListener?.();
    this.#agentLife!.thaw();
  }

  /** As with Docker, the containers stop too, unless `keepsContainers`. The agent hears of neither. */
  stopEngine(keepsContainers = false): void {
    this.runtime.setDown(true);
    if (!keepsContainers) this.running.clear();
    this.#hasLostContainers = !keepsContainers;
  }

  /** The agent sees one application's containers exit before the engine stops, and the others outlive it. */
  async stopEngineAfter(app: string): Promise<void> {
    const ids = [...this.running].flatMap(([id, { name }]) => (name.startsWith(app) ? id : []));
    await Promise.all(ids.map((id) => this.runtime.stopContainer(id, 0)));
    this.stopEngine(true);
  }

  startEngine(): void {
    this.runtime.setDown(false);
    if (this.#hasLostContainers) this.runtime.reboot();
  }

  protected override createAgent(deps: NodeAgentDependencies, life: SimProcess): NodeAgent {
    this.isOn = this.hasRules = true;
    this.#agentLife = life;
    const probes = this.podNetwork?.probesOf(this.name, deps.clock);
    const store = life.scoped({
      load: async () => this.#record,
      save: async (record: HealingRecord | undefined) => {
        if (this.shortOf === 'disk') throw new Error('no space left on device');
        this.#record = record;
      },
    });
    const load = async () => {
      const saved = await deps.dataStore.load();
      return saved && { ...saved, pods: saved.pods.filter(({ metadata }) => !this.isOld || !isSpare(metadata)) };
    };
    this.agent = new NodeAgent({
      ...deps,
      bus: { ...deps.bus, isConnected: () => this.cut === 'none' },
      dataStore: { load, save: (desired) => deps.dataStore.save(desired) },
      feedCache: cacheIn(this.#files.feeds),
      configCache: cacheIn(this.#files.config),
      loadHealing: this.isOld ? undefined : (agent) => this.lan.join(agent, { store, probes }),
      loadHousekeeping: async (agent) => this.#housekeeping(agent),
      options: {
        ...deps.options,
        annotations: { ...deps.options?.annotations, [NEIGHBOR_KEY_ANNOTATION]: 'k'.repeat(43) },
        addresses: [{ type: 'InternalIP', address: `192.168.1.${this.number}` }],
        ingressProxyCondition: () => ({ status: this.isProxyUp ? 'True' : 'False', reason: 'Simulated', message: '' }),
      },
    });
    this.agent.feeds.subscribe(serviceFeed);
    this.agent.feeds.subscribe(podRangesFeed);
    this.agent.feeds.subscribe(endpointSliceFeed);
    return this.agent;
  }

  /** Something other than the pods fills the disk. */
  #housekeeping(agent: HousekeepingContext): NodeHousekeeping {
    const { world } = this.hub;
    const disk = new SimDisk(world.random(`disk of ${this.name}`), world.nowMs);
    const room = (resource: string) => ({ capacity: CAPACITY, available: this.shortOf === resource ? 1 : CAPACITY });
    const gauge = {
      observe: async () => ({ 'memory.available': room('memory'), 'nodefs.available': room('disk') }),
      hasImageDisk: () => false,
      sizesOf: async (folders: readonly string[]) => disk.sizesOf(folders),
    };
    const usage = new SimulatedUsage(agent.clock);
    return new NodeHousekeeping(
      {
        dataDirectory: '/simulated',
        thresholds: parseThresholds('memory.available<1Mi,nodefs.available<10%'),
        images: { highPercent: 85, lowPercent: 80 },
        print: () => {},
        gauge,
        imageList: disk.imageList,
        pressureTransitionMs: 30_000,
      },
      { ...agent, host: { usage: async () => usage, forwardPort: async () => {} } },
    );
  }
}

const cacheIn = (files: Map<string, unknown>): OfflineCache => ({
  saved: new Map(files),
  isDamaged: () => false,
  write: (key, getValue) => void files.set(key, getValue()),
  remove: (key) => void files.delete(key),
  removeDamaged: () => {},
  flush: async () => {},
});
