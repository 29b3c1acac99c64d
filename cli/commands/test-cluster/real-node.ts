/** Prepares the node of a test cluster that runs real containers. */
import { resolveDockerAddress } from '../../../server/node/runtimes/docker-address.js';
import { findEngineProblem } from '../../../server/node/runtimes/docker-engine.js';
import type { MachineOptions } from '../../../server/node/machine.js';
import { persistMachine } from '../../../server/node/persisted-machine.js';
import { resolveMachineOptions } from '../../../server/node/resolve-machine-options.js';
import type { Progress } from '../../../server/process/progress.js';
import { disablePrompts } from '../../../server/process/prompt.js';
import { locateNode } from '../../cluster/node-location.js';

/**
 * Throws a one-line Error. Unlike `troupe up`, it starts no Docker Engine and installs no package, because those would
 * outlive the cluster.
 */
export async function prepareRealNode(
  runtime: 'docker' | 'containerd',
  dataDirectory: string,
  progress: Progress,
): Promise<MachineOptions> {
  const resolved = await resolveRuntime(runtime, dataDirectory, progress);
  const options = { runtime, yes: false, data: dataDirectory, demo: false, cluster: 'troupe' };
  const machine = await locateNode(resolved, options, dataDirectory, progress);
  persistMachine(dataDirectory, machine); // Before any container exists, so that `troupe down` finds them all.
  return machine;
}

export async function resolveRuntime(
  runtime: 'docker' | 'containerd',
  dataDirectory: string,
  progress: Progress,
): Promise<MachineOptions> {
  disablePrompts(); // The terminal belongs to the command.
  const problem = runtime === 'docker' ? await findEngineProblem(resolveDockerAddress()) : undefined;
  if (problem !== undefined) throw new Error(`${problem}. Start Docker, or use --runtime simulated`);
  return resolveMachineOptions({ runtime, yes: false }, dataDirectory, progress).catch((error: Error) => {
    throw new Error(error.message.replace(/, or pass --yes$/, ''), { cause: error });
  });
}
