/**
 * Answers the gateways' scrapes of a host, and starts Prometheus and Alertmanager on the host that the monitoring
 * settings name.
 */
import type { Ask, Bus } from '../../../bus/bus.js';
import { metricsHostsSubject, metricsHostSubject } from '../../../bus/subjects.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { BadRequestError } from '../../../schemas/errors.js';
import {
  MONITORING_KEY,
  type MonitoringStatus,
  readMonitoringSettings,
} from '../../../schemas/monitoring/monitoring-settings.js';
import type { ProcessContext } from '../../../server/process/process-ports.js';
import type { ApiAccess, MonitoringServers } from './monitoring-servers.js';

export interface HostMonitoringDependencies extends ProcessContext {
  readonly name: string;
  readonly bus: Bus;
  readonly client: ResourceClient;
  readonly api: ApiAccess;
}

/** One read of the store. Watching would make every host cache all Secrets. A status request checks at once. */
const CHECK_MS = 30_000;
const FIRST_CHECK_MS = 1_000;

export function startHostMonitoring(deps: HostMonitoringDependencies): void {
  const { name, bus, client, clock, logger, metrics } = deps;
  let servers: MonitoringServers | undefined;
  let isStopped = false;
  let latest: Promise<unknown> = Promise.resolve();

  const reconcile = async (): Promise<MonitoringStatus> => {
    const stored = await client.read('secrets', MONITORING_KEY);
    const settings = stored && readMonitoringSettings(stored.object);
    if (isStopped || settings?.host !== name) {
      await servers?.stop();
      servers = undefined;
      return { isEnabled: settings !== undefined, ...(settings && { host: settings.host }) };
    }
    servers ??= new (await import('./monitoring-servers.js')).MonitoringServers(deps);
    return { isEnabled: true, host: name, ...(await servers.apply(settings)) };
  };
  const check = (): Promise<MonitoringStatus> => {
    const next = latest.then(reconcile);
    latest = next.catch(() => undefined);
    return next;
  };
  const checkPeriodically = (): void => {
    check().catch((error: Error) => logger.debug({ error: error.message }, 'failed to read the monitoring settings'));
    timer = clock.after(CHECK_MS, checkPeriodically);
  };
  let timer = clock.after(FIRST_CHECK_MS, checkPeriodically);

  const answer = async ({ method }: Ask): Promise<unknown> => {
    if (method === 'host' || method === 'scheduler' || method === 'controllers') return metrics[method].text();
    if (method === 'monitoring') return check();
    throw new BadRequestError(`unknown metrics method ${method}`);
  };
  const subscriptions = [
    bus.serveGather(metricsHostsSubject, async () => name),
    bus.serve(metricsHostSubject(name), answer),
  ];
  deps.cleanups.push(async () => {
    isStopped = true;
    timer.cancel();
    for (const subscription of subscriptions) subscription.unsubscribe();
    await servers?.stop();
  });
}
