/** Troupe's .deb on a Debian server with containerd and without Docker, in QEMU. */
import { runSetup } from '../../virtual-machine/run-setup.js';
import type { Platform } from '../../../../harness/platforms/platform.js';

export const platform: Platform = {
  summary: 'troupe init --runtime containerd in a virtual machine with systemd and cgroup v2',
  run: (context) => runSetup(context, 'containerd'),
};
