/** Serves the dashboard's page and socket, and the tables that it scrolls through. */
import { teamDashboardFlagValues } from '../../server/flags/dashboard-flags.js';
import type { Feature } from '../feature.js';
import { startLocalDashboard } from './listeners/local-dashboard.js';

export const dashboardFeature = (): Feature => ({
  name: 'dashboard',
  queries: {
    'GET /troupe/v1/window': async (call) => (await import('./windows/read-window.js')).readWindow(call),
    'GET /troupe/v1/node-sums': async (call) => (await import('./windows/read-node-sums.js')).readNodeSums(call),
    'GET /troupe/v1/namespaces': async (call) =>
      (await import('./windows/read-user-namespaces.js')).readUserNamespaces(call),
  },
  servePage: startLocalDashboard,
  prepareListener: async (flags, context) =>
    Object.values(teamDashboardFlagValues(flags)).some((value) => value !== undefined)
      ? (await import('./listeners/team-dashboard.js')).loadTeamDashboard(flags, context)
      : undefined,
});
