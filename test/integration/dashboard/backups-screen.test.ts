import type { DashboardCluster } from '../../harness/cluster/dashboard-cluster.js';
import { screenSizes } from '../../harness/cluster/dashboard-tab.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';

const API = '/apis/backup.troupe.dev/v1';
const TARGET_ID = 'a'.repeat(64);
const snapshot = { targetId: TARGET_ID, time: '2020-01-01T03:00:00Z', method: 'Pause', bytes: 350 * 2 ** 20 };
const RECORDS = {
  db: { result: 'BackedUp' },
  uploads: { result: 'Failed', message: 'node <b>m2</b> is not ready' },
};

const aClaim = (namespace: string, name: string, annotations: object = {}) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { namespace, name, annotations },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, volumeName: `pv-${name}` },
});

const web = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { namespace: 'shop', name: 'web' },
  spec: {
    replicas: 0,
    selector: { matchLabels: { app: 'web' } },
    template: {
      metadata: { labels: { app: 'web' } },
      spec: {
        containers: [{ name: 'web', image: 'web', volumeMounts: [{ name: 'media', mountPath: '/media' }] }],
        volumes: [{ name: 'media', hostPath: { path: '/srv/media' } }],
      },
    },
  },
};

const on = await onDashboard({}, (cluster) =>
  cluster.apply(
    ...['shop', 'private'].map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } })),
    ...Object.keys(RECORDS).map((name) => aClaim('shop', name)),
    aClaim('shop', 'cache', { 'backup.troupe.dev/method': 'Skip' }),
    aClaim('private', 'ledger'),
    web,
  ),
);

async function setStatus(cluster: DashboardCluster, path: string, status: object): Promise<void> {
  const type = 'application/merge-patch+json';
  await cluster.api('PATCH', `${API}/${path}/status`, JSON.stringify({ status }), { type });
}

on('without backups, the screen names what is at risk and how to begin, and installs no CRD', async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.go('/backups');
  await tab.page.getByText(/^troupe backup enable \/mnt/).waitFor();
  const atRisk = tab.page.getByRole('region', { name: 'At risk' });
  for (const name of ['db', 'ledger', '/srv/media']) await atRisk.getByRole('link', { name, exact: true }).waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  const stored = await cluster.get('/apis/apiextensions.k8s.io/v1/customresourcedefinitions?storedOnly=true');
  t.notRegex(JSON.stringify(stored), /backup\.troupe/);
});

on('an administrator sees the policy, its failure, and the age of what is covered', async (t, cluster) => {
  const type = { apiVersion: 'backup.troupe.dev/v1' };
  const spec = { target: '/mnt/nas', targetId: TARGET_ID, installation: 'i', keep: { daily: 7 }, suspend: true };
  const policy = { ...type, kind: 'BackupPolicy', metadata: { name: 'default' }, spec };
  await cluster.api('POST', `${API}/backuppolicies`, JSON.stringify(policy));
  const failure = { time: snapshot.time, message: 'the target is not mounted' };
  await setStatus(cluster, 'backuppolicies/default', { lastSuccessTime: snapshot.time, failure });
  for (const [name, status] of Object.entries(RECORDS)) {
    const { metadata } = await cluster.get(`/api/v1/namespaces/shop/persistentvolumeclaims/${name}`);
    await cluster.apply({ ...type, kind: 'VolumeBackup', metadata: { namespace: 'shop', name } });
    const claimUid = metadata.uid;
    const snapshots = [{ ...snapshot, claimUid }];
    await setStatus(cluster, `namespaces/shop/volumebackups/${name}`, { claimUid, snapshots, ...status });
  }
  const tab = await cluster.admin();
  await tab.go('/backups');
  const region = (name: string) => tab.page.getByRole('region', { name });
  await region('Covered').locator('time[datetime^="2020"]').waitFor();
  for (const text of ['Backups are suspended', failure.message, 'A backup is overdue'])
    await tab.page.getByText(text).waitFor();
  t.regex(await region('Policy').innerText(), /\/mnt\/nas.*7 daily/s);
  t.regex(await region('At risk').innerText(), /<b>m2<\/b>.*kubectl annotate --overwrite deployment web -n shop/s);
  t.regex(await region('Left out').innerText(), /cache/);
  t.deepEqual(await tab.accessibilityViolations(), []);
  const takenOver = { time: snapshot.time, message: 'a restored copy of this cluster writes to the target' };
  await setStatus(cluster, 'backuppolicies/default', { takenOver });
  await tab.page.getByText(takenOver.message).waitFor();
  t.is(await tab.page.getByText('troupe backup resume').count(), 0);
});

on("a namespace's user sees only that namespace's data, also on a phone", async (t, cluster) => {
  const tab = await cluster.editor('shop');
  await tab.page.setViewportSize(screenSizes.phone);
  await tab.go('/backups');
  await tab.page.getByRole('region', { name: 'Covered' }).getByRole('link', { name: 'db' }).waitFor();
  await tab.page.getByText('Only administrators see whether backups are enabled').waitFor();
  t.notRegex(await tab.page.getByRole('main').innerText(), /ledger|\/mnt\/nas|Items may be missing/);
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on("on a phone, a failed claim's row has the age of its last good backup", async (t, cluster) => {
  const tab = await cluster.editor('shop');
  await tab.page.setViewportSize(screenSizes.phone);
  await tab.go('/backups');
  const row = tab.page.getByRole('region', { name: 'At risk' }).getByRole('row', { name: /uploads/ });
  t.regex(await row.innerText(), /Last backup \d+d ago/);
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on('a claim without a volume is not at risk, and a deleted one is listed with its restore', async (t, cluster) => {
  const { spec, ...unbound } = aClaim('shop', 'unbound');
  await cluster.apply({ ...unbound, spec: { ...spec, volumeName: undefined, storageClassName: '' } });
  await cluster.api('DELETE', '/api/v1/namespaces/shop/persistentvolumeclaims/db');
  const tab = await cluster.editor('shop');
  const region = (name: string) => tab.page.getByRole('region', { name });
  await region('Left out').getByText('No data yet').waitFor();
  await region('Deleted claims').getByText('troupe volume restore shop/db').waitFor();
  await region('Deleted claims').locator('time[datetime^="2020"]').waitFor();
  await region('Deleted claims').scrollIntoViewIfNeeded();
  t.deepEqual(await tab.accessibilityViolations(), []);
});
