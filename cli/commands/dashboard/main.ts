/** `troupe dashboard`: creates a login link, and serves the dashboard unless the cluster's own process can. */
import { statSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { findCluster } from '../../../client/find-cluster.js';
import { ADMIN_USER, type User } from '../../../gateway/access/user.js';
import { LinkSessions } from '../../../features/dashboard/server/link-sessions.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { DashboardListener } from '../../../features/dashboard/listeners/dashboard-listener.js';
import {
  forwarderPortsOf,
  listenOnLoopback,
  loopbackUrl,
} from '../../../features/dashboard/listeners/loopback-ports.js';
import { createLoopbackServer } from '../../../features/dashboard/listeners/loopback-server.js';
import { openStoredLinks } from '../../../features/dashboard/listeners/stored-links.js';
import { Progress } from '../../../server/process/progress.js';
import { visibleCluster } from '../../../server/process/run-file.js';
import { clusterArguments } from '../../flags/cluster-flags.js';
import { KubeconfigBackend } from './kubeconfig-backend.js';
import { openBrowser } from './open-browser.js';
import { stderr, stdout } from '../../../server/process/terminal.js';

export interface DashboardCommandOptions extends ConnectOptions {
  readonly print: boolean;
  readonly port?: number;
}

export async function openDashboard(options: DashboardCommandOptions): Promise<void> {
  const progress = new Progress();
  const client = await ClusterClient.connect(options);
  const backend = new KubeconfigBackend(client);
  const user = await backend.identify().catch((error: Error) => {
    throw new Error(`failed to log in with the kubeconfig: ${error.message}`);
  });
  const show = (link: string): void => {
    stdout.line(link);
    if (!options.print) openBrowser(link, progress);
  };
  const ownLink = options.port === undefined ? createOwnLink(options, backend.server, user) : undefined;
  if (ownLink) return show(ownLink);

  const sessions = new LinkSessions(new Map(), new SystemClock(), new SystemRandom());
  const listener = new DashboardListener(
    async () => createLoopbackServer(sessions, backend, clusterArguments(options)),
    (error) => progress.print(`troupe: ${error.message}`),
  );
  const url = loopbackUrl(await listenOnLoopback(listener, forwarderPortsOf(options.port)));
  const keys = process.stdin.isTTY ? 'Press Enter for a new link, or Ctrl-C to stop.' : 'Press Ctrl-C to stop.';
  stderr.line(`Serving the dashboard of ${backend.server} as ${user.name}. ${keys}`);
  show(sessions.createLink(url));
  if (process.stdin.isTTY)
    createInterface({ input: process.stdin, terminal: false }).on('line', () => show(sessions.createLink(url)));
}

/** Returns a link to the dashboard of `troupe up`, if the kubeconfig is that cluster's and is the administrator's. */
function createOwnLink(options: ConnectOptions, server: string, user: User): string | undefined {
  const dataDirectory = findCluster(options)?.data;
  if (dataDirectory === undefined) return undefined;
  const run = visibleCluster(dataDirectory);
  const isAdmin = user.name === ADMIN_USER.name && ADMIN_USER.groups.every((group) => user.groups.includes(group));
  if (!isAdmin || !run?.dashboardUrl || run.url !== server) return undefined;
  // The cluster could not read a link that another user has written.
  if (statSync(path.join(dataDirectory, 'run.json')).uid !== process.geteuid?.()) return undefined;
  return openStoredLinks(dataDirectory).createLink(run.dashboardUrl);
}
