/** Records the work of a real node's agent, under the kubelet's names. */
import type { MetricsRegistry } from '../../runtime/metrics/metrics-registry.js';
import { point } from '../../runtime/metrics/prometheus-text.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Pod } from '../../schemas/meta/object.js';
import { reasonOf } from '../pod/container-status.js';
import type { ContainerRuntime, ContainerState } from '../containers/container-runtime.js';

const BUCKETS_SECONDS = [0.01, 0.05, 0.25, 1, 2.5, 5, 10, 30, 60, 120, 600];

/** The runtime's methods that are timed, with the kubelet's names for them. */
const OPERATIONS = {
  list: 'list_containers',
  createSandbox: 'run_podsandbox',
  stopSandbox: 'stop_podsandbox',
  removeSandbox: 'remove_podsandbox',
  createContainer: 'create_container',
  startContainer: 'start_container',
  container: 'container_status',
  updateResources: 'update_container',
  stopContainer: 'stop_container',
  removeContainer: 'remove_container',
  pullImage: 'pull_image',
  removeImage: 'remove_image',
  execSync: 'exec_sync',
} as const satisfies Partial<Record<keyof ContainerRuntime, string>>;

type Operations = Record<keyof typeof OPERATIONS, (...args: never[]) => Promise<unknown>>;

export class WorkMetrics {
  readonly #stepSeconds;
  readonly #startSeconds;
  readonly #exits;
  readonly #evictions: Map<string, number>;

  /** `signals` are those of the eviction thresholds. They start at zero, so that `rate` sees the first eviction. */
  constructor(
    private readonly registry: MetricsRegistry,
    private readonly clock: Pick<Clock, 'monotonic'>,
    signals: readonly string[],
  ) {
    this.#stepSeconds = registry.histogram(
      'kubelet_pod_worker_duration_seconds',
      'The time of one step of a pod worker, such as preparing volumes or starting a container.',
      BUCKETS_SECONDS,
      ['operation_type'],
    );
    this.#startSeconds = registry.histogram(
      'kubelet_pod_start_duration_seconds',
      'The time from admitting a pod until its first regular container has started.',
      BUCKETS_SECONDS,
    );
    const exitLabels = ['container_type', 'exit_code', 'reason'];
    this.#exits = registry.counter('kubelet_terminated_containers_total', 'Containers that have exited.', exitLabels);
    this.#evictions = new Map(signals.map((signal) => [signal, 0]));
    registry.collect(() => [
      {
        name: 'kubelet_evictions',
        help: 'Cumulative number of pods that were evicted because of a shortage.',
        type: 'untyped', // The kubelet's name lacks the suffix of a counter.
        points: Array.from(this.#evictions, ([signal, count]) => point(count, { eviction_signal: signal })),
      },
    ]);
  }

  /** Makes `runtime` record its operations. Call it once. */
  instrument(runtime: Operations): void {
    const { registry, clock } = this;
    const name = 'kubelet_runtime_operations';
    const labelNames = ['operation_type'];
    const total = registry.counter(`${name}_total`, 'Calls of the container runtime.', labelNames);
    const errors = registry.counter(`${name}_errors_total`, 'Failed calls of the container runtime.', labelNames);
    const help = 'The time of a call of the container runtime, including its wait in the queue.';
    const seconds = registry.histogram(`${name}_duration_seconds`, help, BUCKETS_SECONDS, labelNames);
    for (const method of Object.keys(OPERATIONS) as (keyof Operations)[]) {
      const call = runtime[method].bind(runtime);
      const labels = { operation_type: OPERATIONS[method] };
      errors.inc(labels, 0);
      runtime[method] = async (...args) => {
        const startedMs = clock.monotonic();
        try {
          return await call(...args);
        } catch (error) {
          errors.inc(labels);
          throw error;
        } finally {
          total.inc(labels);
          seconds.observe(labels, (clock.monotonic() - startedMs) / 1000);
        }
      };
    }
  }

  timeStep(step: string, work: () => Promise<void>): Promise<void> {
    const startedMs = this.clock.monotonic();
    return work().finally(() =>
      this.#stepSeconds.observe({ operation_type: step }, (this.clock.monotonic() - startedMs) / 1000),
    );
  }

  /** `admittedMs` is a monotonic time. */
  podStarted(admittedMs: number): void {
    this.#startSeconds.observe((this.clock.monotonic() - admittedMs) / 1000);
  }

  containerExited({ spec }: Pod, state: ContainerState): void {
    const isIn = (containers?: readonly { name: string }[]) => containers?.some(({ name }) => name === state.name);
    const type = isIn(spec.containers) ? 'container' : `${isIn(spec.initContainers) ? 'init' : 'ephemeral'}_container`;
    const { exitCode = 137 } = state;
    this.#exits.inc({ container_type: type, exit_code: String(exitCode), reason: reasonOf(state, exitCode) });
  }

  podEvicted(signal: string): void {
    this.#evictions.set(signal, (this.#evictions.get(signal) ?? 0) + 1);
  }
}
