/** Kubernetes' own DRA test driver, as a DaemonSet on the newest containerd. */
import { startMachineFor, newestContainerd } from '../../containerd/newest-containerd.js';
import { runDriverJob } from '../../dra/driver-job.js';
import { goProgram } from '../../harness/go-program.js';
import type { Platform } from '../platform.js';

const DRIVER = 'k8s.io/kubernetes/test/e2e/dra/test-driver';

export const platform: Platform = {
  summary: "Kubernetes' DRA test driver on containerd",
  async run(context) {
    const program = await context.progress.step('Build the driver', async () =>
      goProgram('dra-test-driver', 'test/dra/driver', DRIVER),
    );
    if (!program) throw new Error('this case requires Go');
    await runDriverJob(context, await startMachineFor(context, await newestContainerd(context)), program);
  },
};
