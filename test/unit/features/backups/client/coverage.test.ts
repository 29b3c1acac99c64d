import test from 'ava';
import { summarizeBackup } from '../../../../../schemas/backups/claim-backup.js';
import { takeInventory } from '../../../../../schemas/backups/inventory.js';
import type { VolumeSnapshot } from '../../../../../schemas/backups/volume-backup.js';
import { anObject, mounting, ownedBy } from './backed-up-objects.js';

test('promise 3: writable data without a claim is listed as not covered, once for each workload', (t) => {
  const spec = mounting(
    { hostPath: { path: '/srv' } },
    { hostPath: { path: '/run/a', type: 'Socket' } },
    { nfs: { server: 'nas', path: '/a' } },
    { nfs: { readOnly: true } },
    { csi: { driver: 'smb' } },
  );
  const stack = {
    labels: { 'stack.troupe.dev/name': 'shop' },
    annotations: { 'stack.troupe.dev/image-volumes': 'app\n/v0\n/data' },
  };
  const workloads = [
    anObject('apps/v1 DaemonSet', 'web', { spec: { template: { spec } } }, stack),
    anObject('Pod', 'web-a', { spec }, ownedBy('DaemonSet', 'web')),
  ];
  const volumes = [
    anObject('PersistentVolume', 'pv', {
      spec: { claimRef: { namespace: 'shop', name: 'old' } },
      status: { phase: 'Released' },
    }),
  ];
  const found = takeInventory({ workloads, volumes, claims: [], records: [], namespaces: [], policy: undefined });
  t.deepEqual(
    found.filter(({ state }) => state === 'Uncovered').map(({ description }) => description),
    [
      'the host path /srv',
      'the NFS share nas:/a',
      'an inline volume of the CSI driver smb',
      'the anonymous volume /data',
      'the retained data of the deleted claim old',
    ],
  );
});

test("an earlier claim's snapshot, or one in an earlier target, is not a claim's last backup", (t) => {
  const last = { targetId: 'a', time: '2026-01-01T00:00:00Z' } as VolumeSnapshot;
  const record = { result: 'BackedUp' as const, claimUid: 'old', snapshots: [last] };
  const later = { uid: 'new', creationTimestamp: '2026-01-02T00:00:00Z' };
  t.like(summarizeBackup({ uid: 'old' }, record), { state: 'BackedUp', last });
  t.like(summarizeBackup(undefined, record), { state: 'Deleted', last });
  t.like(summarizeBackup({ uid: 'old' }, record, 'b'), { state: 'NoBackup', last: undefined });
  t.like(summarizeBackup(later, record), { state: 'NoBackup', last: undefined, snapshots: [last] });
  t.like(summarizeBackup(later, { ...record, result: 'Failed', claimUid: 'new' }), {
    state: 'Failed',
    last: undefined,
  });
});
