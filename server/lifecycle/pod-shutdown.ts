/** `troupe down`: gracefully terminates a cluster's pods after its process has stopped. */
import path from 'node:path';
import { FileAgentState } from '../../node-agent/node/agent-state.js';
import type { KillerServices } from '../../node-agent/pod/container-killer.js';
import { NodeShutdown } from '../../node-agent/node/node-shutdown.js';
import type { DockerAddress } from '../../node-agent/containers/docker-address.js';
import { nodesInDocker } from '../../node-agent/containers/docker-cleanup.js';
import { DockerRuntime } from '../../node-agent/containers/docker-runtime.js';
import { NetworkProbeTransport } from '../../node-agent/probes/network-probe-transport.js';
import type { RootWork } from '../../node-agent/root-work/root-tasks.js';
import type { Clock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import type { Progress } from '../process/progress.js';
import { archiveLastLogs } from './archive-last-logs.js';

export interface PodShutdownOptions {
  readonly docker: DockerAddress;
  readonly clusterId: string;
  readonly clock: Clock;
  readonly asRoot: RootWork;
  readonly progress: Progress;
  /** The directory with the agent's saved pod state. */
  readonly dataDirectory: string;
  readonly ownsArchive: boolean;
}

const reportEveryMs = 5_000;
const namedMax = 5;

/**
 * Prints the longest possible wait, and every few seconds the pods that remain. Then archives their last log lines.
 * Throws RuntimeError.
 */
export async function terminatePods(options: PodShutdownOptions): Promise<void> {
  const { docker, clusterId, clock, asRoot, dataDirectory, progress, ownsArchive } = options;
  const known = (await new FileAgentState(path.join(dataDirectory, 'agent.json')).load())?.pods ?? [];
  const logger = silentLogger;
  const event: KillerServices['event'] = ({ metadata: { namespace, name } }, type, _reason, message, container) => {
    if (type === 'Warning') progress.print(`${namespace}/${name}, container ${container}: ${message}`);
  };
  const nodeNames = await nodesInDocker(docker, clusterId, clock);
  for (const nodeName of nodeNames) {
    const runtime = new DockerRuntime({ docker, nodeName, clusterId, clock, logger, asRoot });
    const services = { runtime, clock, logger, transport: new NetworkProbeTransport(), event };
    await runWithProgress(await NodeShutdown.of(services, known), progress);
    if (ownsArchive && nodeName === nodeNames.at(-1))
      await archiveLastLogs({ dataDirectory, runtime, clock, print: (line) => progress.print(line) });
    await runtime.close();
  }
}

async function runWithProgress(shutdown: NodeShutdown, progress: Progress): Promise<void> {
  const { length } = shutdown.remaining;
  if (length === 0) return;
  // This interval also keeps the process alive, which the clock's timers do not.
  const reporting = setInterval(
    () => progress.print(`Still terminating: ${shortList(shutdown.remaining)}`),
    reportEveryMs,
  );
  const what = length === 1 ? 'Terminating 1 pod' : `Terminating ${length} pods`;
  await progress.step(`${what} (at most ${shutdown.secondsMax} s)`, () => shutdown.run());
  clearInterval(reporting);
  if (shutdown.remaining.length > 0)
    progress.print(`Killing pods that did not terminate: ${shortList(shutdown.remaining)}`);
}

const shortList = (names: readonly string[]): string =>
  names.length > namedMax
    ? `${names.slice(0, namedMax).join(', ')} and ${names.length - namedMax} more`
    : names.join(', ');
