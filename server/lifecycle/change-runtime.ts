/** Removes a drained node's remaining pods when its container runtime or network plug-in changes. Volumes stay. */
import path from 'node:path';
import { FileAgentState } from '../../node-agent/node/agent-state.js';
import { knownClusterId } from '../node/cluster-id.js';
import { readContainerRecord } from '../node/container/container-record.js';
import type { RealMachineOptions } from '../node/machine.js';
import { resetNetworkOf } from '../node/machine-network.js';
import { isNetworkPluginChanged, persistMachine, readPersistedMachine } from '../node/persisted-machine.js';
import { describeRuntime } from '../flags/runtime-name.js';
import { commandLine, dataFlag } from '../process/command-line.js';
import type { Progress } from '../process/progress.js';
import { shortList, terminatePods } from './pod-shutdown.js';
import { openRuntimeCleanup, type RuntimeCleanup } from './runtime-cleanup.js';

type Change = 'container runtime' | 'network plug-in' | 'Docker Engine';

/** Throws if pods run that `kubectl drain` would have evicted, which are all but those of DaemonSets and deleted ones. */
async function assertDrained(runtime: RuntimeCleanup, dataDirectory: string, what: string): Promise<void> {
  const state = await new FileAgentState(path.join(dataDirectory, 'agent.json')).load();
  const wanted = state?.pods.filter(
    ({ metadata }) =>
      !metadata.deletionTimestamp && !metadata.ownerReferences?.some(({ kind }) => kind === 'DaemonSet'),
  );
  const isWanted = (uid: string) => wanted?.some(({ metadata }) => metadata.uid === uid) ?? true;
  for (const nodeName of await runtime.nodeNames()) {
    const driver = runtime.openDriver(nodeName);
    const { containers } = await driver.list().finally(() => void driver.close());
    const running = containers.filter((container) => container.state === 'running' && isWanted(container.pod.uid));
    const names = [...new Set(running.map(({ pod }) => `${pod.namespace}/${pod.name}`))];
    if (names.length === 0) continue;
    const stop = readPersistedMachine(dataDirectory)?.apiPort
      ? `, or stop them with \`${commandLine('down', dataFlag(dataDirectory))}\``
      : '';
    throw new Error(
      `cannot change the ${what} while pods run in ${runtime.title} (${shortList(names)}): drain the node with \`kubectl drain ${nodeName} --ignore-daemonsets\`${stop}`,
    );
  }
}

/** Runs `work` if the node's runtime answers and the node is drained. Returns why the runtime does not answer. */
async function withDrainedRuntime(
  dataDirectory: string,
  what: Change,
  work: (runtime: RuntimeCleanup) => Promise<void>,
): Promise<string | undefined> {
  const clusterId = knownClusterId(dataDirectory);
  const runtime = clusterId ? await openRuntimeCleanup(dataDirectory, clusterId) : undefined;
  if (!runtime) return undefined;
  try {
    const problem = await runtime.reach();
    if (problem !== undefined) return problem;
    await assertDrained(runtime, dataDirectory, what);
    await work(runtime);
    return undefined;
  } finally {
    runtime.close();
  }
}

/** Throws a one-line Error if the node is not drained. */
export async function assertRuntimeCanChange(dataDirectory: string): Promise<void> {
  await withDrainedRuntime(dataDirectory, 'container runtime', async () => {});
}

/** Removes the remaining pods of a drained node. Returns why its runtime does not answer. */
export function leaveRuntime(dataDirectory: string, what: Change, progress: Progress): Promise<string | undefined> {
  return withDrainedRuntime(dataDirectory, what, async (runtime) => {
    await terminatePods({ runtime, progress, dataDirectory, ownsArchive: false });
    await progress.step(`Removing the node's containers from ${runtime.title}`, () =>
      runtime.removeAll((line) => progress.print(line)),
    );
  });
}

/** Call this before the agent starts. Throws a one-line Error, without any change, if the node is not drained. */
export async function changeRuntime(
  machine: RealMachineOptions,
  dataDirectory: string,
  progress: Progress,
): Promise<void> {
  if (readContainerRecord(dataDirectory))
    throw new Error(
      "this cluster's node runs in a Docker container, and its volumes cannot be moved: choose another directory with --data",
    );
  const isSameRuntime = readPersistedMachine(dataDirectory)?.cri === machine.runtime;
  const isOtherPlugin = isNetworkPluginChanged(machine, dataDirectory);
  const what = isSameRuntime ? 'network plug-in' : 'container runtime';
  const problem = await leaveRuntime(dataDirectory, what, progress);
  if (problem !== undefined && isSameRuntime) throw new Error(`cannot change the network plug-in: ${problem}`);
  if (problem !== undefined) progress.print(`Left the node's containers in its former runtime: ${problem}.`);
  if (isOtherPlugin) await resetNetworkOf(dataDirectory, knownClusterId(dataDirectory));
  // Now, or a start that fails later would let the next one return to the former runtime.
  const { apiHost, apiPort, dashboardPort, authorizationMode, logArchiveSize, logRetention } =
    readPersistedMachine(dataDirectory) ?? {};
  persistMachine(dataDirectory, machine, {
    apiHost,
    apiPort,
    dashboardPort,
    authorizationMode,
    logArchiveSize,
    logRetention,
  });
  if (isOtherPlugin && !machine.externalNetwork)
    progress.print(
      "The node now uses Troupe's own network. Reboot the machine to remove the interfaces and routes of the CNI plug-in.",
    );
  if (isSameRuntime) return;
  progress.print(
    `The node now uses ${describeRuntime(machine.runtime)}. It pulls its images again; import those that you have built locally.`,
  );
}
