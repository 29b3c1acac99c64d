import { chmod, mkdtemp, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { performRootTask } from '../../../../node-agent/root-work/root-tasks.js';
import { ownersOf, VolumeDirectories } from '../../../../node-agent/volumes/volume-directories.js';

const folder = { namespace: 'shop', claim: 'data-db-0', volume: 'pvc-1' };

async function aDisk(t: ExecutionContext): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), 'troupe-folders-'));
  t.teardown(() => rm(root, { recursive: true }));
  return join(root, 'claimed');
}

test('a new volume directory is world-writable, and an existing one keeps its mode and files', async (t) => {
  const folders = new VolumeDirectories(await aDisk(t), performRootTask);
  const path = await folders.create(folder);
  t.is((await stat(path)).mode & 0o7777, 0o777);
  await writeFile(join(path, 'log'), 'kept');
  await chmod(path, 0o700);
  t.is(await folders.create(folder), path);
  t.is((await stat(path)).mode & 0o7777, 0o700);
  t.deepEqual(await readdir(path), ['log']);
});

test('concurrent removals delete a directory once, and removing a missing one succeeds', async (t) => {
  const root = await aDisk(t);
  let removals = 0;
  const folders = new VolumeDirectories(root, (task) => {
    removals++;
    return performRootTask(task);
  });
  const path = await folders.create(folder);
  await writeFile(join(path, 'log'), 'old');
  await Promise.all([folders.remove(folder), folders.remove(folder)]);
  t.is(removals, 1);
  t.deepEqual(await readdir(root), []);
  await folders.remove(folder);
});

test('directory names identify their claim, even a long one, and path traversal is rejected', async (t) => {
  const root = await aDisk(t);
  const folders = new VolumeDirectories(root, performRootTask);
  await folders.create(folder);
  await folders.create({ ...folder, claim: 'x'.repeat(253), volume: 'pvc-2' });
  const owners = ownersOf(await readdir(root)).toSorted();
  t.is(owners[0], 'shop/data-db-0');
  t.regex(owners[1]!, /^shop\/x{80,}$/);
  for (const claim of ['..', '../../other', 'a/b', '']) {
    await t.throwsAsync(async () => folders.remove({ ...folder, claim }), {
      message: /is not a valid name for a volume directory$/,
    });
  }
});
