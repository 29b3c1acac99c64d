/**
 * A fleet that the last release created with virtual IPs is upgraded under load, goes back, is upgraded again and
 * finishes. No request may fail, no pod may restart, and no gateway may stop enforcing RBAC.
 * TROUPE_TEST_RELEASE selects another commit or a built checkout.
 */
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { sharedApiAddress, sharedStoreAddress } from '../../../../tools/lab/addresses.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { buildOf, ownRoot } from '../../../harness/checkout.js';
import { eventually } from '../../../harness/deadlines.js';
import { loadTestImage } from '../../../harness/lab/load-test-image.js';
import { parseJoinToken, runVersionOn } from '../../../harness/lab/machine-commands.js';
import { AccessProbe, gatewayOf } from './access-probe.js';
import { runStepOrders } from '../lifecycle/lifecycle-orders.js';
import type { LifecycleStep } from '../lifecycle/lifecycle-steps.js';
import { machineFaults, wellAgain } from '../lifecycle/machine-faults.js';
import { LAST_RELEASE } from '../../../harness/releases/release.js';
import { ReleaseMachine } from '../../../harness/releases/release-machine.js';
import { clientOf, create, runClient, type Scenario, sees } from '../../../harness/lab/scenario.js';

const ALL = ['m1 control', 'm2 control', 'm3 control', 'm4 pods'];
const PARTITION_MS = 8_000;

const aDaemonSet = (image: string) => ({
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'web' },
  spec: {
    selector: { matchLabels: { app: 'web' } },
    template: {
      metadata: { labels: { app: 'web' } },
      spec: { containers: [{ name: 'web', image, command: ['httpd', '-f', '-p', '8080', '-h', '/etc'] }] },
    },
  },
});

interface Pod {
  readonly metadata: { readonly name: string };
  readonly status: { readonly podIP: string; readonly containerStatuses: readonly { containerID: string }[] };
}

/** Replaces kube-system without its annotations, through the machine's own gateway. */
function replaceKubeSystem(machine: LabMachine): LifecycleStep {
  return {
    name: `kube-system is replaced through ${machine.plan.name}`,
    failsNoRequest: true,
    async take() {
      const admin = readFileSync(machine.fileIn('etc/troupe/admin.kubeconfig'), 'utf8');
      const direct = admin.replace(/server: \S+/, `server: ${gatewayOf(machine)}`);
      writeFileSync(machine.fileIn('var/lib/direct.kubeconfig'), direct, { mode: 0o600 });
      const program = `
        const { rawApi } = await import('${import.meta.resolve('../../../harness/cluster/raw-api.js')}');
        const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'kube-system' } };
        const ask = rawApi('/var/lib/direct.kubeconfig', { verifyServer: false });
        console.log((await ask('PUT', '/api/v1/namespaces/kube-system', JSON.stringify(namespace))).status);`;
      const status = await new ReleaseMachine(machine).run(process.execPath, '--eval', program);
      assert.equal(status.trim(), '200');
    },
  };
}

/** Returns the command's output. */
export async function run(version: string, machine: LabMachine, ...words: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runVersionOn(version, machine, ...words);
  assert.equal(code, 0, `${machine.plan.name}: troupe ${words.join(' ')}: ${stdout}${stderr}`);
  return stdout + stderr;
}

export const releasedUpgrade: Scenario = async (lab, progress) => {
  const released = buildOf(process.env['TROUPE_TEST_RELEASE'] ?? LAST_RELEASE, (text) => progress.print(text));
  const [m1, m2, m3, m4] = lab.machines as [LabMachine, LabMachine, LabMachine, LabMachine];
  const control = [m1, m2, m3];
  const image = await loadTestImage(lab.machines);
  await progress.step('the release creates the fleet', async () => {
    const printed = await run(
      released,
      m1,
      'init',
      '--store-address',
      sharedStoreAddress,
      '--api-address',
      sharedApiAddress,
    );
    const token = parseJoinToken(await run(released, m1, 'machines', 'token', '--control', '--uses', '2'));
    for (const machine of [m2, m3]) await run(released, machine, 'join', token);
    await run(released, m4, 'join', parseJoinToken(printed));
    await sees(m1, ALL);
  });
  const kubeconfig = path.join(lab.directory, 'shared.kubeconfig');
  copyFileSync(m1.fileIn('etc/troupe/admin.kubeconfig'), kubeconfig);
  assert.ok(readFileSync(kubeconfig, 'utf8').includes(sharedApiAddress));
  const client = await clientOf(lab);
  await create(m1, aDaemonSet(image));

  let containers: readonly string[] | undefined;
  const assertPodsRun = async (): Promise<void> => {
    const { items } = await client.get<{ items: readonly Pod[] }>('/api/v1/namespaces/default/pods');
    assert.equal(items.length, ALL.length);
    const fetches = items.map(({ status }) => `timeout 5 wget -qO- ${status.podIP}:8080/hostname`);
    const script = [...fetches, 'nslookup -type=a kubernetes.default.svc.cluster.local.'].join('; ');
    for (const { metadata } of items) await runClient(m1, 'exec', metadata.name, '--', 'sh', '-ec', script);
    const running = items.map(({ status }) => status.containerStatuses[0]!.containerID);
    assert.ok(running.every(Boolean), 'the pods were listed before their containers had started');
    containers ??= running;
    assert.deepEqual(running, containers);
  };
  await eventually(assertPodsRun);
  const probe = await AccessProbe.start(lab, control, client);
  await probe.assertEnforced();

  const onEach = (machines: readonly LabMachine[], ...words: readonly string[]): LifecycleStep => ({
    name: `${words.join(' ')} on ${machines.map(({ plan }) => plan.name).join(', ')}`,
    failsNoRequest: true,
    async take() {
      for (const machine of machines) assert.doesNotMatch(await run(ownRoot, machine, ...words), /already runs/);
    },
  });
  const partition = machineFaults.find(({ name }) => name === 'cut off')!;
  const failover: LifecycleStep = {
    name: 'the primary is cut off',
    take: async () => partition.strike(lab, await wellAgain(control), PARTITION_MS),
  };
  const runsRelease: LifecycleStep = {
    name: 'all machines run the release again',
    async take() {
      for (const machine of lab.machines) assert.match(await run(released, machine, 'upgrade'), /already runs/);
    },
  };
  const steps = [
    onEach([m1, m2], 'upgrade'),
    replaceKubeSystem(m1),
    failover,
    onEach([m3, m4], 'upgrade'),
    replaceKubeSystem(m3),
    onEach([m4, m3, m2, m1], 'upgrade', 'back'),
    runsRelease,
    onEach(lab.machines, 'upgrade'),
    onEach([m1], 'upgrade', 'finish'),
    failover,
  ];
  const hasPassed = await runStepOrders({
    cluster: { lab, control, agent: m4, runtime: [], next: ownRoot },
    client,
    kubeconfig,
    progress,
    orders: 1,
    seed: 1,
    steps: () => steps,
    async nodesReady() {
      await probe.assertEnforced();
      await sees(m1, ALL);
      await eventually(assertPodsRun);
    },
    onLongPause: () => {},
  }).finally(() => {
    probe.stop();
    client.close();
  });
  progress.print(`The gateways denied ${probe.denials} requests of a user without permissions, and allowed none`);
  assert.ok(hasPassed, 'a write was lost, a read was stale, or an upgrade failed a request');
};
