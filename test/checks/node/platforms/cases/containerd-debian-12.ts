/** `--runtime containerd` with the machine's own containerd, which is 1.6 on Debian 12. */
import { runClusterJobs, runDriverChecks } from '../../containerd/containerd-case.js';
import { startMachineFor } from '../../../../harness/platforms/newest-containerd.js';
import type { Platform } from '../../../../harness/platforms/platform.js';

export const platform: Platform = {
  summary: "This machine's containerd, on a machine without Docker",
  async run(context) {
    const machine = await startMachineFor(context);
    await runClusterJobs(context, machine);
    await runDriverChecks(context, machine);
  },
};
