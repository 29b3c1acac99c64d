/** Records the results of health checks for `/metrics/slis`. */

interface Result {
  readonly name: string;
  /** The endpoint that ran it. */
  readonly type: string;
  isHealthy: boolean;
  success: number;
  error: number;
}

export class HealthResults {
  /** One entry per endpoint and check, so the map is bounded. */
  readonly #results = new Map<string, Result>();

  constructor(private readonly startedMs: number) {}

  observe(name: string, type: string, isHealthy: boolean): void {
    const key = `${type}/${name}`;
    const result = this.#results.get(key) ?? { name, type, isHealthy, success: 0, error: 0 };
    this.#results.set(key, result);
    result.isHealthy = isHealthy;
    result[isHealthy ? 'success' : 'error']++;
  }

  text(): string {
    const results = [...this.#results.values()];
    const lines = [
      '# HELP kubernetes_healthcheck Whether a health check passed when it last ran.',
      '# TYPE kubernetes_healthcheck gauge',
      ...results.map(
        ({ name, type, isHealthy }) => `kubernetes_healthcheck{name="${name}",type="${type}"} ${Number(isHealthy)}`,
      ),
      '# HELP kubernetes_healthchecks_total Number of health check runs by result.',
      '# TYPE kubernetes_healthchecks_total counter',
      ...results.flatMap(totals),
      '# HELP process_start_time_seconds When the process started, in seconds since 1970.',
      '# TYPE process_start_time_seconds gauge',
      `process_start_time_seconds ${this.startedMs / 1000}`,
    ];
    return `${lines.join('\n')}\n`;
  }
}

function totals({ name, type, ...counts }: Result): string[] {
  return (['error', 'success'] as const)
    .filter((status) => counts[status] > 0)
    .map(
      (status) => `kubernetes_healthchecks_total{name="${name}",status="${status}",type="${type}"} ${counts[status]}`,
    );
}
