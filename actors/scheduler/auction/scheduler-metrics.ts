/** The auctioneer's series, under the names of kube-scheduler's. Pods of a PodGroup are counted only as pending. */
import type { MetricsRegistry } from '../../../runtime/metrics/metrics-registry.js';
import { gauge, point } from '../../../runtime/metrics/prometheus-text.js';

const BUCKETS_SECONDS = [0.001, 0.004, 0.016, 0.064, 0.256, 1.024, 4.096, 16.384];

export class SchedulerMetrics {
  readonly #attempts;
  readonly #attemptSeconds;
  readonly #algorithmSeconds;

  constructor(private readonly registry: MetricsRegistry) {
    this.#attempts = registry.counter('scheduler_schedule_attempts_total', 'Attempts to schedule a pod.', ['result']);
    this.#attemptSeconds = registry.histogram(
      'scheduler_scheduling_attempt_duration_seconds',
      'For each pod, the time from its call for bids until it was declined or its award was sent.',
      BUCKETS_SECONDS,
      ['result'],
    );
    this.#algorithmSeconds = registry.histogram(
      'scheduler_scheduling_algorithm_duration_seconds',
      'For each pod, the time of the call for bids that decided it. Equivalent pods share a call.',
      BUCKETS_SECONDS,
    );
  }

  /** Reports the queue until the returned function is called. */
  watch(pending: { readonly ready: number; readonly waiting: number }): () => void {
    return this.registry.collect(() => [
      gauge('scheduler_pending_pods', 'Pods that are ready for an auction, or wait for a change.', [
        point(pending.ready, { queue: 'active' }),
        point(pending.waiting, { queue: 'unschedulable' }),
      ]),
    ]);
  }

  observe(result: 'scheduled' | 'unschedulable', pods: number, biddingMs: number, totalMs: number): void {
    this.#attempts.inc({ result }, pods);
    for (let pod = 0; pod < pods; pod++) {
      this.#attemptSeconds.observe({ result }, totalMs / 1000);
      this.#algorithmSeconds.observe(biddingMs / 1000);
    }
  }
}
