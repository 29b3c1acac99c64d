/** Traffic leaves a machine whose firewall stops forwarding packets, although the machine itself answers. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { shell } from '../../../harness/lab/machine-shell.js';
import { RequestLoad } from '../../../harness/lab/request-load.js';
import { runClient, type Scenario } from '../../../harness/lab/scenario.js';
import { BALANCER_PORT, clusterIpOf, createWebCluster } from '../../../harness/lab/web-cluster.js';
import { countLosses } from './false-alarms.js';

/** Nothing else would ever withdraw the pod. */
const FAILING_MAX_MS = 10_000;
/** The agent turns IP forwarding on again within 30 s. */
const OUTAGE_MS = 20_000;

const FAULTS: Readonly<Record<string, readonly [start: string, end: string]>> = {
  'a firewall drops forwarded packets': [
    "nft 'table ip closed { chain closed { type filter hook forward priority filter; policy drop; }; }'",
    'nft delete table ip closed',
  ],
  'IP forwarding is off': ['echo 0 > /proc/sys/net/ipv4/ip_forward', 'echo 1 > /proc/sys/net/ipv4/ip_forward'],
};

const waitForNeighbors = (machine: LabMachine): Promise<void> =>
  eventually(async () => {
    const nodes = await runClient(machine, 'get', 'nodes', '-o', 'yaml');
    assert.equal(nodes.match(/NeighborsAnswer/g)?.length, 3);
  });

export const stoppedForwarding: Scenario = async (lab, progress) => {
  const [client, , victim] = lab.machines as [LabMachine, LabMachine, LabMachine];
  await createWebCluster(lab, progress);
  const target = { name: 'web', address: await clusterIpOf(client, 'web'), port: BALANCER_PORT, deadlineMs: 2_000 };
  const load = new RequestLoad(client.pid!, [target]);
  try {
    for (const [fault, [start, end]] of Object.entries(FAULTS)) {
      await waitForNeighbors(client);
      const lossesBefore = countLosses(client);
      shell(victim, start);
      const failedMs = Date.now();
      await pause(OUTAGE_MS);
      const failures = (await load.requests(true)).filter(({ isOk }) => !isOk);
      const lastMs = Math.max(0, ...failures.map(({ startMs }) => startMs - failedMs));
      progress.print(`  ${fault}: the last failed request started after ${(lastMs / 1_000).toFixed(1)} s`);
      assert.ok(lastMs < FAILING_MAX_MS, 'the pod kept its traffic');
      assert.equal(countLosses(client), lossesBefore + 1, 'the fault had no effect');
      shell(victim, end);
    }
    await waitForNeighbors(client);
  } finally {
    load.stop();
  }
};
