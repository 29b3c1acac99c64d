/**
 * At 64 kbit/s, a 600 ms round trip and 2% loss, a pod with a 900 kB ConfigMap starts and 2 MB of its logs arrive. The
 * node stays Ready and keeps its connection. The data is random. The transfers alone take about seven minutes.
 */
import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { loadTestImage } from '../../../../harness/lab/load-test-image.js';
import { create, runClient, sees } from '../../../../harness/lab/scenario.js';
import { createFleet, type EdgeScenario } from '../edge-lab.js';

const CONFIG_BYTES = 900_000;
/** 2 MB in Base64. */
const RANDOM_LOG_BYTES = 1_500_000;
const SCRIPT = `head -c ${RANDOM_LOG_BYTES} /dev/urandom | base64 > /log; cat /log; sha256sum /log /config/data; sleep 3600`;

export const scenario: EdgeScenario = {
  remoteMachines: 1,
  hasEngine: true,
  async run(edge) {
    const { hub, remote, uplink, progress } = edge;
    const [image] = await Promise.all([loadTestImage(remote), createFleet(edge)]);
    await sees(hub, ['m1 control', 'm2 pods']);
    const readyBefore = await readyCondition(hub);
    const lostBefore = countLostConnections(remote[0]!);
    await uplink.set({ kilobitsPerSecond: 64, roundTripMs: 600, loss: 0.02 });
    await uplink.takeTraffic();
    const checkLink = async () => {
      const { upBytes, downBytes } = await uplink.takeTraffic();
      progress.print(`${downBytes} bytes down, ${upBytes} bytes up`);
      assert.equal(countLostConnections(remote[0]!) - lostBefore, 0, 'the agent lost its connection');
      assert.equal(await readyCondition(hub), readyBefore, 'the Ready condition of the node has changed');
    };

    const data = randomBytes((CONFIG_BYTES * 3) / 4).toString('base64');
    await progress.step('a pod with a 900 kB ConfigMap starts', async () => {
      await create(hub, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'large' }, data: { data } });
      await create(hub, podWithConfig(image));
      await runClient(hub, 'wait', '--for=condition=Ready', 'pod/reader', '--timeout=240s');
      await checkLink();
    });
    await progress.step('2 MB of logs arrive', async () => {
      while (!(await runClient(hub, 'logs', 'reader', '--tail', '1')).includes('/config/data')) await pause(1_000);
      const logs = await runClient(hub, 'logs', 'reader');
      await checkLink();
      const sums = logs.slice(logs.lastIndexOf('  /log\n') - 64);
      const log = logs.slice(0, -sums.length);
      assert.ok(log.length >= 2_000_000, `only ${log.length} bytes of logs arrived`);
      assert.equal(sums, `${sha256(log)}  /log\n${sha256(data)}  /config/data\n`);
    });
  },
};

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

const podWithConfig = (image: string): object => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'reader' },
  spec: {
    nodeName: 'm2',
    containers: [
      { name: 'main', image, command: ['sh', '-c', SCRIPT], volumeMounts: [{ name: 'config', mountPath: '/config' }] },
    ],
    volumes: [{ name: 'config', configMap: { name: 'large' } }],
  },
});

/** The transition time reveals even a short change of the status. */
async function readyCondition(hub: LabMachine): Promise<string> {
  const node: { status: { conditions: readonly Record<string, string>[] } } = JSON.parse(
    await runClient(hub, 'get', 'node', 'm2', '-o', 'json'),
  );
  const ready = node.status.conditions.find(({ type }) => type === 'Ready');
  return `${ready?.status} since ${ready?.lastTransitionTime}`;
}

function countLostConnections(machine: LabMachine): number {
  const log = readFileSync(machine.fileIn('var/lib/troupe-machine/node/node.log'), 'utf8');
  return log.split('the connection to NATS was lost; reconnecting').length - 1;
}
