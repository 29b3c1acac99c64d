import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { reportVolumeUsage } from '../../../../node-agent/housekeeping/report-volume-usage.js';
import { agentMetrics } from '../../../../node-agent/kubelet-api/agent-metrics.js';
import type { KnownPod } from '../../../../node-agent/kubelet-api/node-sample.js';
import { VolumeUsage } from '../../../../node-agent/kubelet-api/volume-usage.js';
import { performRootTask } from '../../../../node-agent/root-work/root-tasks.js';
import { DiskVolumes } from '../../../../node-agent/volumes/disk-volumes.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const directoryOf = (claim: string) => ({ namespace: 'shop', claim, volume: `pvc-${claim}` });

function createDisk(t: ExecutionContext): () => DiskVolumes {
  const data = mkdtempSync(join(tmpdir(), 'troupe-usage-'));
  t.teardown(() => rmSync(data, { recursive: true }));
  const allocatable = () => ({ cpuMillis: 0, memoryBytes: 0, ephemeralStorageBytes: 0 });
  return () =>
    new DiskVolumes({ root: join(data, 'pods'), clock: new ManualClock(), allocatable, asRoot: performRootTask });
}

test('after a restart, a node reports the sizes of its volumes, and of the trash that no user asked for', async (t) => {
  const startAgent = createDisk(t);
  const before = startAgent();
  for (const claim of ['live', 'scaled', 'deleted', 'old'])
    writeFileSync(join(await before.createDirectory(directoryOf(claim)), 'file'), 'data');
  const trash = await before.trash.open();
  await trash.add({ ...directoryOf('scaled'), reason: 'DeletedByController' });
  await trash.add({ ...directoryOf('deleted'), reason: 'DeletedByUser' });
  await trash.add(directoryOf('old'));
  const disk = { imageDirectory: undefined, evictionHard: { 'nodefs.available': '1Ei' } };
  const items = await reportVolumeUsage(startAgent(), { withLost: true }, disk);
  t.is(items.length, 3);
  t.like(items, [
    { volume: 'pvc-live', size: { used: { files: 2 } } },
    { spare: { bytes: 0 } },
    { lost: { claim: 'scaled', reason: 'DeletedByController', used: { files: 2 } } },
  ]);
});

test("a built-in volume's metrics are its own or absent, and another's are those of its file system", async (t) => {
  const names = ['measured', 'unknown', 'nfs'];
  const volumes = names.map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  const pod = { metadata: { namespace: 'shop', name: 'db' }, spec: { containers: [], volumes } };
  const known = { pod, volumePaths: new Map(names.map((name) => [name, `/${name}`])) } as unknown as KnownPod;
  const disk = async () => ({ device: 'sda', capacityBytes: 900, availableBytes: 100, inodes: 90, inodesFree: 10 });
  const builtIn = { volume: 'v', isDeleted: false, isFinal: false };
  const list = async () => [
    { ...builtIn, path: '/measured', size: { used: { bytes: 42, files: 3, time: '' } } },
    { ...builtIn, path: '/unknown', size: {} },
  ];
  const claimed = await new VolumeUsage({ disk }, new ManualClock(), { list }).withSizes([known]);
  const text = agentMetrics('n', [], claimed, { cpuSeconds: 0, memoryBytes: 0, startedAtMs: 0 });
  t.deepEqual(text.match(/^kubelet_volume_stats_used_bytes.*$/gm), [
    'kubelet_volume_stats_used_bytes{namespace="shop",persistentvolumeclaim="measured"} 42',
    'kubelet_volume_stats_used_bytes{namespace="shop",persistentvolumeclaim="nfs"} 800',
  ]);
});
