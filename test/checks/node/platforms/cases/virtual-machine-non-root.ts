/** A user in the group `docker` on a Debian server, in QEMU. */
import { runSetup } from '../../virtual-machine/run-setup.js';
import type { Platform } from '../../../../harness/platforms/platform.js';

export const platform: Platform = {
  summary: 'a node in a container, in a virtual machine with the systemd cgroup driver and cgroup v2',
  run: (context) => runSetup(context, 'non-root'),
};
