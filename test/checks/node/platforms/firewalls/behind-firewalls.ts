/** Runs a single-node cluster and then a cluster of two machines behind firewalls that nobody has prepared for Troupe. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { fleetPorts } from '../../../../../schemas/fleet/fleet-ports.js';
import { routerAddress } from '../../../../../tools/lab/addresses.js';
import { BareLab } from '../../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { until } from '../../../../harness/deadlines.js';
import { findServer } from '../../../../harness/lab/check-in-lab.js';
import { ensureTestImage } from '../../../../harness/cluster/images.js';
import { KubectlSession } from '../../../../harness/cluster/kubectl-session.js';
import { lastLogLines, mustRunOn, parseJoinToken } from '../../../../harness/lab/machine-commands.js';
import { noUpstream } from '../../../../harness/cluster/troupe-process.js';
import { runMainJob } from '../main-job.js';
import type { PlatformContext } from '../../../../harness/platforms/platform.js';
import { Exposure, PRIVATE_PORT } from './exposure.js';
import { type FirewalledMachine, runScript } from './firewalled-machine.js';

const DATA = 'var/lib/single';

/** Starts two machines with engines. Each has a private server, which its firewall is going to protect. */
export async function startMachines(context: PlatformContext, environment?: Record<string, string>): Promise<BareLab> {
  const { progress } = context;
  const servers = [await findServer('redis-server', progress), await findServer('nats-server', progress)];
  const executableDirectories = servers.filter((file) => path.isAbsolute(file)).map((file) => path.dirname(file));
  const lab = await BareLab.start({
    machines: 2,
    hasEngine: true,
    executableDirectories,
    environment,
    onPowerChange: () => {},
  });
  context.teardown(() => lab.stop());
  await progress.step('Starting two machines', async () => {
    await lab.ready();
    for (const machine of lab.machines) {
      const docker = new Docker(machine.docker);
      await until(() => docker.ping().catch(() => undefined), Boolean, 120_000);
      await ensureTestImage(docker);
      await runScript(machine, `busybox httpd -p ${PRIVATE_PORT} -h /srv`);
    }
  });
  return lab;
}

export const kubectlOn = (machine: LabMachine, kubeconfig: string): KubectlSession =>
  new KubectlSession(machine.fileIn(kubeconfig), undefined, ['nsenter', `--net=/proc/${machine.pid}/ns/net`]);

/** `disturb` does to the running cluster what it has to recover from. */
export async function runSingleNode(
  lab: BareLab,
  firewall: FirewalledMachine,
  { progress }: PlatformContext,
  disturb: (exposure: Exposure) => Promise<void>,
): Promise<void> {
  const { machine } = firewall;
  const before = await firewall.configuration();
  await progress.step('troupe up', () =>
    mustRunOn(machine, 'up', '--detach', '--data', `/${DATA}`, '--runtime', 'docker', ...noUpstream),
  );
  const kubectl = kubectlOn(machine, `${DATA}/admin.kubeconfig`);
  await runMainJob({ kubectl }, progress);
  await kubectl.ok('delete namespace main-job --wait=false');
  const exposure = await progress.step('A NodePort and a hostPort', () => Exposure.deploy(lab, kubectl, [machine]));
  await progress.step('Nothing else is exposed', async () => {
    await exposure.assertOpen();
    await exposure.assertClosed([80, 10_250]);
    const { ip } = exposure.servers[0]!;
    await routeFromOutside(lab, ip, machine);
    assert.ok(!(await exposure.fromOutside(`${ip}:8080`)), 'a neighbor that routes to a pod reaches it');
  });
  await progress.step('Reloading the firewall', () => firewall.reload().then(() => exposure.assertOpen(true)));
  await disturb(exposure);
  await progress.step('troupe down --purge', async () => {
    await mustRunOn(machine, 'down', '--purge', '--yes', '--data', `/${DATA}`);
    assert.equal(await firewall.configuration(), before);
  });
}

export async function runFleet(
  lab: BareLab,
  firewalls: readonly [FirewalledMachine, FirewalledMachine],
  { progress }: PlatformContext,
): Promise<void> {
  const [{ machine: first }, { machine: second }] = firewalls;
  const before = await Promise.all(firewalls.map((one) => one.configuration()));
  const step = <T>(title: string, work: () => Promise<T>): Promise<T> =>
    progress.step(title, work).catch((error: Error) => {
      throw new Error(`${title}: ${error.message}\n${lastLogLines(lab.machines)}`, { cause: error });
    });
  await step('troupe init and troupe join', async () => {
    const token = parseJoinToken(await mustRunOn(first, 'init', '--runtime', 'docker', ...noUpstream));
    await mustRunOn(second, 'join', token, '--runtime', 'docker');
  });
  const kubectl = kubectlOn(first, 'etc/troupe/admin.kubeconfig');
  const exposure = await step('A pod on each machine', () => Exposure.deploy(lab, kubectl, [first, second]));
  await step('Pods, Services, NodePorts and the API across machines', () => exposure.assertOpen());
  await step('The store is not exposed', () => exposure.assertClosed([fleetPorts.redis, fleetPorts.natsRoutes]));
  await step('An Ingress from outside', async () => {
    await kubectl.ok('create ingress web --default-backend=web-m2:80');
    for (const { plan } of [first, second]) await until(() => exposure.fromOutside(`${plan.address}:80`), Boolean);
  });
  await step('Reloading the firewalls', async () => {
    for (const one of firewalls) await one.reload();
    await exposure.assertOpen(true);
  });
  await step("The administrator's rule takes precedence", async () => {
    const join = `${first.plan.address}:${fleetPorts.join}`;
    assert.ok(await exposure.fromOutside(join));
    const undo = await firewalls[0].deny(fleetPorts.join);
    assert.ok(!(await exposure.fromOutside(join)));
    await undo();
  });
  await step('NetworkPolicies still hold', () => exposure.assertPoliciesHold());
  await step('VXLAN, after the routes were deleted', async () => {
    // As a cloud network does, the second machine's uplink drops packets with pod addresses.
    const uplink =
      'add table netdev uplink; add chain netdev uplink in { type filter hook ingress device eth0 priority 0; }';
    await runScript(second, `nft '${uplink}; add rule netdev uplink in ip saddr != ${routerAddress}/24 drop'`);
    for (const machine of [first, second]) await runScript(machine, 'ip route flush proto 84');
    const routes = () => Promise.all([first, second].map((machine) => runScript(machine, 'ip route show proto 84')));
    await until(routes, (all) => all.every((one) => /\/24 via \S+ dev vxlan/.test(one)), 120_000);
    await exposure.assertOpen();
  });
  await step('troupe reset', async () => {
    for (const machine of [second, first]) await mustRunOn(machine, 'reset', '--yes');
    assert.deepEqual(await Promise.all(firewalls.map((one) => one.configuration())), before);
  });
}

async function routeFromOutside({ network }: BareLab, address: string, { plan }: LabMachine): Promise<void> {
  const route = ['ip', 'route', 'add', address, 'via', plan.address];
  await promisify(execFile)('nsenter', [`--net=/proc/${network.pid}/ns/net`, 'busybox', ...route]);
}
