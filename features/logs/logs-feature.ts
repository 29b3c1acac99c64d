/** Archives logs on each node, searches them, and delivers them to LogSinks. */
import { logSinkDefinition } from '../../schemas/log-sinks/log-sink-definition.js';
import type { Feature } from '../feature.js';
import { LogSinkController } from './controller/log-sink-controller.js';
import type { ConnectEngine } from './engines/connect-engine.js';
import { removeCollectorLogs } from './node/log-roots.js';
import { LogSinks } from './relay/log-sinks.js';

/** `connectEngine` replaces a host's connections to LogSinks in the simulation. */
export const logsFeature = (connectEngine?: ConnectEngine): Feature => ({
  name: 'logs',
  definitions: [[logSinkDefinition]],
  queries: {
    'GET /troupe/v1/logs': async (call) => (await import('./api/search-logs.js')).searchLogs(call),
    'DELETE /troupe/v1/logs': async (call) => (await import('./api/purge-logs.js')).purgeLogs(call),
  },
  host(deps) {
    const logSinks = new LogSinks({ ...deps, connectEngine });
    return { logSinks, controllers: () => [new LogSinkController(logSinks)] };
  },
  node: async (context) => (await import('./node/node-parts.js')).createNodeParts(context),
  beforeContainerRemoval: async (node) => (await import('./node/archive-last-logs.js')).archiveLastLogs(node),
  cleanUpNode: removeCollectorLogs,
});
