import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { Evictor } from '../../../../node-agent/housekeeping/evictor.js';
import type { Shortage } from '../../../../node-agent/housekeeping/thresholds.js';
import { handleNodeRequest } from '../../../../node-agent/node/node-requests.js';
import { performRootTask, type RootWork } from '../../../../node-agent/root-work/root-tasks.js';
import { LazyTrash } from '../../../../node-agent/volumes/lazy-trash.js';
import { VolumeDirectories } from '../../../../node-agent/volumes/volume-directories.js';
import { NodeDirectories } from '../../../../runtime/reconcile/node-directories.js';
import { DELETED_VOLUMES_MAX, type DeletedClaim } from '../../../../schemas/messages/deleted-volumes.js';

const HOUR_MS = 3_600_000;
const claim = {
  namespace: 'shop',
  namespaceUid: 'u1',
  claim: 'db',
  volume: 'pvc-1',
  capacity: '1Gi',
  storageClassName: 'standard',
};
const ignore = () => {};
const rowsIn = (path: string) => readFileSync(join(path, 'rows'), 'utf8');

async function start(t: ExecutionContext, asRoot: RootWork = performRootTask) {
  const root = mkdtempSync(join(tmpdir(), 'troupe-trash-'));
  t.teardown(() => rmSync(root, { recursive: true }));
  const time = { wallMs: 0, runMs: 0 };
  const clock = { now: () => time.wallMs, monotonic: () => time.runMs, after: () => ({ cancel: ignore }) };
  const lazy = new LazyTrash(root, asRoot, clock);
  t.is(await lazy.openIfUsed(), undefined);
  const trash = await lazy.open();
  const add = async (deleted: DeletedClaim) => {
    writeFileSync(join(await new VolumeDirectories(root, asRoot).create(deleted), 'rows'), 'paid');
    await trash.add(deleted);
  };
  const restart = async () => {
    time.runMs = 0;
    return (await new LazyTrash(root, performRootTask, clock).openIfUsed())!;
  };
  await add(claim);
  return { root, time, lazy, trash, add, restart };
}

test('a deleted volume expires after 24 hours of running, across restarts and clock jumps', async (t) => {
  const { root, time, trash, restart } = await start(t);
  Object.assign(time, { wallMs: 9_000 * HOUR_MS, runMs: 23 * HOUR_MS });
  await trash.sweep(ignore);
  const restarted = await restart();
  await restarted.sweep(ignore);
  t.like(restarted.list(), [{ ...claim, remainingSeconds: 3_600 }]);
  Object.assign(time, { wallMs: 0, runMs: HOUR_MS });
  await restarted.sweep(ignore);
  t.deepEqual(readdirSync(root), ['.trash-uptime']);
});

test('an undelete can be repeated, and neither a late deletion nor expiry touches its result', async (t) => {
  const { time, trash, restart } = await start(t);
  const path = await trash.undelete(claim);
  const restarted = await restart();
  await restarted.add(claim);
  t.is(await restarted.undelete(claim), path);
  await t.throwsAsync(restarted.purge(claim));
  await restarted.reclaim(async () => true, ignore);
  time.runMs = 48 * HOUR_MS;
  await restarted.sweep(ignore);
  t.is(rowsIn(path), 'paid');
});

test('only the same claim of the same namespace, with the same quota usage, gets the data', async (t) => {
  const { trash } = await start(t);
  for (const other of [{ namespace: 'blog' }, { namespaceUid: 'u2' }, { claim: 'other' }, { volume: '../pvc-1' }])
    await t.throwsAsync(trash.undelete({ ...claim, ...other }), { message: /has no deleted volume/ });
  for (const other of [{ capacity: '1Mi' }, { storageClassName: 'free' }])
    await t.throwsAsync(trash.undelete({ ...claim, ...other }), { message: /at least 1Gi of StorageClass "standard"/ });
});

test('a volume with a damaged record is kept, and belongs to no namespace until it is assigned', async (t) => {
  const { root, restart } = await start(t);
  writeFileSync(join(root, '.record-pvc-1'), '{"vol');
  const trash = await restart();
  await trash.sweep(ignore);
  await t.throwsAsync(trash.undelete({ ...claim, namespaceUid: undefined }));
  await trash.assign(claim);
  t.is(rowsIn(await trash.undelete(claim)), 'paid');
});

test('a deletion that stopped between its record and its rename is completed by the retry', async (t) => {
  const { root, restart } = await start(t);
  renameSync(join(root, '.deleted-shop_db_pvc-1'), join(root, 'shop_db_pvc-1'));
  const trash = await restart();
  t.deepEqual(trash.list(), []);
  await trash.add(claim);
  t.is(rowsIn(await trash.undelete(claim)), 'paid');
});

test('an interrupted erasure cannot be undeleted, and is completed after a restart', async (t) => {
  const { root, trash, restart } = await start(t, () => Promise.reject(new Error('killed')));
  await trash.purge(claim);
  await t.throwsAsync(trash.sweep(ignore), { message: 'killed' });
  await t.throwsAsync(trash.undelete(claim));
  await (await restart()).sweep(ignore);
  t.deepEqual(readdirSync(root), []);
});

test("a namespace that overfills the trash loses its own oldest volume, not another's", async (t) => {
  const { root, restart } = await start(t);
  for (let n = 1; n <= DELETED_VOLUMES_MAX; n++) {
    mkdirSync(join(root, `.deleted-ci_job_v${n}`));
    writeFileSync(
      join(root, `.record-v${n}`),
      JSON.stringify({ namespace: 'ci', claim: 'job', volume: `v${n}`, uptimeMs: n }),
    );
  }
  const [trash, erased] = [await restart(), [] as string[]];
  await trash.sweep(({ volume }) => erased.push(volume));
  t.deepEqual(erased, ['v1']);
  t.is(trash.list().length, DELETED_VOLUMES_MAX);
});

test('neither an older host nor an older agent erases a volume', async (t) => {
  const { root, lazy, trash } = await start(t);
  const directory = { namespace: 'shop', claim: 'old', volume: 'pvc-2' };
  await new VolumeDirectories(root, performRootTask).create(directory);
  const ask = (method: string) =>
    handleNodeRequest({ method, message: directory } as never, { volumes: { trash: lazy } } as never);
  await ask('removeFolder');
  t.like(trash.list(), [claim, directory]);
  const ofOldAgent = new NodeDirectories({ ask: () => ask('unknown') });
  await t.throwsAsync(ofOldAgent.trash('m2', claim), { message: /cannot keep deleted volumes: upgrade it/ });
});

test('disk pressure erases the oldest volumes, no more than needed, before it evicts a pod', async (t) => {
  const { root, lazy, trash, add } = await start(t);
  await add({ ...claim, volume: 'pvc-2' });
  const events: string[] = [];
  const reclaim = (shortage: Pick<Shortage, 'resource' | 'signal'>) =>
    new Evictor({
      // It has no host, so choosing a pod to evict throws.
      agent: {
        event: (...event: string[]) => events.push(event.join()),
        pods: () => [],
        machine: {},
        trash: lazy,
      } as never,
      images: { removeUnused: async () => {} },
      gauge: { sizesOf: async () => new Map() },
      hasImageDisk: () => true,
      shortages: async () => (readdirSync(root).length > 2 ? [shortage as Shortage] : []),
    }).reclaim(shortage as Shortage);
  await t.throwsAsync(reclaim({ resource: 'memory', signal: 'memory.available' }));
  await t.throwsAsync(reclaim({ resource: 'ephemeral-storage', signal: 'imagefs.available' }));
  t.is(trash.list().length, 2);
  t.deepEqual(await reclaim({ resource: 'ephemeral-storage', signal: 'nodefs.available' }), []);
  t.deepEqual(
    trash.list().map(({ volume }) => volume),
    ['pvc-2'],
  );
  t.regex(events.at(-1)!, /DeletedVolumeErased,.*pvc-1 of claim shop\/db/);
});

test('a volume that the control plane has lost never expires, and is undeleted only once it is assigned', async (t) => {
  const { root, time, lazy, trash, restart } = await start(t);
  const lost = { ...claim, volume: 'pvc-2', isUnknown: true };
  writeFileSync(join(await new VolumeDirectories(root, performRootTask).create(lost), 'rows'), 'new');
  await t.throwsAsync(trash.undelete(lost), { message: /no deleted volume/ });
  await t.throwsAsync(trash.assign({ ...lost, namespace: 'other' }), { message: /no deleted volume/ });
  await trash.assign(lost);
  await trash.reclaim(async () => true, ignore);
  time.runMs = 48 * HOUR_MS;
  await trash.sweep(ignore);
  t.deepEqual(
    lazy.listOutside().map(({ volume }) => volume),
    ['pvc-2'],
  );
  await trash.assign(lost);
  t.is(rowsIn(await (await restart()).undelete(lost)), 'new');
});

test('a volume that is filled and deleted again joins its earlier data in the trash', async (t) => {
  const { trash, add } = await start(t);
  await add(claim);
  await trash.add(claim);
  t.deepEqual(
    trash
      .list()
      .map(({ volume }) => volume)
      .sort(),
    ['pvc-1', 'pvc-1-again'],
  );
  for (const volume of ['pvc-1', 'pvc-1-again']) t.is(rowsIn(await trash.undelete({ ...claim, volume })), 'paid');
});
