/** Records the results of health checks for `/metrics/slis`. */
import { MetricsRegistry } from '../../runtime/metrics/metrics-registry.js';
import { gauge, type Point, point } from '../../runtime/metrics/prometheus-text.js';

export class HealthResults {
  readonly #registry = new MetricsRegistry();
  readonly #runs = this.#registry.counter('kubernetes_healthchecks_total', 'Number of health check runs by result.', [
    'name',
    'status',
    'type',
  ]);
  /** One entry per endpoint and check, so the map is bounded. */
  readonly #latest = new Map<string, Point>();

  constructor(startedMs: number) {
    this.#registry.collect(() => [
      gauge('kubernetes_healthcheck', 'Whether a health check passed when it last ran.', [...this.#latest.values()]),
      gauge('process_start_time_seconds', 'When the process started, in seconds since 1970.', [
        point(startedMs / 1000),
      ]),
    ]);
  }

  /** `type` is the endpoint that ran the check. */
  observe(name: string, type: string, isHealthy: boolean): void {
    this.#latest.set(`${type}/${name}`, point(Number(isHealthy), { name, type }));
    this.#runs.inc({ name, status: isHealthy ? 'success' : 'error', type });
  }

  text(): Promise<string> {
    return this.#registry.text();
  }
}
