/** A node with real containers serves at its external IP: behind NAT, on an interface, and after upgrade and restore. */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import Docker from 'dockerode';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { anotherVersion } from '../../../harness/lab/another-version.js';
import { ensureTestImage } from '../../../harness/cluster/images.js';
import { mustRunOn, runVersionOn } from '../../../harness/lab/machine-commands.js';
import { assertRefused, shell } from '../../../harness/lab/machine-shell.js';
import { aBalancer, aPod } from './public-address.js';
import { create, cutPower, runClient, type Scenario } from '../../../harness/lab/scenario.js';

const FLOATING = '203.0.113.7';
const BACKUP = 'var/lib/cluster.backup';
const docker = ['--runtime', 'docker'];
const metadata = { name: 'web' };
const gatewayApi = { apiVersion: 'gateway.networking.k8s.io/v1', metadata };

const objects: readonly object[] = [
  aPod('m1'),
  aBalancer,
  { ...aBalancer, metadata: { name: 'store' }, spec: { ...aBalancer.spec, ports: [{ port: 16_380 }] } },
  {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata,
    spec: { defaultBackend: { service: { name: 'web', port: { number: 8081 } } } },
  },
  {
    ...gatewayApi,
    kind: 'Gateway',
    spec: { gatewayClassName: 'troupe', listeners: [{ name: 'http', port: 8090, protocol: 'HTTP' }] },
  },
  {
    ...gatewayApi,
    kind: 'HTTPRoute',
    spec: { parentRefs: [metadata], rules: [{ backendRefs: [{ name: 'web', port: 8081 }] }] },
  },
];

async function assertPublished(machine: LabMachine, address: string): Promise<void> {
  for (const kind of ['service', 'ingress', 'gateway'])
    await eventually(async () => {
      const { status } = JSON.parse(await runClient(machine, 'get', kind, 'web', '-o', 'json'));
      const entries: readonly { ip?: string; value?: string }[] = status.addresses ?? status.loadBalancer.ingress;
      assert.deepEqual([kind, ...entries.map(({ ip, value }) => ip ?? value)], [kind, address]);
    });
}

export const externalIp: Scenario = async (lab, progress) => {
  const [m1, m2] = lab.machines as [LabMachine, LabMachine];
  const { publicAddress } = m1.plan.subnet!;
  const assertServed = async (address: string): Promise<void> => {
    await assertPublished(m1, address);
    for (const port of [8081, 80, 8090])
      await eventually(() =>
        assert.match(shell(m2, `busybox timeout 4 busybox wget -Y off -qO- ${address}:${port}`), /m1/),
      );
    const admin = m1.fileIn('etc/troupe/admin.kubeconfig');
    shell(m2, `sed 's|server: .*|server: https://${address}:6443|' ${admin} > /var/lib/public`);
    assert.ok(
      (await mustRunOn(m2, 'k', '--kubeconfig', '/var/lib/public', 'get', 'nodes', '-o', 'wide')).includes(address),
    );
  };

  await progress.step('behind NAT', async () => {
    await eventually(async () => void (await ensureTestImage(new Docker(m1.docker))));
    await assertRefused(
      m1,
      /is not an address of this machine.*--node-external-ip/,
      'init',
      '--node-ip',
      publicAddress,
    );
    await mustRunOn(m1, 'init', '--node-external-ip', publicAddress, ...docker);
    for (const object of objects) await create(m1, object);
    await assertServed(publicAddress);
  });
  await progress.step("the store's port is reserved before failover needs it", async () => {
    await eventually(async () => assert.match(await runClient(m1, 'get', 'service', 'store'), /<pending>/));
    for (const port of ['16380', '16381'])
      await assertRefused(m1, /the control plane uses port/, 'machines', 'expose', '--port', port);
  });
  await progress.step('a floating IP that reaches the interface later', async () => {
    await mustRunOn(m1, 'settings', 'set', '--machine', 'm1', '--node-external-ip', FLOATING);
    lab.assign(m1, FLOATING);
    shell(m1, `busybox ip address add ${FLOATING}/32 dev eth0`);
    await assertServed(FLOATING);
  });
  await progress.step('upgrade and back', async () => {
    const { code, stderr } = await runVersionOn(anotherVersion(), m1, 'upgrade');
    assert.equal(code, 0, stderr);
    await assertServed(FLOATING);
    await mustRunOn(m1, 'upgrade', 'back');
    await assertServed(FLOATING);
  });
  await progress.step('restore on the same machine', async () => {
    await mustRunOn(m1, 'backup', `/${BACKUP}`);
    await mustRunOn(m1, 'reset', '--yes');
    await mustRunOn(m1, 'restore', `/${BACKUP}`, ...docker);
    await assertServed(FLOATING);
  });
  await progress.step('unset', async () => {
    await mustRunOn(m1, 'settings', 'unset', 'node-external-ip', '--machine', 'm1');
    assert.ok(!(await runClient(m1, 'get', 'nodes', '-o', 'wide')).includes(FLOATING));
    await assertServed(m1.plan.address);
  });
  await progress.step('restore on another machine with the same name', async () => {
    copyFileSync(m1.fileIn(BACKUP), m2.fileIn(BACKUP));
    cutPower(m1);
    const printed = await mustRunOn(m2, 'restore', `/${BACKUP}`, '--name', 'm1', ...docker);
    assert.ok(printed.includes(`--machine m1 --node-external-ip ${FLOATING}`), printed);
    await assertPublished(m2, m2.plan.address);
  });
};
