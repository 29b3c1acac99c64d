/** No program that `troupe up` starts, directly or through another, inherits a descriptor of the store. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { OwnContainerd } from '../../../../../server/node/runtimes/own-containerd.js';
import { until } from '../../../../harness/deadlines.js';
import { runTroupe, startTroupe } from '../../../../harness/cluster/troupe-process.js';
import { startMachineFor } from '../../../../harness/platforms/newest-containerd.js';
import type { Platform } from '../../../../harness/platforms/platform.js';
import { provideRestic } from '../../../../harness/programs/backup-programs.js';
import { importTestImage } from '../../../../harness/platforms/import-test-image.js';
import { accessOf, DescriptorWatch } from '../../containerd/descriptor-watch.js';
import { runMainJob } from '../main-job.js';

const EXPECTED = ['containerd', 'containerd-shim-runc-v2', 'haproxy', 'perl', 'restic'];

export const platform: Platform = {
  summary: 'With containerd, an Ingress and a backup, only Troupe has the store open',
  async run(context) {
    const { progress } = context;
    await provideRestic();
    const machine = await startMachineFor(context);
    const [data, as] = [path.join(machine.directory, 'data'), { entering: machine.entering }];
    const troupe = await progress.step('troupe up', () => startTroupe(context, { runtime: 'containerd', data, as }));
    const store = path.join(data, 'store', 'data.mdb');
    assert.ok(accessOf(troupe.pid, store)?.includes('write'), "Troupe's own descriptor was not found");
    const watch = new DescriptorWatch(troupe.pid, store);
    context.teardown(() => watch.stop());
    // The first containerd starts before the store is open.
    await progress.step('A restart of containerd', async () => {
      const containerd = new OwnContainerd(data);
      const first = containerd.findProcess()!;
      process.kill(first, 'SIGKILL');
      await until(
        async () => containerd.findProcess(),
        (pid) => pid !== undefined && pid !== first,
      );
    });
    await progress.step('troupe image import', () => importTestImage(troupe, machine.directory));
    await runMainJob({ kubectl: troupe.kubectl }, progress);
    await progress.step('A backup', async () => {
      const [target, recovery] = ['target', 'recovery'].map((name) => path.join(machine.directory, name));
      await runTroupe(['backup', 'enable', target!, '--recovery-file', recovery!, '--data', data], as);
      await runTroupe(['backup', 'now', '--data', data], as);
    });
    context.note(`inspected ${[...watch.inspected].sort().join(', ')}`);
    assert.equal(
      [...watch.holders].sort().join(', '),
      '',
      `these have the store open: ${[...watch.holders].join(', ')}`,
    );
    assert.deepEqual(
      EXPECTED.filter((name) => !watch.inspected.has(name)),
      [],
    );
  },
};
