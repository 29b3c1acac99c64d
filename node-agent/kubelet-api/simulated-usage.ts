/** Reports the usage of a simulated machine. Values are computed only on request. */
import type { Clock } from '../../runtime/process/clock.js';
import { toPodCounters } from '../cgroups/cgroup-counters.js';
import type { CounterReader, PodCounters } from '../cgroups/usage.js';
import { idleLoad, loadOf, sumOf, trafficOf, usageOf } from './simulated-load.js';
import type { DiskUsage, MachineUsage, MeteredContainer, MeteredPod, PodUsage, UsageReader } from '../cgroups/usage.js';

interface Total {
  readonly atMs: number;
  readonly cpuSeconds: number;
}

const DISK: DiskUsage = {
  device: '/dev/vda',
  capacityBytes: 1024 ** 4,
  availableBytes: 900 * 1024 ** 3,
  inodes: 64 * 1024 ** 2,
  inodesFree: 60 * 1024 ** 2,
};

const MACHINE = '';

const startOf = ({ state }: MeteredContainer): number => state.startedAtMs ?? state.createdAtMs;

export class SimulatedUsage implements UsageReader, CounterReader {
  /** CPU totals by container id. They never decrease, even if an annotation lowers the load. */
  readonly #totals = new Map<string, Total>();
  readonly #startedAtMs: number;

  constructor(private readonly clock: Clock) {
    this.#startedAtMs = clock.now();
  }

  async machine(pods: readonly MeteredPod[], withDetails: boolean): Promise<MachineUsage> {
    this.#forgetOthers(pods);
    const load = sumOf([
      idleLoad,
      ...pods.flatMap(({ pod, containers }) => containers.map((container) => loadOf(pod, container))),
    ]);
    const ageSeconds = this.#ageOf(this.#startedAtMs);
    const cpuSeconds = this.#cpuSeconds(MACHINE, load.cores, ageSeconds);
    const usage = usageOf(load, cpuSeconds, ageSeconds, withDetails);
    return { usage, network: trafficOf(ageSeconds), startedAtMs: this.#startedAtMs };
  }

  async pod({ pod, containers }: MeteredPod, withDetails: boolean): Promise<PodUsage> {
    const all = containers.map((container) => {
      const load = loadOf(pod, container);
      const ageSeconds = this.#ageOf(startOf(container));
      return { load, ageSeconds, cpuSeconds: this.#cpuSeconds(container.state.id, load.cores, ageSeconds) };
    });
    const cpuSeconds = all.reduce((sum, entry) => sum + entry.cpuSeconds, 0);
    const ageSeconds = Math.max(0, ...all.map((entry) => entry.ageSeconds));
    return {
      whole: usageOf(sumOf(all.map(({ load }) => load)), cpuSeconds, ageSeconds, withDetails),
      containers: all.map((entry) => usageOf(entry.load, entry.cpuSeconds, entry.ageSeconds, withDetails)),
      network: trafficOf(ageSeconds),
    };
  }

  async counters(pod: MeteredPod): Promise<PodCounters> {
    return toPodCounters(await this.pod(pod, true));
  }

  async disk(): Promise<DiskUsage> {
    return DISK;
  }

  #ageOf(startedAtMs: number): number {
    return Math.max(0, (this.clock.now() - startedAtMs) / 1000);
  }

  #cpuSeconds(id: string, cores: number, ageSeconds: number): number {
    const atMs = this.clock.monotonic();
    const before = this.#totals.get(id) ?? { atMs, cpuSeconds: cores * ageSeconds };
    const cpuSeconds = before.cpuSeconds + (cores * (atMs - before.atMs)) / 1000;
    this.#totals.set(id, { atMs, cpuSeconds });
    return cpuSeconds;
  }

  #forgetOthers(pods: readonly MeteredPod[]): void {
    const running = new Set([MACHINE, ...pods.flatMap(({ containers }) => containers.map(({ state }) => state.id))]);
    for (const id of this.#totals.keys()) if (!running.has(id)) this.#totals.delete(id);
  }
}
