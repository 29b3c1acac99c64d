/** Assembles the server of a dashboard on the loopback address, to which users log in with a link. */
import type { Backends } from '../../gateway/dashboard/backend.js';
import { DashboardServer } from '../../gateway/dashboard/dashboard-server.js';
import { InProcessBackends } from '../../gateway/dashboard/in-process-backends.js';
import type { Sessions } from '../../gateway/dashboard/sessions.js';
import { ADMIN_USER } from '../../gateway/access/user.js';
import type { GatewayServer } from '../../gateway/gateway-server.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { dashboardDirectory } from '../process/installation.js';
import type { ConnectionServer } from './dashboard-listener.js';
import { openStoredLinks } from './stored-links.js';

export function createLoopbackServer(sessions: Sessions, backends: Backends): ConnectionServer {
  const server = new DashboardServer({ sessions, backends, clock: new SystemClock(), directory: dashboardDirectory });
  return {
    accept(socket) {
      server.accept(socket);
      socket.resume();
    },
  };
}

/** The dashboard of `troupe up`, which acts as the user of the admin kubeconfig. */
export function createAdminServer(gateway: GatewayServer, dataDirectory: string): ConnectionServer {
  return createLoopbackServer(openStoredLinks(dataDirectory), new InProcessBackends(gateway, ADMIN_USER));
}
