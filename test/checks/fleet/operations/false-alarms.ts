/**
 * Packet loss, busy cores, restarts of agents and a closed probe port move no pod and fail no more requests than without
 * the neighbor checks. `FALSE_ALARM_MINUTES` sets the duration.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { waitFor } from '../../../harness/deadlines.js';
import { dropBetweenMachines } from '../../../harness/lab/link-faults.js';
import { shell } from '../../../harness/lab/machine-shell.js';
import { RequestLoad, type SentRequest } from '../../../harness/lab/request-load.js';
import type { Scenario } from '../../../harness/lab/scenario.js';
import {
  applyText,
  BALANCER_PORT,
  clusterIpOf,
  createWebCluster,
  type ListedPod,
  WEB_IMAGE,
  waitForPods,
} from '../../../harness/lab/web-cluster.js';
import { parseAmount } from '../../runner/parts.js';

const NODE_DIRECTORY = 'var/lib/troupe-machine/node';
const RESTART_INTERVAL_MS = 30_000;
/** The part of the time in which only the ports of the neighbor checks are closed. */
const FIREWALL_SHARE = 1 / 6;
/**
 * If both Services fail equally often, the difference of their counts has a standard deviation of the root of their sum.
 * It exceeds this many of them in one run of 2,000.
 */
const DEVIATIONS_MAX = 3.3;

/** Pods that would be moved if their node were taken for dead. */
const MOVABLE = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: movable }
spec:
  replicas: 3
  selector: { matchLabels: { app: movable } }
  template:
    metadata: { labels: { app: movable } }
    spec: { containers: [{ name: web, image: '${WEB_IMAGE}' }] }
`;

/** The same pods without `nodeName`, which the neighbor checks therefore never withdraw. */
const controlFor = (pods: readonly ListedPod[]): string => `
apiVersion: v1
kind: Service
metadata: { name: control }
spec: { ports: [{ port: ${BALANCER_PORT} }] }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: control, labels: { kubernetes.io/service-name: control } }
addressType: IPv4
ports: [{ name: '', port: 80 }]
endpoints: ${JSON.stringify(pods.map(({ status }) => ({ addresses: [status.podIP], conditions: { ready: true } })))}
`;

const readNodeFile = (machine: LabMachine, name: string): string =>
  readFileSync(machine.fileIn(`${NODE_DIRECTORY}/${name}`), { encoding: 'utf8' });

export const countLosses = (machine: LabMachine): number =>
  readNodeFile(machine, 'node.log').split('lost a neighbor').length - 1;

/** The supervisor starts the agent again. */
function restartAgent(machine: LabMachine): void {
  const { pid } = JSON.parse(readNodeFile(machine, 'run.json')) as { pid: number };
  shell(machine, `kill -TERM ${pid}`);
}

/** The probes are inside the pod network's tunnels, so only the machines' own firewalls can tell them apart. */
async function closePorts(machines: readonly LabMachine[], durationMs: number): Promise<void> {
  const chain = 'chain closed { type filter hook prerouting priority raw; tcp dport { 6784, 6786 } drop; }';
  for (const machine of machines) shell(machine, `nft 'table ip closed { ${chain}; }'`);
  await pause(durationMs);
  for (const machine of machines) shell(machine, 'nft delete table ip closed');
}

async function restartAgentsUnderLoad(machines: readonly LabMachine[], durationMs: number): Promise<void> {
  // Each loop ends with this process.
  const loop = ['-c', 'while kill -0 $PPID; do :; done'];
  const loops = Array.from({ length: availableParallelism() }, () => spawn('sh', loop, { stdio: 'ignore' }));
  try {
    for (let turn = 0; turn * RESTART_INTERVAL_MS < durationMs; turn++) {
      restartAgent(machines[turn % machines.length]!);
      await pause(RESTART_INTERVAL_MS);
    }
  } finally {
    for (const child of loops) child.kill();
  }
}

const countFailed = (requests: readonly SentRequest[], service: string): number =>
  requests.filter(({ target, isOk }) => target === service && !isOk).length;

export const falseAlarms: Scenario = async (lab, progress) => {
  const durationMs = parseAmount('FALSE_ALARM_MINUTES', process.env['FALSE_ALARM_MINUTES'] ?? '30') * 60_000;
  const { machines } = lab;
  const first = machines[0]!;
  await createWebCluster(lab, progress);
  await applyText(first, `${MOVABLE}---${controlFor(await waitForPods(first, 'web', 3))}`);
  const listMovable = async (): Promise<string[]> =>
    (await waitForPods(first, 'movable', 3)).map(({ metadata }) => metadata.uid).sort();
  const podsBefore = await listMovable();
  const targetFor = async (name: string) => ({
    name,
    address: await clusterIpOf(first, name),
    port: BALANCER_PORT,
    deadlineMs: 2_000,
  });
  const load = new RequestLoad(first.pid!, [await targetFor('web'), await targetFor('control')]);
  try {
    const isServing = async (): Promise<boolean> => {
      const last = (await load.requests(true)).slice(-40);
      return last.length === 40 && last.every(({ isOk }) => isOk);
    };
    await waitFor(isServing, 'both Services to answer', { everyMs: 500 });
    const [startMs, lossesBefore] = [Date.now(), machines.map(countLosses)];
    await progress.step('the ports of the neighbor checks are closed', () =>
      closePorts(machines, durationMs * FIREWALL_SHARE),
    );
    dropBetweenMachines(lab, 'numgen random mod 100 < 10');
    await progress.step('10 % packet loss, busy cores and restarts of agents', () =>
      restartAgentsUnderLoad(machines, durationMs),
    );
    dropBetweenMachines(lab);
    const requests = (await load.requests(true)).filter((request) => request.startMs >= startMs);
    const [failed, control] = [countFailed(requests, 'web'), countFailed(requests, 'control')];
    const bound = Math.floor(control + DEVIATIONS_MAX * Math.sqrt(failed + control));
    progress.print(
      `  of ${requests.length >> 1} requests, ${failed} failed, and ${control} of the control (bound: ${bound})`,
    );
    assert.ok(failed <= bound, 'more requests failed than without the neighbor checks');
    assert.deepEqual(machines.map(countLosses), lossesBefore, 'an agent lost a neighbor');
    assert.deepEqual(await listMovable(), podsBefore, 'a pod was moved');
  } finally {
    load.stop();
  }
};
