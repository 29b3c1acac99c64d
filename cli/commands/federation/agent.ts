/** `troupe federation agent`: runs a member's agent as a process of its own, which keeps no state outside the member. */
import { proxyVariablesOf } from '../../../bus/dial/proxy.js';
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { endpointOf } from '../../../client/endpoint-of.js';
import { runAgent } from '../../../features/federation/member-agent/transport/run-agent.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { processPorts } from '../../../server/process/process-ports.js';
import { Progress } from '../../../server/process/progress.js';
import { onStopSignal } from '../../../server/process/stop-signals.js';
import { stderr } from '../../../server/process/terminal.js';

const KEEP_ALIVE_MS = 3_600_000;

const writeAt = (level: string) => (fields: Record<string, unknown>, msg: string) =>
  void stderr.line(JSON.stringify({ time: new Date().toISOString(), level, msg, ...fields }));

const logger: Logger = { debug() {}, info: writeAt('info'), warn: writeAt('warn'), error: writeAt('error') };

export async function runAgentProcess(options: ConnectOptions): Promise<void> {
  const endpoint = await endpointOf(options);
  const stopping = new AbortController();
  onStopSignal(async () => stopping.abort());
  // The clock's timers do not keep a process alive, and the agent may have no connection.
  setInterval(() => {}, KEEP_ALIVE_MS);
  const ports = processPorts(logger, new Progress());
  await runAgent({ ...ports, endpoint, proxy: proxyVariablesOf(process.env), isBuiltIn: false }, stopping.signal);
  process.exit(0);
}
