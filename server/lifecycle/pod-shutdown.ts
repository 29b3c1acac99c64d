/** `troupe down`: gracefully terminates a cluster's pods after its process has stopped. */
import path from 'node:path';
import { FileAgentState } from '../../node-agent/node/agent-state.js';
import type { KillerServices } from '../../node-agent/pod/container-killer.js';
import { NodeShutdown } from '../../node-agent/node/node-shutdown.js';
import { NetworkProbeTransport } from '../../node-agent/probes/network-probe-transport.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import type { Progress } from '../process/progress.js';
import type { RuntimeCleanup } from './runtime-cleanup.js';
import type { ContainerRuntime } from '../../node-agent/containers/container-runtime.js';
import { saveEngineVolumes } from '../../migrations/readers/node-agent/volumes/engine-volumes.js';
import { PodDirectories } from '../../node-agent/volumes/pod-directories.js';
import { VolumeFiller } from '../../node-agent/volumes/volume-filler.js';
import type { Pod } from '../../schemas/meta/object.js';
import { stackOf } from '../../schemas/stacks/stack-labels.js';
import { features } from '../features.js';

export interface PodShutdownOptions {
  readonly runtime: RuntimeCleanup;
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
  const { dataDirectory, progress, ownsArchive } = options;
  const known = (await new FileAgentState(path.join(dataDirectory, 'agent.json')).load())?.pods ?? [];
  const [clock, logger] = [new SystemClock(), silentLogger];
  const event: KillerServices['event'] = ({ metadata: { namespace, name } }, type, _reason, message, container) => {
    if (type === 'Warning') progress.print(`${namespace}/${name}, container ${container}: ${message}`);
  };
  const nodeNames = await options.runtime.nodeNames();
  for (const nodeName of nodeNames) {
    const runtime = options.runtime.openDriver(nodeName);
    const services = { runtime, clock, logger, transport: new NetworkProbeTransport(), event };
    try {
      await runWithProgress(await NodeShutdown.of(services, known), progress);
      await saveJobVolumes(options, runtime, known);
      if (ownsArchive && nodeName === nodeNames.at(-1))
        for (const feature of features)
          await feature.beforeContainerRemoval?.({
            dataDirectory,
            runtime,
            clock,
            print: (line) => progress.print(line),
          });
    } finally {
      await runtime.close();
    }
  }
}

async function saveJobVolumes(
  { dataDirectory, runtime: cleanup }: PodShutdownOptions,
  runtime: ContainerRuntime,
  pods: readonly Pod[],
): Promise<void> {
  const uids = pods.filter((pod) => stackOf(pod) !== undefined).map(({ metadata }) => metadata.uid);
  if (uids.length === 0) return;
  const directories = new PodDirectories(path.join(dataDirectory, 'pods'));
  const filler = new VolumeFiller(directories, cleanup.asRoot);
  const volumes = { createPodDirectory: directories.createDirectory.bind(directories), fill: filler.fill.bind(filler) };
  const { containers } = await runtime.list();
  await saveEngineVolumes(
    runtime,
    volumes,
    containers.filter(({ pod }) => uids.includes(pod.uid)),
  );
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

export const shortList = (names: readonly string[]): string =>
  names.length > namedMax
    ? `${names.slice(0, namedMax).join(', ')} and ${names.length - namedMax} more`
    : names.join(', ');
