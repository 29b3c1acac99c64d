/** Runs the steps of a setup on a Debian server in QEMU, as a case of the `platforms` check. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { slowness } from '../../../harness/deadlines.js';
import type { PlatformContext } from '../../../harness/platforms/platform.js';
import type { SetupName } from './setups.js';

/** With the margin that every deadline has, this covers emulation on a busy machine. */
const SLOWNESS = 4;

export async function runSetup(context: PlatformContext, name: SetupName): Promise<void> {
  // A process of its own, because deadlines are fixed when the harness is loaded.
  const env = { ...process.env, TROUPE_SLOWNESS: String(SLOWNESS * slowness) };
  const child = fork(new URL('./systemd-check.js', import.meta.url), [name], { env });
  const exited = once(child, 'exit');
  context.teardown(() => child.kill() && exited);
  child.on('message', (fact: string) => context.note(fact));
  const [code] = await exited;
  if (code !== 0) throw new Error('a step in the virtual machine failed; see its message above');
}
