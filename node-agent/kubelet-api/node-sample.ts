/** What a node and everything on it use at one time: the source of all statistics that the agent gives out. */
import type { Clock } from '../../runtime/process/clock.js';
import type { Pod, PodStatus } from '../../schemas/meta/object.js';
import { qosOf } from '../pod/oom-score.js';
import { containerNamed, namesOfContainers } from '../pod/pod-facts.js';
import { podCgroupParent } from '../cgroups/cgroup-parent.js';
import type { ContainerState } from '../containers/container-runtime.js';
import type { ProbeCount } from '../probes/probe-counts.js';
import { CpuRates } from './cpu-rates.js';
import type { DiskUsage, MeteredContainer, MeteredPod, NetworkTraffic, Usage, UsageReader } from '../cgroups/usage.js';

/** A pod as its agent knows it. */
export interface KnownPod {
  readonly pod: Pod;
  readonly sandbox?: { readonly id: string } | undefined;
  /** By the volumes' names. */
  readonly volumePaths?: ReadonlyMap<string, string>;
  readonly probeCounts?: Iterable<ProbeCount>;
  status(): PodStatus;
  container(name: string): { readonly current: ContainerState; readonly previous?: ContainerState } | undefined;
}

export interface MachineFacts {
  readonly cgroupDriver: 'cgroupfs' | 'systemd' | 'none';
  readonly cpuCores: number;
  readonly memoryBytes: number;
  /** What tells it from other machines, by Prometheus' labels. */
  readonly ids: Readonly<Record<string, string>>;
}

export interface Sampled {
  readonly usage: Usage;
  /** Undefined until it has been looked at for a second. */
  readonly cpuNanoCores: number | undefined;
  readonly startedAtMs: number;
}

export interface ContainerSample extends Sampled, MeteredContainer {}

export interface PodSample extends Sampled {
  readonly pod: Pod;
  readonly sandboxId: string;
  readonly cgroup: string | undefined;
  readonly containers: readonly ContainerSample[];
  readonly network: readonly NetworkTraffic[];
}

export interface NodeSample extends Sampled {
  readonly timeMs: number;
  readonly machine: MachineFacts;
  readonly disk: DiskUsage;
  readonly network: readonly NetworkTraffic[];
  /** Those of which something runs. */
  readonly pods: readonly PodSample[];
  /** Containers that ended because no memory was left, also of pods that wait to be started again. */
  readonly oomKilled: readonly OomKilled[];
}

interface OomKilled {
  readonly pod: Pod;
  readonly state: ContainerState;
}

interface RunningPod extends MeteredPod {
  readonly known: KnownPod;
  /** The container that holds its network; empty where that isn't known. */
  readonly sandboxId: string;
}

/** Scrapes that come together share a sample. */
const FRESH_MS = 1_000;

export class NodeSampler {
  readonly #rates: CpuRates;
  #last: { readonly sample: Promise<NodeSample>; readonly withDetails: boolean; atMs: number } | undefined;

  constructor(
    private readonly reader: UsageReader,
    private readonly clock: Clock,
  ) {
    this.#rates = new CpuRates(clock);
  }

  /** As it is now, or was up to a second ago. */
  take(machine: MachineFacts, pods: Iterable<KnownPod>, withDetails: boolean): Promise<NodeSample> {
    const last = this.#last;
    const isFresh = last && this.clock.monotonic() - last.atMs < FRESH_MS;
    if (isFresh && (last.withDetails || !withDetails)) return last.sample;
    const all = Array.from(pods, (pod) => runningOf(pod, machine));
    const before = last?.sample.catch(() => undefined) ?? Promise.resolve(); // One at a time.
    const sample = before.then(() => this.#take(machine, all, withDetails));
    const next = { sample, withDetails, atMs: Number.POSITIVE_INFINITY }; // Fresh while it is being taken.
    this.#last = next;
    const forget = () => {
      if (this.#last === next) this.#last = undefined;
    };
    sample.then(() => {
      next.atMs = this.clock.monotonic();
      this.clock.after(FRESH_MS, forget);
    }, forget);
    return sample;
  }

  async #take(machine: MachineFacts, all: readonly RunningPod[], withDetails: boolean): Promise<NodeSample> {
    const running = all.filter(({ containers }) => containers.length > 0);
    const [{ usage, network, startedAtMs }, disk] = await Promise.all([
      this.reader.machine(running, withDetails),
      this.reader.disk(),
    ]);
    const node = { ...this.#sampled('', usage, startedAtMs), network, disk, machine };
    const pods: PodSample[] = [];
    for (const pod of running) pods.push(await this.#pod(pod, withDetails));
    this.#rates.forgetOthers();
    return { ...node, timeMs: this.clock.now(), pods, oomKilled: all.flatMap(({ known }) => oomKilledOf(known)) };
  }

  async #pod(running: RunningPod, withDetails: boolean): Promise<PodSample> {
    const { pod, cgroup, containers, sandboxId } = running;
    const { whole, containers: usages, network } = await this.reader.pod(running, withDetails);
    return {
      ...this.#sampled(pod.metadata.uid, whole, startOf(pod)),
      pod,
      cgroup,
      sandboxId,
      network,
      containers: containers.map((container, i) => {
        const { id, startedAtMs, createdAtMs } = container.state;
        return { ...container, ...this.#sampled(id, usages[i]!, startedAtMs ?? createdAtMs) };
      }),
    };
  }

  #sampled(id: string, usage: Usage, startedAtMs: number): Sampled {
    return { usage, cpuNanoCores: this.#rates.of(id, usage.cpuSeconds), startedAtMs };
  }
}

/** What of it can be measured. */
export function runningOf(known: KnownPod, { cgroupDriver }: MachineFacts): RunningPod {
  const { pod } = known;
  const containers = namesOfContainers(pod).flatMap((name) => {
    const [spec, state] = [containerNamed(pod, name), known.container(name)?.current];
    return spec && state?.state === 'running' ? [{ spec, state }] : [];
  });
  const cgroup = podCgroupParent(cgroupDriver, qosOf(pod), pod.metadata.uid);
  return { known, pod, containers, cgroup, sandboxId: known.sandbox?.id ?? '' };
}

/** Of one that runs on, its cgroup counts what was killed in it. */
function oomKilledOf(known: KnownPod): OomKilled[] {
  const seen = namesOfContainers(known.pod).map((name) => known.container(name));
  return seen
    .flatMap((container) => [container?.current, container?.previous])
    .filter((state) => state !== undefined)
    .filter(({ oomKilled, state }) => oomKilled && state === 'exited')
    .map((state) => ({ pod: known.pod, state }));
}

const startOf = ({ metadata, status }: Pod): number =>
  Date.parse(status?.startTime ?? metadata.creationTimestamp ?? '');
