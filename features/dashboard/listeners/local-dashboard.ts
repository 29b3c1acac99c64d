/** The dashboard that `troupe up` serves on the loopback address. */
import type { GatewayServer } from '../../../gateway/gateway-server.js';
import type { ProcessContext } from '../../../server/process/process-ports.js';
import { DashboardListener } from './dashboard-listener.js';
import { listenOnLoopback } from './loopback-ports.js';

export async function startLocalDashboard(
  gateway: GatewayServer,
  ports: readonly number[],
  { dataDirectory, logger, cleanups }: Pick<ProcessContext, 'dataDirectory' | 'logger' | 'cleanups'>,
): Promise<number> {
  const listener = new DashboardListener(
    async () => (await import('./loopback-server.js')).createAdminServer(gateway, dataDirectory),
    (error) => logger.error({ error: error.message }, 'failed to serve the dashboard'),
  );
  const port = await listenOnLoopback(listener, ports);
  cleanups.push(() => listener.stop());
  return port;
}
