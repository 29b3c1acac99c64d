/** `--runtime containerd` with the containerd, runc and crun of Debian sid. */
import { runClusterJobs, runDriverChecks } from '../../containerd/containerd-case.js';
import { newestContainerd, startMachineFor } from '../../../../harness/platforms/newest-containerd.js';
import type { Platform } from '../../../../harness/platforms/platform.js';

export const platform: Platform = {
  summary: 'The newest containerd of Debian, on a machine without Docker',
  async run(context) {
    const machine = await startMachineFor(context, await newestContainerd(context));
    await runClusterJobs(context, machine);
    await runDriverChecks(context, machine);
  },
};
