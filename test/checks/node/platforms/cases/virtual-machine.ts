/** Troupe's .deb on a Debian server with Docker, in QEMU. */
import { runSetup } from '../../virtual-machine/run-setup.js';
import type { Platform } from '../../../../harness/platforms/platform.js';

export const platform: Platform = {
  summary: 'troupe init in a virtual machine with systemd, networkd, cgroup v2 and IPVS',
  run: (context) => runSetup(context, 'docker'),
};
