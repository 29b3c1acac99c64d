/** One round of the benchmark `node-failure`: the Redis primary's machine fails under load, and returns. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { wellAgain } from '../../test/checks/fleet/lifecycle/machine-faults.js';
import { eventually, waitFor } from '../../test/harness/deadlines.js';
import { dropBetweenMachines } from '../../test/harness/lab/link-faults.js';
import { type LoadTarget, RequestLoad, type SentRequest } from '../../test/harness/lab/request-load.js';
import { cutPower, sees } from '../../test/harness/lab/scenario.js';
import {
  applyText,
  BALANCER_PORT,
  clusterIpOf,
  GATEWAY_HOST,
  INGRESS_HOST,
  NODE_PORT,
  WEB_IMAGE,
  waitForPods,
} from '../../test/harness/lab/web-cluster.js';
import type { BareLab } from '../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../tools/lab/lab-machine.js';

export type Fault = 'power' | 'link';
export const SINGLE = 'single replica';

export interface Round {
  /** The requests since the failure. Times count from there. */
  readonly requests: readonly SentRequest[];
  /** When the single replica answered again, and the machine was given back. */
  readonly replacedMs: number;
  readonly returnedMs: number;
}

/** A client of a Service gives up on a lost connection. The ingress proxy gets time to try another pod. */
const [SERVICE_DEADLINE_MS, PROXY_DEADLINE_MS] = [2_000, 10_000];
/** Longer than Kubernetes' five minutes. */
const REPLACED_WITHIN_MS = 420_000;

const singleReplicaOn = (node: string): string => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: single }
spec:
  selector: { matchLabels: { app: single } }
  template:
    metadata: { labels: { app: single }, annotations: { placed: '${Date.now()}' } }
    spec:
      containers: [{ name: web, image: '${WEB_IMAGE}' }]
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - { weight: 100, preference: { matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [${node}] }] } }
---
apiVersion: v1
kind: Service
metadata: { name: single }
spec: { selector: { app: single }, ports: [{ port: 80 }] }
`;

function externalTargets({ plan: { address } }: LabMachine, prefix = ''): LoadTarget[] {
  const service = { address, deadlineMs: SERVICE_DEADLINE_MS };
  const proxy = { address, port: 80, deadlineMs: PROXY_DEADLINE_MS };
  return [
    { name: `${prefix}node port`, ...service, port: NODE_PORT },
    { name: `${prefix}LoadBalancer`, ...service, port: BALANCER_PORT },
    { name: `${prefix}Ingress`, ...proxy, host: INGRESS_HOST },
    { name: `${prefix}Ingress, POST`, ...proxy, host: INGRESS_HOST, method: 'POST' },
    { name: `${prefix}Gateway`, ...proxy, host: GATEWAY_HOST },
  ];
}

async function internalTargets(machine: LabMachine): Promise<LoadTarget[]> {
  const deadlineMs = SERVICE_DEADLINE_MS;
  return [
    { name: 'ClusterIP', address: await clusterIpOf(machine, 'web'), port: BALANCER_PORT, deadlineMs },
    { name: SINGLE, address: await clusterIpOf(machine, 'single'), port: 80, deadlineMs },
  ];
}

/** Waits until the cluster is whole, and moves the single replica to the primary's machine, which it returns. */
async function prepareVictim({ machines }: BareLab): Promise<LabMachine> {
  await sees(machines[0]!, ['m1 control', 'm2 control', 'm3 control']);
  const victim = await wellAgain(machines);
  await waitForPods(victim, 'web', machines.length);
  await applyText(victim, singleReplicaOn(victim.plan.name));
  await eventually(async () =>
    assert.equal((await waitForPods(victim, 'single', 1))[0]!.spec.nodeName, victim.plan.name),
  );
  return victim;
}

/** `afterReturnMs` is how long the load continues after the machine has been given back. */
export async function runRound(lab: BareLab, fault: Fault, afterReturnMs: number): Promise<Round> {
  const victim = await prepareVictim(lab);
  const survivor = lab.machines.find((machine) => machine !== victim)!;
  const cutOff = fault === 'link' ? externalTargets(victim, "cut-off machine's ") : [];
  const loads = [
    new RequestLoad(survivor.pid!, await internalTargets(survivor)),
    new RequestLoad(lab.network.pid, [...externalTargets(survivor), ...cutOff]),
  ];
  const since = async (fromMs: number, waits = false): Promise<SentRequest[]> =>
    (await Promise.all(loads.map((load) => load.requests(waits)))).flat().filter(({ startMs }) => startMs >= fromMs);
  const isServing = async (): Promise<boolean> => {
    const fromMs = Date.now();
    await pause(2_000);
    const requests = await since(fromMs, true);
    return requests.length > 0 && requests.every(({ isOk }) => isOk);
  };
  try {
    await waitFor(isServing, 'every path to answer');
    if (fault === 'power') cutPower(victim);
    else dropBetweenMachines(lab, `iifname ${victim.plan.subnet!.bridge}`, `oifname ${victim.plan.subnet!.bridge}`);
    const failedMs = Date.now();
    // Killing a machine's processes takes a moment, in which its pod may still answer.
    const findAnswer = async () =>
      (await since(failedMs + 1_000)).find(({ target, isOk }) => target === SINGLE && isOk);
    await waitFor(findAnswer, 'the single replica to answer', { withinMs: REPLACED_WITHIN_MS, everyMs: 500 });
    const [replacedMs, returnedMs] = [(await findAnswer())!.startMs - failedMs, Date.now() - failedMs];
    if (fault === 'power') victim.powerOn();
    else dropBetweenMachines(lab);
    await pause(afterReturnMs);
    const requests = (await since(failedMs, true)).map((one) => ({ ...one, startMs: one.startMs - failedMs }));
    return { requests, replacedMs, returnedMs };
  } finally {
    for (const load of loads) load.stop();
  }
}
