/**
 * A node of the full simulation. Its containers are observed, and each one that its agent stops is checked against the
 * stored objects.
 */
import type { SimulatedNetwork } from '../../../node-agent/containers/simulated-network.js';
import { isFinishedPod } from '../pod-room.js';
import { machineCpuMillis, SimMachine } from '../sim-machine.js';
import type { FaultyBus } from '../world/faulty-bus.js';
import type { World } from '../../../simulator/world/world.js';
import type { FullAudit } from './full-audit.js';
import type { FullFaults } from './full-faults.js';

/** How long after a data loss agents may still act on the lost writes. */
const AFTER_LOSS_MS = 30_000;

export class FullMachine extends SimMachine {
  /** Maps each running container to its pod's uid. */
  readonly #running = new Map<string, string>();
  #heardSinceMs: number | undefined;

  constructor(
    name: string,
    address: string,
    private readonly inWorld: World,
    bus: FaultyBus,
    network: SimulatedNetwork,
    private readonly audit: FullAudit,
    private readonly faults: FullFaults,
    private readonly others: () => Iterable<FullMachine>,
  ) {
    super(name, inWorld, bus, network, address);
    this.runtime.watch((event) => {
      const { kind, id, pod } = event;
      audit.places.seen(name, event);
      if (kind === 'started') this.#started(id, pod.uid);
      if (kind === 'exited' || kind === 'removed') this.#running.delete(id);
    });
    this.#judgeStops();
  }

  get agentName(): string {
    return `agent ${this.name}`;
  }

  runs(uid: string): boolean {
    return [...this.#running.values()].includes(uid);
  }

  get isReachable(): boolean {
    const life = this.agentLife;
    return life !== undefined && !life.isFrozen && !this.faults.isOffBus(this.agentName);
  }

  /** Called periodically to track since when the agent has been continuously reachable. */
  look(): void {
    if (!this.isReachable) this.#heardSinceMs = undefined;
    else this.#heardSinceMs ??= this.inWorld.elapsedMs;
  }

  get reachableSinceMs(): number | undefined {
    this.look();
    return this.#heardSinceMs;
  }

  #started(id: string, uid: string): void {
    this.#running.set(id, uid);
    this.inWorld.trace.add(`${this.name} runs ${uid}`);
    for (const other of this.others())
      if (other !== this && other.runs(uid) && !this.#isExcused(uid, other))
        this.inWorld.broken('a pod runs on one machine', `${uid}: on ${other.name}, then on ${this.name}`);
    const used = [...new Set(this.#running.values())].reduce(
      (sum, one) => sum + (this.audit.rooms.get(one)?.cpuMillis ?? 0),
      0,
    );
    if (used > machineCpuMillis)
      this.inWorld.broken('an agent runs what fits', `${this.name}: ${used} m of ${machineCpuMillis} m`);
  }

  /** A duplicate pod is excused if the store lost its binding while the original node's agent could not report it. */
  #isExcused(uid: string, other: FullMachine): boolean {
    const lost = this.audit.lostBinds.get(uid);
    if (lost?.node !== other.name) return false;
    const sinceMs = other.reachableSinceMs;
    return !this.faults.isCleanLoss || sinceMs === undefined || sinceMs > lost.atMs;
  }

  /** Checks that the agent stops only pods that are no longer desired. */
  #judgeStops(): void {
    const { runtime } = this;
    const stopContainer = runtime.stopContainer.bind(runtime);
    runtime.stopContainer = (id, graceSeconds) => {
      const uid = this.#running.get(id);
      if (uid !== undefined) this.#stops(uid);
      return stopContainer(id, graceSeconds);
    };
    const stopSandbox = runtime.stopSandbox.bind(runtime);
    runtime.stopSandbox = async (id) => {
      const sandbox = await runtime.sandbox(id);
      if (sandbox && this.runs(sandbox.pod.uid)) this.#stops(sandbox.pod.uid);
      return stopSandbox(id);
    };
  }

  #stops(uid: string): void {
    this.inWorld.trace.add(`${this.name} stops ${uid}`);
    const pod = this.audit.pod(uid);
    const isAlone = pod && !pod.spec.nodeName && !pod.metadata.deletionTimestamp;
    if (isAlone && this.audit.lostBinds.get(uid)?.node === this.name && !this.#isExcused(uid, this))
      this.inWorld.broken('a pod whose binding is lost keeps running on its node', `${this.name} stops ${uid}`);
    if (this.inWorld.elapsedMs - this.audit.lostAtMs < AFTER_LOSS_MS) return;
    const isWanted = pod && pod.spec.nodeName === this.name && !pod.metadata.deletionTimestamp && !isFinishedPod(pod);
    if (isWanted)
      this.inWorld.broken(
        'an agent stops only what is no longer wanted',
        `${this.name} stops ${pod.metadata.namespace}/${pod.metadata.name} ${uid}`,
      );
  }
}
