/** Starts a bare machine for a case of the `platforms` check. */
import { debianRoot } from './debian-root.js';
import { upgradeTo } from './newer-engine.js';
import type { PlatformContext } from './platform.js';
import { type BareMachine, startBareMachine } from './bare-machine.js';

/** Debian sid's containerd, runc and crun cover the machine's. */
export const newestContainerd = async ({ progress }: Pick<PlatformContext, 'progress'>): Promise<string> =>
  upgradeTo(await debianRoot({ suite: 'sid', packages: ['containerd', 'runc', 'crun'] }, progress));

/** The machine is removed after the case. */
export async function startMachineFor(context: PlatformContext, setUp?: string): Promise<BareMachine> {
  const machine = await startBareMachine(setUp);
  context.teardown(() => machine.stop());
  return machine;
}
