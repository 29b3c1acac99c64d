/** Schedules the probes of one pod's containers and tracks their results. */
import type { Clock } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import type { Container, Pod } from '../../schemas/meta/object.js';
import { SparseMap } from '../../schemas/meta/sparse.js';
import type { ContainerState } from '../containers/container-runtime.js';
import type { ProbeResults } from '../pod/pod-observation.js';
import { type ProbeCount, ProbeCounts } from './probe-counts.js';
import { type ProbeType, ProbeWorker } from './probe-worker.js';
import { type Probe, type ProbeMeans, type ProbeResult, runProbe } from './run-probe.js';

export interface PodProbesOptions extends ProbeMeans {
  readonly clock: Clock;
  readonly random: Random;
  readonly skipsDelays?: boolean | undefined;
  /** Records an event. */
  recordEvent(container: string, reason: 'Unhealthy' | 'ProbeWarning', message: string): void;
  /** Called when a container's ready or started state changes. */
  onChange(): void;
  /** Called when a liveness or startup probe reaches its failure threshold, so the container must be restarted. */
  onDead(container: string, id: string, type: 'Liveness' | 'Startup', graceSeconds: number | undefined): void;
}

interface Probed {
  readonly id: string;
  readonly container: Container;
  /** The `sinceMs` of the findings from which probing began. */
  readonly inheritedMs: number;
  started: boolean;
  ready: boolean;
  workers: ProbeWorker[];
}

/** The last reported status of a container that predates this agent, so that its probe results need not be reset. */
export interface EarlierFindings {
  readonly started: boolean;
  readonly ready: boolean;
  /** When the pod's ContainersReady condition last changed, by this node's clock, or 0 if that is unknown. */
  readonly sinceMs: number;
}

export class PodProbes implements ProbeResults {
  readonly #probed = new SparseMap<string, Probed>();
  /** Created lazily, since most pods have no probes. */
  #counts: ProbeCounts | undefined;
  #namespace = '';
  #podIP = '';
  #suspensions = 0;
  #resumptions = 0;
  #isStopped = false;

  constructor(private readonly options: PodProbesOptions) {}

  started(name: string): boolean {
    return this.#probed.get(name)?.started ?? true;
  }

  ready(name: string): boolean {
    return this.#probed.get(name)?.ready ?? true;
  }

  get counts(): Iterable<ProbeCount> {
    return this.#counts?.all() ?? [];
  }

  /** Whether any probed container is not yet started or ready. */
  get isWaiting(): boolean {
    return [...this.#probed.values()].some(({ started, ready }) => !started || !ready);
  }

  /**
   * Starts probing a running container. Does nothing if the container has no probes or is already probed, unless
   * `earlier` brings newer results, in which case probing restarts from those.
   */
  add(
    pod: Pod,
    container: Container,
    state: ContainerState,
    podIP: string,
    earlier: EarlierFindings | undefined,
  ): void {
    if (this.#isStopped) return;
    this.#namespace = pod.metadata.namespace ?? '';
    this.#podIP = podIP;
    const known = this.#probed.get(container.name);
    if (known?.id === state.id && !isBehind(known, earlier)) return;
    this.remove(container.name);
    if (!container.startupProbe && !container.livenessProbe && !container.readinessProbe) return;
    const probed: Probed = {
      id: state.id,
      container,
      inheritedMs: earlier?.sinceMs ?? 0,
      started: !container.startupProbe || (earlier?.started ?? false),
      ready: !container.readinessProbe || (earlier?.ready ?? false),
      workers: [],
    };
    this.#probed.set(container.name, probed);
    const age = Math.max(0, this.options.clock.now() - (state.startedAtMs ?? this.options.clock.now()));
    const startedMs = this.options.clock.monotonic() - age;
    if (probed.started) this.#watch(pod, probed, startedMs);
    else this.#worker(pod, probed, 'Startup', container.startupProbe!, startedMs, false);
  }

  /** Stops all probes except readiness, which continues while the pod terminates. */
  terminate(): void {
    for (const probed of this.#probed.values()) {
      const readiness = probed.workers.filter(({ type }) => type === 'Readiness');
      for (const worker of probed.workers) if (!readiness.includes(worker)) worker.stop();
      probed.workers = readiness;
    }
  }

  /** Runs no probes until the returned function is called, once. Attempts that are under way do not count. */
  suspend(): () => void {
    this.#suspensions++;
    return () => void this.#resumptions++;
  }

  get isSuspended(): boolean {
    return this.#suspensions > this.#resumptions;
  }

  remove(name: string): void {
    for (const worker of this.#probed.get(name)?.workers ?? []) worker.stop();
    this.#probed.delete(name);
  }

  /** Keeps the last results, by which the node routes until its agent has restarted. */
  stop(): void {
    this.#isStopped = true;
    for (const { workers } of this.#probed.values()) for (const worker of workers) worker.stop();
  }

  #watch(pod: Pod, probed: Probed, startedMs: number): void {
    const { livenessProbe, readinessProbe } = probed.container;
    if (livenessProbe) this.#worker(pod, probed, 'Liveness', livenessProbe, startedMs, true);
    if (readinessProbe) this.#worker(pod, probed, 'Readiness', readinessProbe, startedMs, probed.ready);
  }

  #worker(pod: Pod, probed: Probed, type: ProbeType, probe: Probe, containerStartedMs: number, initial: boolean): void {
    const { clock, random, skipsDelays } = this.options;
    const worker = new ProbeWorker({
      type,
      probe: skipsDelays ? { ...probe, initialDelaySeconds: 0 } : probe,
      clock,
      random,
      containerStartedMs,
      initial,
      run: () => this.#run(probed, type, probe),
      onFailure: (message) => this.options.recordEvent(probed.container.name, 'Unhealthy', message),
      onWarning: (message) => this.options.recordEvent(probed.container.name, 'ProbeWarning', message),
      onResult: (success) => this.#found(pod, probed, type, probe, success, containerStartedMs, worker),
    });
    probed.workers.push(worker);
  }

  async #run({ container, id }: Probed, type: ProbeType, probe: Probe): Promise<ProbeResult | undefined> {
    const suspensions = this.#suspensions;
    if (suspensions > this.#resumptions) return undefined;
    const target = { container, containerId: id, namespace: this.#namespace, podIP: this.#podIP };
    const result = await runProbe(probe, target, this.options);
    if (suspensions !== this.#suspensions) return undefined;
    (this.#counts ??= new ProbeCounts()).add(container.name, type, result.kind);
    return result;
  }

  #found(
    pod: Pod,
    probed: Probed,
    type: ProbeType,
    probe: Probe,
    success: boolean,
    startedMs: number,
    worker: ProbeWorker,
  ): void {
    if (this.#probed.get(probed.container.name) !== probed) return;
    if (type === 'Readiness') {
      probed.ready = success;
      this.options.onChange();
    } else if (!success) {
      worker.stop(); // The readiness probe continues until the container exits.
      this.options.onDead(probed.container.name, probed.id, type, probe.terminationGracePeriodSeconds);
    } else if (type === 'Startup') {
      worker.stop();
      probed.workers = [];
      probed.started = true;
      this.#watch(pod, probed, startedMs);
      this.options.onChange();
    }
  }
}

/**
 * Whether `earlier` should replace the current state. After a crash, the agent starts from saved state that may be
 * older than the API's. After a restore, the API's may be older. Results of the agent's own probes take precedence.
 */
function isBehind({ started, ready, workers, inheritedMs }: Probed, earlier: EarlierFindings | undefined): boolean {
  if (!earlier || earlier.sinceMs < inheritedMs) return false;
  const knowsMore = (earlier.started && !started) || (earlier.ready && !ready);
  return knowsMore && !workers.some(({ type, hasDecided }) => hasDecided && type !== 'Liveness');
}
