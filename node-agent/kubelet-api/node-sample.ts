/**
 * Samples the usage of a node and all its pods at one point in time. The agent's usage statistics derive from these
 * samples.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { Pod, PodStatus } from '../../schemas/meta/object.js';
import { qosOf } from '../pod/oom-score.js';
import { containerNamed, namesOfContainers } from '../pod/pod-facts.js';
import { podCgroupParent } from '../cgroups/cgroup-parent.js';
import type { ContainerState } from '../containers/container-runtime.js';
import type { ProbeCount } from '../probes/probe-counts.js';
import { CpuRates } from './cpu-rates.js';
import type { DiskUsage, MeteredContainer, MeteredPod, NetworkTraffic, Usage, UsageReader } from '../cgroups/usage.js';
import { skipItem } from '../../runtime/process/skipped-items.js';

/** The node agent's view of a pod. */
export interface KnownPod {
  readonly pod: Pod;
  readonly sandbox?: { readonly id: string } | undefined;
  /** Keyed by volume name. */
  readonly volumePaths?: ReadonlyMap<string, string>;
  readonly probeCounts?: Iterable<ProbeCount>;
  status(): PodStatus;
  container(name: string): { readonly current: ContainerState; readonly previous?: ContainerState } | undefined;
}

export interface MachineFacts {
  readonly runtimeName?: string;
  readonly cgroupDriver: 'cgroupfs' | 'systemd' | 'none';
  readonly cpuCores: number;
  readonly memoryBytes: number;
  /** Prometheus labels that identify the machine. */
  readonly ids: Readonly<Record<string, string>>;
}

export interface Sampled {
  readonly usage: Usage;
  /** Undefined until two samples at least a second apart exist. */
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
  /** Pods with at least one running container. */
  readonly pods: readonly PodSample[];
  /** Containers that were OOM-killed, including those of pods that are waiting for a restart. */
  readonly oomKilled: readonly OomKilled[];
}

interface OomKilled {
  readonly pod: Pod;
  readonly state: ContainerState;
}

interface RunningPod extends MeteredPod {
  readonly known: KnownPod;
  /** The container that owns the pod's network namespace. Empty if unknown. */
  readonly sandboxId: string;
}

/** Scrapes within this interval share a sample. */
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

  /** Returns a sample that is at most one second old. */
  getSample(machine: MachineFacts, pods: Iterable<KnownPod>, withDetails: boolean): Promise<NodeSample> {
    const last = this.#last;
    const isFresh = last && this.clock.monotonic() - last.atMs < FRESH_MS;
    if (isFresh && (last.withDetails || !withDetails)) return last.sample;
    const all = Array.from(pods, (pod) => runningOf(pod, machine));
    const before = last?.sample.catch(() => undefined) ?? Promise.resolve(); // Take one sample at a time.
    const sample = before.then(() => this.#take(machine, all, withDetails));
    const next = { sample, withDetails, atMs: Number.POSITIVE_INFINITY }; // A sample in progress counts as fresh.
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
    for (const pod of running) {
      const { namespace, name } = pod.pod.metadata;
      await this.#pod(pod, withDetails).then(
        (sample) => pods.push(sample),
        (error: Error) => skipItem('usage', `pods/${namespace}/${name}`, error.message),
      );
    }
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

/** Returns the measurable parts of a pod: its cgroup, sandbox and running containers. */
export function runningOf(known: KnownPod, { cgroupDriver, runtimeName }: MachineFacts): RunningPod {
  const { pod } = known;
  const containers = namesOfContainers(pod).flatMap((name) => {
    const [spec, state] = [containerNamed(pod, name), known.container(name)?.current];
    return spec && state?.state === 'running' ? [{ spec, state }] : [];
  });
  const cgroup = podCgroupParent(cgroupDriver, qosOf(pod), pod.metadata.uid);
  return { known, pod, containers, cgroup, runtimeName, sandboxId: known.sandbox?.id ?? '' };
}

/** Lists only exited containers. OOM kills inside a running container are counted by its cgroup. */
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
