import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { performRootTask } from '../../../../node-agent/root-work/root-tasks.js';
import { DiskVolumes } from '../../../../node-agent/volumes/disk-volumes.js';
import { trashQueries, trashWith } from '../../../../node-agent/volumes/trash-queries.js';
import { directoryNameOf } from '../../../../node-agent/volumes/unclaimed-names.js';
import { SystemClock } from '../../../../runtime/process/clock.js';
import { anonymousClaimName } from '../../../../schemas/stacks/object-names.js';
import { claimsWithVolumes } from '../../../../server/node/data-directory.js';
import { copyUnclaimedData } from '../../../../server/node/unclaimed-data.js';

const NAME = directoryNameOf({ name: 'db' }, '/data');
const owner = { namespace: 'shop', scope: 'u1', stackHash: 's' };
const rowsIn = (...path: string[]) => readFileSync(join(...path, 'rows'), 'utf8');

function aDirectory(t: ExecutionContext, parent = tmpdir()): string {
  const path = mkdtempSync(join(parent, 'troupe-unclaimed-'));
  t.teardown(() => rmSync(path, { recursive: true }));
  return path;
}

async function start(t: ExecutionContext, scope = owner.scope) {
  const data = aDirectory(t);
  const volumes = new DiskVolumes({
    root: join(data, 'pods'),
    clock: new SystemClock(),
    allocatable: () => t.fail(),
    asRoot: performRootTask,
  });
  writeFileSync(join(await volumes.createPodDirectory('old', NAME), 'rows'), 'paid');
  await volumes.unclaimed.setOwner('old', { ...owner, scope });
  return { data, volumes, unclaimed: volumes.unclaimed };
}

test('data whose namespace UID was never known goes only to a namespace that is older than its pod', async (t) => {
  const { data, volumes, unclaimed } = await start(t, '2000');
  await volumes.remove('old');
  await unclaimed.setOwner('new', owner);
  for (const createdMs of [3000, 2000]) {
    await unclaimed.reconcile(async () => ({ uid: 'u1', createdMs }));
    await unclaimed.inherit(owner, NAME, 'new');
    t.is(existsSync(join(data, 'pods/new/files', NAME, 'rows')), createdMs === 2000);
  }
});

test('retained data outlasts a missing or recreated namespace, until it is purged', async (t) => {
  for (const scope of ['u1', '2000']) {
    const { data, volumes, unclaimed } = await start(t, scope);
    await volumes.remove('old');
    const item = unclaimed.list()[0]!;
    t.is(item.claim, anonymousClaimName('db', '/data'));
    for (const namespace of [undefined, { uid: 'u2', createdMs: 3000 }])
      await unclaimed.reconcile(async () => namespace);
    const [queries, listed] = [trashQueries(volumes), [] as unknown[]];
    await queries['deleted-volumes']({}, async (items) => void listed.push(...items));
    const used = (await volumes.sizes.list())[0]!.size.used;
    t.is(used?.files, 2);
    t.deepEqual(listed, [{ ...item, used }]);
    await queries['purge-volume'](item);
    await (await volumes.trash.open()).sweep(() => {});
    t.deepEqual(globSync('*/{*,.*}', { cwd: data }), []);
  }
});

test('the symlink to a claim is retained only as long as the claim', async (t) => {
  const { volumes, unclaimed } = await start(t);
  const claim = await volumes.createDirectory({ namespace: 'a', claim: 'b', volume: 'c' });
  await unclaimed.moveToClaim('old', NAME, claim);
  await volumes.remove('old');
  await unclaimed.reconcile(async () => undefined);
  t.is(unclaimed.retained().length, 1);
  rmSync(claim, { recursive: true });
  await unclaimed.reconcile(async () => undefined);
  t.deepEqual(unclaimed.retained(), []);
});

test('retained data can be undeleted, but not by another namespace', async (t) => {
  const { volumes, unclaimed } = await start(t);
  await volumes.remove('old');
  const item = unclaimed.list()[0]!;
  await trashWith(volumes, { ...item, namespace: 'other' });
  t.deepEqual(unclaimed.list(), [item]);
  t.is(rowsIn(await (await trashWith(volumes, item)).undelete(item)), 'paid');
});

test("an earlier release's emptyDir passes to the next pod, and an unused one does not hide it", async (t) => {
  const { data, volumes, unclaimed } = await start(t);
  for (const uid of ['used', 'unused']) {
    const emptyDir = join(data, 'pods', uid, 'volumes/data');
    mkdirSync(emptyDir, { recursive: true });
    if (uid === 'used') writeFileSync(join(emptyDir, 'rows'), 'kept');
    await unclaimed.setOwner(uid, owner);
    await unclaimed.adopt(uid, 'data', NAME);
    await volumes.removeScratch({ metadata: { uid }, spec: { volumes: [{ name: 'data', emptyDir: {} }] } } as never);
    await volumes.remove(uid);
  }
  await unclaimed.setOwner('new', owner);
  await unclaimed.inherit(owner, NAME, 'new');
  t.is(rowsIn(data, 'pods/new/files', NAME), 'kept');
});

test('a claim on another file system gets the data once its pod has stopped', async (t) => {
  const { volumes, unclaimed } = await start(t);
  const claim = join(aDirectory(t, '/dev/shm'), 'claim');
  mkdirSync(claim);
  await unclaimed.moveToClaim('old', NAME, claim);
  await volumes.remove('old');
  await unclaimed.inherit(owner, NAME, 'new', claim);
  t.is(rowsIn(claim), 'paid');
  t.deepEqual(unclaimed.list(), []);
});

test('a purge names the data, and a migration copies it, in a pod and between pods', async (t) => {
  const { data, volumes } = await start(t);
  for (const service of ['db', 'shop/db']) {
    const copy = aDirectory(t);
    await copyUnclaimedData(data, copy);
    t.deepEqual(claimsWithVolumes(copy), [`${service} (an image's VOLUME without a claim)`]);
    await volumes.remove('old');
  }
});

test('a migrated pod does not write to the claim of the old cluster', async (t) => {
  const { data, volumes, unclaimed } = await start(t);
  await unclaimed.moveToClaim('old', NAME, await volumes.createDirectory({ namespace: 'a', claim: 'b', volume: 'c' }));
  const copy = aDirectory(t);
  await copyUnclaimedData(data, copy);
  t.is(readlinkSync(join(copy, 'pods/old/files', NAME)), join(copy, 'claimed-volumes/a_b_c'));
});
