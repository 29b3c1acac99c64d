/** Calls the HTTP API of the Prometheus or Alertmanager that Troupe runs, from a gateway or a host. */
import { type Ask, AskTimeoutError, type Bus, NoResponderError } from '../../bus/bus.js';
import { monitoringSubject } from '../../bus/subjects.js';
import { ServiceUnavailableError } from '../../schemas/errors.js';
import type { MonitoringServer } from '../../schemas/monitoring/monitoring-settings.js';

export interface MonitoringRequest {
  readonly method: string;
  /** With the query. It must be below `/api/`. */
  readonly path: string;
  readonly body?: string | undefined;
  readonly contentType?: string | undefined;
  readonly timeoutMs: number;
}

export interface MonitoringResponse {
  readonly status: number;
  readonly body: string;
}

/** These requests are never retried, so they need no ID for deduplication. */
export const metricsAsk = (method: string, message: unknown, budgetMs: number): Ask => ({
  id: '',
  address: 'metrics/main',
  method,
  message,
  budgetMs,
  from: 'system',
});

/** Throws ServiceUnavailableError if monitoring is not enabled, or its host or server does not respond. */
export async function callMonitoring(
  bus: Pick<Bus, 'ask'>,
  server: MonitoringServer,
  request: MonitoringRequest,
): Promise<MonitoringResponse> {
  try {
    return (await bus.ask(monitoringSubject, metricsAsk(server, request, request.timeoutMs))) as MonitoringResponse;
  } catch (error) {
    if (error instanceof AskTimeoutError) throw new ServiceUnavailableError(`${server} did not respond in time`);
    if (!(error instanceof NoResponderError)) throw error;
    throw new ServiceUnavailableError(`no host runs ${server}: see \`troupe monitoring status\``);
  }
}
