/** The log archive and the shipping of a real node, or of a process's simulated nodes. */
import type { NodeContext, NodeParts } from '../../feature.js';
import { NodeLogs } from '../archive/node-logs.js';
import { createCollectorDirectories, logRootsOf } from './log-roots.js';
import { createArchiveOpener } from './machine-logs.js';
import { openSinkCursors } from './sink-cursors-file.js';

export function createNodeParts(context: NodeContext): NodeParts {
  const { dataDirectory, logLimits, machine } = context;
  const roots = machine && logRootsOf(machine.usesSystemLogs, dataDirectory);
  if (roots) createCollectorDirectories(roots[0]);
  const sinkCursors = machine && openSinkCursors(dataDirectory, machine.reportDamage);
  const opener = createArchiveOpener(context, logLimits, roots);
  // Only the first simulated node archives the Events and logs of this process.
  let first: string | undefined;
  return {
    createLogs(agent) {
      first ??= agent.nodeName;
      return new NodeLogs({ ...agent, sinkCursors, logArchive: agent.nodeName === first ? opener : undefined });
    },
  };
}
