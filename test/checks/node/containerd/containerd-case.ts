/** The driver's checks, then a cluster with `--runtime containerd` from its first start to its removal. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { runTroupe, startTroupe } from '../../../harness/cluster/troupe-process.js';
import { importTestImage } from '../../../harness/platforms/import-test-image.js';
import { runEngineJob } from '../platforms/engine-job.js';
import { runMainJob } from '../platforms/main-job.js';
import type { PlatformContext } from '../../../harness/platforms/platform.js';
import type { BareMachine } from '../../../harness/platforms/bare-machine.js';
import { driverChecks } from '../../../contract/driver-checks.js';
import { runFeatureJob } from './feature-job.js';
import { findLeftovers } from './leftovers.js';
import { startRemoteDriver } from '../../../contract/remote-driver.js';

export async function runDriverChecks(context: PlatformContext, machine: BareMachine): Promise<void> {
  const driver = await startRemoteDriver(machine);
  context.note(`containerd ${driver.version}, ${Object.keys(driverChecks).length} checks of the driver`);
  try {
    for (const title of Object.keys(driverChecks)) await context.progress.step(title, () => driver.check(title));
  } finally {
    await driver.stop();
  }
}

export async function runClusterJobs(context: PlatformContext, machine: BareMachine): Promise<void> {
  const { progress } = context;
  const [data, as] = [path.join(machine.directory, 'data'), { entering: machine.entering }];
  const troupe = await progress.step('troupe up', () => startTroupe(context, { runtime: 'containerd', data, as }));
  await progress.step('troupe image import', () => importTestImage(troupe, machine.directory));
  await runMainJob({ kubectl: troupe.kubectl }, progress);
  await runEngineJob(troupe.kubectl, TEST_IMAGE, progress);
  await runFeatureJob(troupe, machine, progress);
  await progress.step('troupe doctor', async () => {
    const { stdout } = await runTroupe(['doctor', '--data-path', '--data', data], as);
    assert.match(stdout, /^ok +data path/m);
  });
  await progress.step('Pods survive a crash of Troupe', async () => {
    const containers = () => troupe.kubectl.ok('get pods -n main-job -o jsonpath={..containerID}');
    const before = await containers();
    await troupe.crash();
    await troupe.kubectl.ok('exec -n main-job client -- true');
    assert.equal(await containers(), before);
  });
  await progress.step('troupe down', async () => {
    await runTroupe(['down', '--data', data], as);
    assert.equal(await machine.sh('find /run/troupe /var/log/pods -mindepth 1'), '/run/troupe/cni\n');
    await runTroupe(['down', '--purge', '--data', data], as);
    assert.equal(await findLeftovers(machine, data), '');
  });
}
