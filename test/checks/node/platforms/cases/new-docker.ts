/** The Docker of Debian sid, with the defaults of Docker 29. */
import assert from 'node:assert/strict';
import type { DockerInfo } from '../../../../../node-agent/containers/docker/host-info.js';
import { TEST_IMAGE } from '../../../../harness/cluster/images.js';
import { startClusterOn } from '../cluster-on-engine.js';
import { runEngineJob } from '../engine-job.js';
import { runImageJob } from '../image-job.js';
import { runMainJob } from '../main-job.js';
import { startNewerEngine } from '../../../../harness/platforms/newer-engine.js';
import type { Platform } from '../../../../harness/platforms/platform.js';

export const platform: Platform = {
  summary: 'The newest Docker of Debian, with the containerd image store',
  async run(context) {
    const engine = await startNewerEngine(context, 'docker');
    const { Version, MinAPIVersion, ApiVersion } = await engine.docker.version();
    context.note(`Docker ${Version}, API ${MinAPIVersion} to ${ApiVersion}`);
    const { DriverStatus }: DockerInfo = await engine.docker.info();
    assert.match(String(DriverStatus), /io\.containerd\.snapshotter/, 'the containerd image store is off');
    await runImageJob(engine, context.progress);
    const troupe = await startClusterOn(context, engine);
    await runMainJob({ kubectl: troupe.kubectl }, context.progress);
    await context.progress.step('The limit of open files', async () => {
      const limits = await troupe.kubectl.ok('exec -n main-job client -- cat /proc/1/limits');
      assert.ok(Number(/^Max open files +(\d+)/m.exec(limits)?.[1]) > 1_024, limits);
    });
    await runEngineJob(troupe.kubectl, TEST_IMAGE, context.progress);
  },
};
