/** `troupe change-runtime`: restarts this machine's processes with another container runtime. */
import path from 'node:path';
import { installPackages } from '../../server/dependencies/install-dependencies.js';
import { assertRuntimeCanChange } from '../../server/lifecycle/change-runtime.js';
import { readPersistedMachine } from '../../server/node/persisted-machine.js';
import { ensureCri } from '../../server/node/runtimes/ensure-cri.js';
import { describeRuntime, isCriRuntime, type RuntimeName } from '../../server/flags/runtime-name.js';
import { findNetworkPluginProblem } from '../../server/flags/network-plugin-flags.js';
import { Progress } from '../../server/process/progress.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { restartMachine } from './machine-lifecycle.js';
import { dependenciesOf, planPackages } from './machine-plan.js';

/** Throws a one-line Error, before any change, if the node is not drained or the runtime cannot be installed. */
export async function changeMachineRuntime(runtime: RuntimeName, options: { readonly fleet: string }): Promise<void> {
  if (process.geteuid?.() !== 0) throw new Error('changing the container runtime requires root: use sudo');
  const [directory, progress] = [new FleetDirectory(options.fleet), new Progress()];
  const { data, machine } = directory.read();
  const node = path.join(data, 'node');
  const { runtime: before, externalNetwork } = readPersistedMachine(node) ?? {};
  if (runtime === 'simulated' || before === 'simulated')
    throw new Error('a simulated node has another name than a real one: reset the machine, and join it again');
  if (before === runtime) return progress.print(`${machine} already uses ${describeRuntime(runtime)}.`);
  const pluginProblem = findNetworkPluginProblem({ runtime }, externalNetwork);
  if (pluginProblem !== undefined) throw new Error(pluginProblem);
  await assertRuntimeCanChange(node);
  const { packages, problems } = await planPackages(dependenciesOf({ isControl: false, hasVoter: false, runtime }));
  if (problems.length > 0) throw new Error(problems.join('; '));
  await installPackages(packages, progress);
  if (isCriRuntime(runtime)) await ensureCri(runtime, false, progress);
  await restartMachine(directory, progress, undefined, runtime);
  progress.print(`${machine} now uses ${describeRuntime(runtime)}. Let it run pods again: kubectl uncordon ${machine}`);
}
