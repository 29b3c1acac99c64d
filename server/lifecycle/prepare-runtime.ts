/** Checks and carries out a change of the node's runtime before its agent starts. Loads nothing if there is none. */
import type { MachineOptions } from '../node/machine.js';
import { formerEngineOf, isRuntimeChanged } from '../node/persisted-machine.js';
import type { Progress } from '../process/progress.js';

/** Throws a one-line Error, without any change, if pods or volumes would be left behind. */
export async function prepareRuntime(
  machine: MachineOptions,
  dataDirectory: string,
  progress: Progress,
): Promise<void> {
  if (machine.runtime === 'simulated') return;
  if (isRuntimeChanged(machine, dataDirectory))
    return (await import('./change-runtime.js')).changeRuntime(machine, dataDirectory, progress);
  await prepareEngine(machine, dataDirectory, progress);
}

/** The part of `prepareRuntime` for another Docker Engine. */
export async function prepareEngine(machine: MachineOptions, dataDirectory: string, progress: Progress): Promise<void> {
  if (machine.runtime !== 'docker') return;
  const former = formerEngineOf(machine.docker, dataDirectory);
  if (former) await (await import('./change-engine.js')).changeEngine(former, machine.docker, dataDirectory, progress);
}
