/** Kubernetes' own DRA test driver, as a DaemonSet on the newest Docker. */
import { buildDriver, runDriverJob } from '../../dra/driver-job.js';
import { startClusterOn } from '../cluster-on-engine.js';
import { startNewerEngine } from '../../../../harness/platforms/newer-engine.js';
import type { Platform } from '../../../../harness/platforms/platform.js';

export const platform: Platform = {
  summary: "Kubernetes' DRA test driver on Docker",
  async run(context) {
    const program = await buildDriver(context);
    const engine = await startNewerEngine(context, 'docker');
    await runDriverJob(context, await startClusterOn(context, engine), engine.pid, program);
  },
};
