/** A load balancer address from the pool keeps answering when the machine that holds it loses its power, and returns. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { announcerOf, standbyOf } from '../../../../schemas/addresses/balancer-pool.js';
import type { Service } from '../../../../schemas/meta/object.js';
import { balancerAddresses } from '../../../../tools/lab/addresses.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually, waitFor } from '../../../harness/deadlines.js';
import { shell } from '../../../harness/lab/machine-shell.js';
import { RequestLoad } from '../../../harness/lab/request-load.js';
import { cutPower, runClient, type Scenario, sees } from '../../../harness/lab/scenario.js';
import { BALANCER_PORT, createWebCluster } from '../../../harness/lab/web-cluster.js';

/** The control plane alone would move the address after 25 s. */
const FAILING_MAX_MS = 10_000;
/** Long enough for the control plane to assign the address to its standby. */
const OUTAGE_MS = 45_000;
/** Several heartbeats of the returned machine. */
const RETURN_MS = 20_000;

const readService = async (machine: LabMachine): Promise<Service> =>
  JSON.parse(await runClient(machine, 'get', 'service', 'web', '-o', 'json')) as Service;

export const poolFailover: Scenario = async (lab, progress) => {
  const { machines } = lab;
  const named = (name: string | undefined): LabMachine => machines.find(({ plan }) => plan.name === name)!;
  await createWebCluster(lab, progress, ['--load-balancer-pool', balancerAddresses]);
  const service = await eventually(async () => {
    const read = await readService(machines[0]!);
    assert.ok(standbyOf(read), 'the address has no standby');
    return read;
  });
  const address = service.status!.loadBalancer!.ingress![0]!.ip!;
  const victim = named(announcerOf(service)?.split(' ')[0]);
  const standby = named(standbyOf(service));
  const load = new RequestLoad(lab.network.pid, [{ name: 'pool', address, port: BALANCER_PORT, deadlineMs: 2_000 }]);
  try {
    const isServing = async (): Promise<boolean> => {
      const last = (await load.requests(true)).slice(-30);
      return last.length === 30 && last.every(({ isOk }) => isOk);
    };
    await waitFor(isServing, 'the address to answer', { everyMs: 500 });
    cutPower(victim);
    const failedMs = Date.now();
    await progress.step('the announcing machine is off', () => pause(OUTAGE_MS));
    assert.equal(announcerOf(await readService(standby))?.split(' ')[0], standby.plan.name);
    victim.powerOn();
    await progress.step('it returns', () => sees(standby, ['m1 control', 'm2 control', 'm3 control']));
    await pause(RETURN_MS);
    const log = readFileSync(victim.fileIn('var/lib/troupe-machine/node/node.log'), 'utf8');
    const acquisitions = log.split('\n').filter((line) => line.includes('acquired the virtual IP'));
    assert.equal(acquisitions.length, 1, 'the returned machine took the address back');
    const failures = (await load.requests(true)).filter(({ isOk }) => !isOk);
    const lastMs = Math.max(0, ...failures.map(({ startMs }) => startMs - failedMs));
    progress.print(`  the last failed request started after ${(lastMs / 1_000).toFixed(1)} s`);
    assert.ok(lastMs < FAILING_MAX_MS, 'the standby did not take the address');
    const holders = machines.filter((machine) => shell(machine, 'ip -o address').includes(` ${address}/`));
    assert.deepEqual(
      holders.map(({ plan }) => plan.name),
      [standby.plan.name],
    );
  } finally {
    load.stop();
  }
};
