/** Assembles the server of a dashboard on the loopback address, to which users log in with a link. */
import type { Backends } from '../server/backend.js';
import { DashboardServer } from '../server/dashboard-server.js';
import { InProcessBackends } from '../server/in-process-backends.js';
import type { Sessions } from '../server/sessions.js';
import { ADMIN_USER } from '../../../gateway/access/user.js';
import type { GatewayServer } from '../../../gateway/gateway-server.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { commandLine, dataFlag } from '../../../server/process/command-line.js';
import { dashboardDirectory } from '../../../server/process/installation.js';
import type { ConnectionServer } from './dashboard-listener.js';
import { openStoredLinks } from './stored-links.js';

export function createLoopbackServer(
  sessions: Sessions,
  backends: Backends,
  linkFlags: readonly string[],
): ConnectionServer {
  const [clock, linkCommand] = [new SystemClock(), commandLine('dashboard', linkFlags)];
  const server = new DashboardServer({ sessions, backends, clock, linkCommand, directory: dashboardDirectory });
  return {
    accept(socket) {
      server.accept(socket);
      socket.resume();
    },
  };
}

/** The dashboard of `troupe up`, which acts as the user of the admin kubeconfig. */
export function createAdminServer(gateway: GatewayServer, dataDirectory: string): ConnectionServer {
  const backends = new InProcessBackends(gateway, ADMIN_USER);
  return createLoopbackServer(openStoredLinks(dataDirectory), backends, dataFlag(dataDirectory));
}
