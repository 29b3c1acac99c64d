/** The series of the controllers' work queues, under the names of client-go's. */
import type { MetricsRegistry } from './metrics-registry.js';
import { counter, gauge, point } from './prometheus-text.js';

const BUCKETS_SECONDS = [0.001, 0.01, 0.1, 1, 10, 60, 600];

/** The queue updates the numbers itself. Queues of one controller share them. */
export interface QueueMetrics {
  /** Keys that are ready to run. */
  depth: number;
  adds: number;
  retries: number;
  waited(ms: number): void;
  worked(ms: number): void;
}

const queuesByRegistry = new WeakMap<MetricsRegistry, Map<string, QueueMetrics>>();

export function queueMetricsOf(registry: MetricsRegistry, name: string): QueueMetrics {
  const queues = queuesByRegistry.get(registry) ?? register(registry);
  const known = queues.get(name);
  if (known) return known;
  const timer = (family: string, help: string) => {
    const series = registry.histogram(family, help, BUCKETS_SECONDS, ['name']).labels({ name });
    return (ms: number) => series.observe(ms / 1000);
  };
  const waited = timer('workqueue_queue_duration_seconds', 'How long a key waited before it was reconciled.');
  const worked = timer('workqueue_work_duration_seconds', 'How long reconciling a key took.');
  const created = { depth: 0, adds: 0, retries: 0, waited, worked };
  queues.set(name, created);
  return created;
}

function register(registry: MetricsRegistry): Map<string, QueueMetrics> {
  const queues = new Map<string, QueueMetrics>();
  const points = (key: 'depth' | 'adds' | 'retries') =>
    Array.from(queues, ([name, queue]) => point(queue[key], { name }));
  registry.collect(() => [
    gauge('workqueue_depth', 'Keys that are ready to be reconciled.', points('depth')),
    counter('workqueue_adds_total', 'Keys that were added to the queue.', points('adds')),
    counter('workqueue_retries_total', 'Reconciliations that failed and were retried.', points('retries')),
  ]);
  queuesByRegistry.set(registry, queues);
  return queues;
}
