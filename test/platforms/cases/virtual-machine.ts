/** Troupe's .deb on a Debian server in QEMU. The steps are in test/virtual-machine/systemd-check.ts. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { slowness } from '../../harness/deadlines.js';
import type { Platform } from '../platform.js';

/** With the margin that every deadline has, this covers emulation on a busy machine. */
const SLOWNESS = 4;

export const platform: Platform = {
  summary: 'troupe init in a virtual machine with systemd, networkd, cgroup v2 and IPVS',
  async run(context) {
    // A process of its own, because deadlines are fixed when the harness is loaded.
    const env = { ...process.env, TROUPE_SLOWNESS: String(SLOWNESS * slowness) };
    const child = fork(new URL('../../virtual-machine/systemd-check.js', import.meta.url), { env });
    const exited = once(child, 'exit');
    context.teardown(() => child.kill() && exited);
    child.on('message', (fact: string) => context.note(fact));
    const [code] = await exited;
    if (code !== 0) throw new Error('a step in the virtual machine failed; see its message above');
  },
};
