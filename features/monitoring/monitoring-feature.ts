/** Serves the scrape targets, runs Prometheus, Alertmanager and node exporters, and records the usage history. */
import type { Feature } from '../feature.js';
import type { MetricsRoutes } from './api/metrics-routes.js';
import { issueMonitoringToken } from './host/api-access.js';
import { startHostMonitoring } from './host/host-monitoring.js';

export const monitoringFeature = (): Feature => ({
  name: 'monitoring',
  queries: {
    'GET /troupe/v1/history/pods': async (call) => (await import('./api/history/read-history.js')).readPodHistory(call),
    'GET /troupe/v1/history/nodes': async (call) =>
      (await import('./api/history/read-history.js')).readNodeHistory(call),
  },
  gateway(deps) {
    let routes: Promise<MetricsRoutes> | undefined;
    const load = async () => new (await import('./api/metrics-routes.js')).MetricsRoutes(deps);
    return { metricsRoutes: () => (routes ??= load()) };
  },
  host: ({ bus }) => ({
    start(process) {
      const token = () => issueMonitoringToken(process.client, process.tokens);
      startHostMonitoring({ ...process, bus, api: { ...process.api, token } });
    },
  }),
  node: async (context) => (context.machine ? (await import('./node/node-parts.js')).createNodeParts(context) : {}),
});
