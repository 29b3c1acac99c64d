import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { hasReplacedMount, isCreatedAfter } from '../../../../node-agent/volumes/replaced-mounts.js';

const folder = mkdtempSync(path.join(tmpdir(), 'troupe-mounts-'));
test.after.always(() => rmSync(folder, { recursive: true }));
const [current, old] = ['data', 'data.old'].map((name) => path.join(folder, name)) as [string, string];
for (const directory of [current, old]) mkdirSync(directory);

/** The `/proc` directory of a process whose `/data` is `source`, and is a mount if `point` is that path. */
function aProcess(source: string, point = '/data'): string {
  const directory = mkdtempSync(path.join(folder, 'process-'));
  mkdirSync(path.join(directory, 'root'));
  symlinkSync(source, path.join(directory, 'root', 'data'));
  writeFileSync(path.join(directory, 'mountinfo'), `30 1 0:40 / ${point} rw - nfs4 server:/data rw\n`);
  return directory;
}

test('a mount is replaced if no container of the pod has the present directory', async (t) => {
  t.true(await hasReplacedMount(current, ['/data'], [aProcess(old)]));
  t.false(await hasReplacedMount(current, ['/data'], [aProcess(current)]));
  t.false(await hasReplacedMount(current, ['/data'], [aProcess(old), aProcess(current)]));
});

test('a process without the mount, or one that cannot be inspected, gives no verdict', async (t) => {
  t.is(await hasReplacedMount(current, ['/data'], [aProcess(old, '/other'), path.join(folder, 'gone')]), undefined);
});

test('a directory that is younger than a container is not the one that it has mounted', async (t) => {
  t.true(await isCreatedAfter(current, Date.now() - 3_600_000));
  t.false(await isCreatedAfter(current, Date.now()));
  t.false(await isCreatedAfter(current, Number.POSITIVE_INFINITY));
});
