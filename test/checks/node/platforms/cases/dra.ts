/** Kubernetes' own DRA test driver, as a DaemonSet on the newest containerd. */
import path from 'node:path';
import { importTestImage } from '../../../../harness/platforms/import-test-image.js';
import { startMachineFor, newestContainerd } from '../../../../harness/platforms/newest-containerd.js';
import { buildDriver, runDriverJob } from '../../dra/driver-job.js';
import { startTroupe } from '../../../../harness/cluster/troupe-process.js';
import type { Platform } from '../../../../harness/platforms/platform.js';

export const platform: Platform = {
  summary: "Kubernetes' DRA test driver on containerd",
  async run(context) {
    const program = await buildDriver(context);
    const { directory, entering, pid } = await startMachineFor(context, await newestContainerd(context));
    const options = { runtime: 'containerd', data: path.join(directory, 'data'), as: { entering } } as const;
    const troupe = await context.progress.step('troupe up', () => startTroupe(context, options));
    await importTestImage(troupe, directory);
    await runDriverJob(context, troupe, pid, program);
  },
};
