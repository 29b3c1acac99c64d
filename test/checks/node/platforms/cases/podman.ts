/** The Podman of Debian sid as root, on a machine without Docker. */
import assert from 'node:assert/strict';
import { TEST_IMAGE } from '../../../../harness/cluster/images.js';
import { startClusterOn } from '../cluster-on-engine.js';
import { runEngineJob } from '../engine-job.js';
import { runMainJob } from '../main-job.js';
import { startNewerEngine } from '../../../../harness/platforms/newer-engine.js';
import type { Platform } from '../../../../harness/platforms/platform.js';

export const platform: Platform = {
  summary: 'Podman as root',
  async run(context) {
    const engine = await startNewerEngine(context, 'podman');
    const { Version } = await engine.docker.version();
    context.note(`Podman ${Version}`);
    // Troupe must find the socket itself.
    const env = { DOCKER_HOST: '', DOCKER_CONTEXT: 'default', HOME: '/run', XDG_RUNTIME_DIR: '' };
    const { kubectl } = await startClusterOn(context, engine, { as: { env } });
    const reported = await kubectl.ok('get nodes -o jsonpath={..containerRuntimeVersion}');
    assert.equal(reported, `podman://${Version}`);
    await runMainJob({ kubectl }, context.progress);
    // This is the name that `podman build -t shop:dev` gives an image.
    await engine.docker.getImage(TEST_IMAGE).tag({ repo: 'localhost/shop', tag: 'dev' });
    await runEngineJob(kubectl, 'shop:dev', context.progress);
  },
};
