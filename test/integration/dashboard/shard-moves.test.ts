/** The Actors screen, on a cluster of several hosts. */
import test from 'ava';
import { ClusterProcesses, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { printLink } from '../../harness/cluster/dashboard-links.js';
import { DashboardTab } from '../../harness/cluster/dashboard-tab.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { waitFor } from '../../harness/deadlines.js';
import { launchChromium } from '../../harness/programs/chromium.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import type { HostsSnapshot } from '../../../schemas/chaos/actors-api.js';

const TITLE = 'killing a host shows which of its shards went to which host';
const chromium = findServer('chromium');
const why = chromium.binary === undefined ? chromium.why : whyNoCluster();

/** Returns the host's shards if every shard has exactly one owner and the host has some. */
function settledShards({ reports }: HostsSnapshot, name: string): number | undefined {
  const counts = new Map(reports.map(({ host, types }) => [host, types.flatMap(({ shards }) => shards).length]));
  const owned = [...counts.values()].reduce((sum, count) => sum + count, 0);
  const slots = reports[0]?.types.reduce((sum, type) => sum + type.slots, 0);
  return owned === slots ? counts.get(name) : undefined;
}

(why ? test.skip : test)(why ? `${TITLE} (skipped: ${why})` : TITLE, async (t) => {
  const cluster = await ClusterProcesses.start({ hosts: 2, flags: ['--allow-chaos'] });
  t.teardown(() => cluster.stop());
  const browser = await launchChromium();
  t.teardown(() => browser.close());
  const link = await printLink(cluster.kubeconfig);
  t.teardown(() => link.stop());
  const api = rawApi(cluster.kubeconfig);
  await waitFor(async () => settledShards((await api('GET', '/troupe/v1/hosts')).body, 'host-2'));

  const tab = await (await DashboardTab.open(browser)).logIn(link.url);
  const { page } = tab;
  await tab.go('/actors');
  await page.getByRole('searchbox', { name: 'Search actors' }).fill('deployment-controller');
  const kill = page.getByRole('button', { name: 'Kill deployment-controller', disabled: false });
  await kill.nth(1).click();
  const question = page.getByRole('dialog', { name: 'Kill deployment-controller on 2 hosts?' });
  await question.getByText(/runs on host-\d, host-\d/).waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  await question.getByRole('button', { name: 'Cancel' }).click();

  const doomed = page.getByRole('region', { name: 'Host host-2' });
  await doomed.getByRole('button', { name: 'Kill host', disabled: false }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Kill host' }).click();

  const moves = page.getByRole('region', { name: 'Shard moves' });
  await page.getByRole('region', { name: 'Host host-1' }).getByText('just moved here').waitFor();
  await doomed.waitFor({ state: 'detached' });
  await moves.getByText('without a responding owner').waitFor({ state: 'detached' });
  await tab.pressOn(moves.locator('summary', { hasText: /\d+ shards moved from host-2 to host-1/ }).first());
  await moves.getByRole('row', { name: /^pods \d+, \d+/ }).waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  t.deepEqual(tab.errors, []);
});
