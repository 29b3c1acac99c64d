/** A node changes from Docker to containerd and back, and keeps its volumes. */
import assert from 'node:assert/strict';
import Docker from 'dockerode';
import { dockerOptions } from '../../../../../node-agent/containers/docker-address.js';
import type { RuntimeName } from '../../../../../server/flags/runtime-name.js';
import { startTestEngine } from '../../../../../tools/test-runner/test-engine.js';
import { until } from '../../../../harness/deadlines.js';
import { OWN_DIRECTORIES } from '../../../../harness/platforms/bare-machine.js';
import { aDatabase } from '../../../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../../../harness/cluster/images.js';
import { runTroupe, startTroupe, type TroupeProcess } from '../../../../harness/cluster/troupe-process.js';
import { startClusterOn } from '../cluster-on-engine.js';
import type { Platform } from '../../../../harness/platforms/platform.js';

const labels = { app: 'daemon' };
const daemonSet = {
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'daemon' },
  spec: {
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: {
        terminationGracePeriodSeconds: 1,
        containers: [{ name: 'main', image: TEST_IMAGE, command: ['sleep', '10000'] }],
      },
    },
  },
};

async function runsIn({ kubectl: k }: TroupeProcess, runtime: string, starts: number): Promise<void> {
  const states = () =>
    k.ok(['get', 'pods', '-o', 'jsonpath={range .items[*].status.containerStatuses[0]}{.ready} {.containerID} {end}']);
  await until(states, (text) => new RegExp(`^(true ${runtime}://\\w+ ){2}$`).test(text), 60_000);
  await until(
    async () => (await k.run('exec db-0 -- cat /data/pg/log')).stdout,
    (log) => log === 'started\n'.repeat(starts),
  );
}

export const platform: Platform = {
  summary: 'A drained node changes from Docker to containerd and back',
  async run(context) {
    const engine = await startTestEngine(undefined, {
      isolateMounts: true,
      isolateResolvers: true,
      setUp: OWN_DIRECTORIES,
    });
    context.teardown(engine.stop);
    let troupe = await startClusterOn(context, engine);
    const { dataDirectory: data, owner: as } = troupe;
    const change = (runtime: RuntimeName) => startTroupe(context, { runtime, data, as });
    const drainAndChange = async (runtime: RuntimeName) => {
      await troupe.kubectl.ok('drain -l kubernetes.io/os=linux --ignore-daemonsets');
      await troupe.stop();
      troupe = await change(runtime);
      await runTroupe(['image', 'import', TEST_IMAGE, '--data', data], as);
      await troupe.kubectl.ok('uncordon -l kubernetes.io/os=linux');
    };
    await troupe.kubectl.apply(daemonSet, aDatabase(TEST_IMAGE, { terminationGracePeriodSeconds: 1 }));
    await runsIn(troupe, 'docker', 1);
    await context.progress.step('A node with pods is refused', async () => {
      await troupe.stop();
      await assert.rejects(change('containerd'), /while pods run in Docker \(default\/db-0\): drain the node/);
      troupe = await change('docker');
    });
    await context.progress.step('To containerd', async () => {
      await drainAndChange('containerd');
      await runsIn(troupe, 'containerd', 2);
      assert.ok(engine.engine.kind === 'answers');
      assert.deepEqual(await new Docker(dockerOptions(engine.engine.docker)).listContainers({ all: true }), []);
    });
    await context.progress.step('Back to Docker', async () => {
      await drainAndChange('docker');
      await runsIn(troupe, 'docker', 3);
    });
  },
};
