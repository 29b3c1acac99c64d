/**
 * The dashboard in Chromium, on a fleet of lab machines: the control-plane nodes m1 to m3, and m4 and m5 at the site
 * `shop`. The lab's router has a real S3 server. The tests run in order, and the last one ends the fleet.
 */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import type { Locator } from 'playwright-core';
import { routerAddress } from '../../../../tools/lab/addresses.js';
import { BareLab } from '../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { printLink } from '../../../harness/cluster/dashboard-links.js';
import { DashboardTab } from '../../../harness/cluster/dashboard-tab.js';
import { deadlineFor } from '../../../harness/deadlines.js';
import { loadTestImage } from '../../../harness/lab/load-test-image.js';
import { mustRunOn, parseJoinToken } from '../../../harness/lab/machine-commands.js';
import { create, cutPower, kubeconfigOf, runClient, sees } from '../../../harness/lab/scenario.js';
import { provideEtcd, provideRestic, whyNoBackupCheck } from '../../../harness/programs/backup-programs.js';
import { launchChromium } from '../../../harness/programs/chromium.js';
import { skipIf } from '../../../harness/skip-if.js';
import { S3Server } from '../../../harness/programs/s3-server.js';
import { application, openShop, SITE_ADDRESS } from '../edge-fleets/healing-shop.js';
import { webPodSpec } from '../edge-fleets/web-workloads.js';

const check = skipIf(whyNoBackupCheck, test.serial);
/** Long enough for containers to start, or for a backup to end. */
const PATIENT = { timeout: deadlineFor(180_000) };

const stops: (() => Promise<unknown>)[] = [];
let machines: readonly LabMachine[];
let hub: LabMachine;
let s3: S3Server;
let tab: DashboardTab;

const region = (name: string): Locator => tab.page.getByRole('region', { name, exact: true });
const rowOf = (card: string, name: string): Locator =>
  region(card)
    .getByRole('row')
    .filter({ has: tab.page.getByText(name, { exact: true }) });

async function startFleet(): Promise<BareLab> {
  const executableDirectories = [await provideEtcd(), await provideRestic()].map((file) => path.dirname(file));
  const lab = await BareLab.start({ machines: 5, hasEngine: true, executableDirectories, onPowerChange: () => {} });
  stops.push(() => lab.stop());
  await lab.ready();
  const [first, others, workers] = [lab.machines[0]!, lab.machines.slice(1, 3), lab.machines.slice(3)];
  const join = async (joining: readonly LabMachine[], ...flags: readonly string[]): Promise<void> => {
    const token = parseJoinToken(await mustRunOn(first, 'machines', 'token', '--uses', '2', ...flags));
    for (const machine of joining) await mustRunOn(machine, 'join', token);
  };
  await Promise.all([mustRunOn(first, 'init'), loadTestImage(workers)]);
  await join(others, '--control');
  await join(workers, '--site', 'shop');
  await sees(first, ['m1 control', 'm2 control', 'm3 control', 'm4 pods', 'm5 pods']);
  return lab;
}

/** A pod on m4 that keeps its data in the claim `till`. */
function createTill(): Promise<void> {
  const { nodeName: _, containers, ...pod } = webPodSpec('');
  const spec = {
    ...pod,
    nodeSelector: { 'kubernetes.io/hostname': 'm4' },
    containers: [{ ...containers[0], volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'till' } }],
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '10Mi' } } };
  const items = [
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'till' }, spec: claim },
    { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'till' }, spec },
  ];
  return create(hub, { apiVersion: 'v1', kind: 'List', items });
}

test.before(async () => {
  if (whyNoBackupCheck) return;
  const lab = await startFleet();
  machines = lab.machines;
  hub = machines[0]!;
  s3 = await S3Server.start({ address: routerAddress, entering: ['nsenter', `--net=/proc/${lab.network.pid}/ns/net`] });
  stops.push(() => s3.stop());
  const browser = await launchChromium();
  stops.push(() => browser.close());
  const link = await printLink(kubeconfigOf(lab));
  stops.push(() => link.stop());
  tab = await (await DashboardTab.open(browser)).logIn(link.url);
});

test.after.always(async () => {
  for (const stop of stops.toReversed()) await stop();
});

check('Machines lists each machine with its role and site, and whether it may be switched off', async (t) => {
  await tab.go('/cluster');
  await region('Machines').getByText('The API keeps working without any one of these machines').waitFor(PATIENT);
  t.regex(await rowOf('Machines', 'm1').innerText(), /Ready\s+Safe\s+Control plane/);
  t.regex(await rowOf('Machines', 'm5').innerText(), /Ready.*Worker\s+10\.250\.0\.5\s+shop/s);
  t.deepEqual(await tab.accessibilityViolations(), []);
  await tab.page.getByRole('searchbox', { name: 'Filter machines' }).fill('shop');
  await rowOf('Machines', 'm1').waitFor({ state: 'detached' });
  t.is(await region('Machines').getByText('Worker').count(), 2);
  await tab.page.getByRole('searchbox', { name: 'Filter machines' }).clear();
});

check('Sites says which node a site can lose, and names the pod that needs one', async (t) => {
  await openShop(hub, application('web'));
  await runClient(hub, 'wait', 'deployment/web', '--for', 'condition=Available', '--timeout', '3m');
  await tab.page.reload();
  for (const node of ['m4', 'm5']) await region('Sites').getByText(`Survives without ${node}`).waitFor(PATIENT);
  t.true((await rowOf('Sites', 'shop').innerText()).includes(SITE_ADDRESS));
  await createTill();
  await region('Sites').getByText('Needs m4').waitFor(PATIENT);
  t.regex(await region('Sites').innerText(), /Needs m4.*default\/till.*Survives without m5/s);
  await region('Sites').scrollIntoViewIfNeeded();
  t.deepEqual(await tab.accessibilityViolations(), []);
});

check('Backups follows a claim into a bucket, and shows none of its credentials', async (t) => {
  await runClient(hub, 'wait', 'pod/till', '--for', 'condition=Ready', '--timeout', '3m');
  await tab.go('/backups');
  await tab.page.getByText('Backups are not enabled').first().waitFor();
  await rowOf('At risk', 'till').waitFor();
  writeFileSync(hub.fileIn('var/lib/s3.env'), s3.envFile);
  const files = ['--env-file', '/var/lib/s3.env', '--recovery-file', '/var/lib/shop.recovery'];
  await mustRunOn(hub, 'backup', 'enable', s3.target, ...files);
  await rowOf('Covered', 'till').waitFor(PATIENT);
  await region('Policy').locator('time').waitFor(PATIENT);
  t.true((await region('Policy').innerText()).includes(s3.target));
  const html = await tab.page.content();
  for (const credential of Object.values(s3.credentials)) t.false(html.includes(credential));
  t.deepEqual(await tab.accessibilityViolations(), []);
});

check('Backups reports that the bucket refuses a backup', async (t) => {
  await s3.revokeCredentials();
  await t.throwsAsync(mustRunOn(hub, 'backup', 'now'));
  await tab.page.getByText('The last backup failed').waitFor(PATIENT);
  t.deepEqual(await tab.accessibilityViolations(), []);
  t.deepEqual(tab.errors, []);
});

check('Machines calls the others unsafe once a node is lost, and unknown once the API is gone', async (t) => {
  await tab.go('/cluster');
  cutPower(machines[2]!);
  await rowOf('Machines', 'm3').getByText('NotReady').waitFor(PATIENT);
  for (const name of ['m1', 'm2']) await rowOf('Machines', name).getByText('Unsafe').waitFor(PATIENT);
  t.regex(await region('Machines').innerText(), /Do not switch off a machine that is not safe/);
  t.deepEqual(await tab.accessibilityViolations(), []);
  cutPower(hub);
  await rowOf('Machines', 'm1').getByText('Unknown').waitFor(PATIENT);
  t.is(await region('Machines').getByText('Safe', { exact: true }).count(), 0);
});
