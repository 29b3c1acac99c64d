/** The dashboard that `troupe up` serves on the loopback address. */
import { rmSync } from 'node:fs';
import path from 'node:path';
import type { GatewayServer } from '../../../gateway/gateway-server.js';
import { dashboardLoginsDirectory } from '../../../server/process/machine-directories.js';
import type { ProcessContext } from '../../../server/process/process-ports.js';
import { DashboardListener } from './dashboard-listener.js';
import { listenOnLoopback } from './loopback-ports.js';

export async function startLocalDashboard(
  gateway: GatewayServer,
  ports: readonly number[],
  { dataDirectory, logger, cleanups }: Pick<ProcessContext, 'dataDirectory' | 'logger' | 'cleanups'>,
): Promise<number> {
  // While nothing listened, another local user may have taken the port, and received a browser's session or link.
  rmSync(path.join(dataDirectory, dashboardLoginsDirectory), { recursive: true, force: true });
  const listener = new DashboardListener(
    async () => (await import('./loopback-server.js')).createAdminServer(gateway, dataDirectory),
    (error) => logger.error({ error: error.message }, 'failed to serve the dashboard'),
  );
  const port = await listenOnLoopback(listener, ports);
  cleanups.push(() => listener.stop());
  return port;
}
