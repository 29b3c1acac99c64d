import { onDashboard } from '../../harness/cluster/on-dashboard.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';

const snapshot = { targetId: 'a', time: '2020-01-01T03:00:00Z', method: 'Pause', pauseMs: 240, bytes: 350 * 2 ** 20 };
const RECORDS = {
  db: { result: 'BackedUp', snapshots: [snapshot] },
  uploads: { result: 'Failed', message: 'node m2 is not ready' },
  cache: { result: 'Skipped', message: 'its method is Skip' },
  shared: { result: 'NotCovered', message: 'its volume is not built in, but on NFS' },
  recreated: { result: 'BackedUp', snapshots: [snapshot], claimUid: 'earlier' },
};

const on = await onDashboard({}, (cluster) =>
  cluster.apply(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } },
    ...Object.keys(RECORDS).map((name) => ({
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { namespace: 'shop', name },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    })),
  ),
);

on('claims are shown without a backup, and looking installs no CRD', async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.go('/resources/persistentvolumeclaims');
  await tab.page.getByText('None: no backup has included it yet').first().click();
  await tab.page.getByRole('heading', { name: 'Backup', exact: true }).waitFor();
  await cluster.get('/troupe/v1/problems');
  const run = async (...args: string[]) =>
    (await runTroupe([...args, '--kubeconfig', cluster.troupe.kubeconfig]).catch((error: { stdout: string }) => error))
      .stdout;
  t.regex(await run('backup', 'list'), /^Backups are not enabled.*shop\/db +NoBackup/s);
  t.regex(await run('doctor'), /backups: these claims are not backed up: shop\/cache, shop\/db/);
  t.notRegex(
    JSON.stringify(await cluster.get('/apis/apiextensions.k8s.io/v1/customresourcedefinitions?storedOnly=true')),
    /backup\.troupe/,
  );
});

on("a namespace's user sees each claim's last backup, or why it has none", async (t, cluster) => {
  for (const [name, status] of Object.entries(RECORDS)) {
    const { metadata } = await cluster.get(`/api/v1/namespaces/shop/persistentvolumeclaims/${name}`);
    await cluster.apply({
      apiVersion: 'backup.troupe.dev/v1',
      kind: 'VolumeBackup',
      metadata: { namespace: 'shop', name },
    });
    const body = JSON.stringify({ status: { claimUid: metadata.uid, ...status } });
    await cluster.api('PATCH', `/apis/backup.troupe.dev/v1/namespaces/shop/volumebackups/${name}/status`, body, {
      type: 'application/merge-patch+json',
    });
  }
  const tab = await cluster.editor('shop');
  await tab.go('/resources/persistentvolumeclaims');
  for (const text of [
    'Failed: node m2',
    'Skipped: its method',
    'Not covered: its volume',
    'None: the snapshots are of an earlier',
  ])
    await tab.page.getByText(text).waitFor();
  await tab.page.locator('time[datetime^="2020"]').click();
  for (const text of ['240 ms', '350 MiB']) await tab.page.getByText(text).waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
});
