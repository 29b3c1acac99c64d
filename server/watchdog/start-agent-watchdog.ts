/** Starts the watchdog of a process that runs only node agents. It has no store, so its incidents stay in its file. */
import type { Contained } from '../../runtime/containment/containment.js';
import type { Incident } from '../../runtime/containment/incidents.js';
import { AGENT_ERROR_LENGTH_MAX, type AgentRestarts } from '../../schemas/messages/agent-actor.js';
import { parseStallLimitMs, type StallLimitFlag } from '../flags/containment-flags.js';
import type { ProcessContext } from '../process/process-ports.js';
import { IncidentFile } from './incident-file.js';
import { Watchdog } from './watchdog.js';

const NAME = 'node-agent';

/**
 * Nothing is set aside, because the control plane would not learn of it, and would show the pod's last status as
 * current.
 */
export function startAgentWatchdog(
  flags: StallLimitFlag,
  { clock, logger, dataDirectory, cleanups }: Pick<ProcessContext, 'clock' | 'logger' | 'dataDirectory' | 'cleanups'>,
): Contained & { readonly earlierRestarts?: AgentRestarts | undefined } {
  const limitMs = parseStallLimitMs(flags);
  if (limitMs === 0) return {};
  const file = new IncidentFile(dataDirectory, NAME);
  const behavior = { sleepsWhenIdle: false, isNew: false, ignoresCrashes: true };
  const watchdog = new Watchdog({ name: NAME, limitMs, ...behavior, file, clock, logger });
  const earlierRestarts = restartsOf(file.earlier);
  if (earlierRestarts) logger.error({ error: earlierRestarts.lastError }, 'an earlier run failed');
  watchdog.start();
  cleanups.push(() => {
    watchdog.stop();
    file.forgetEarlier(); // Restarts count from the last orderly start, as those of a host's actors do.
  });
  return { containment: watchdog.containment, earlierRestarts };
}

function restartsOf(incidents: readonly Incident[]): AgentRestarts | undefined {
  const last = incidents.at(-1);
  if (!last) return undefined;
  return { restarts: incidents.length, lastError: `${last.cause} on ${last.key}`.slice(0, AGENT_ERROR_LENGTH_MAX) };
}
