import { startTestEngine } from '../../../tools/test-runner/test-engine.js';
import { startClusterOn } from '../cluster-on-engine.js';
import { runMainJob } from '../main-job.js';
import type { Platform } from '../platform.js';

export const platform: Platform = {
  summary: 'The newest Docker of Debian, with the containerd image store',
  async run(context) {
    const engine = await context.progress.step('Starting the engine', () => startTestEngine());
    context.teardown(engine.stop);
    const troupe = await startClusterOn(context, engine);
    await runMainJob({ kubectl: troupe.kubectl }, context.progress);
    throw new Error("this case still runs the machine's Docker");
  },
};
