/** A copy of a data directory owns neither the original's process nor its volumes. */
import { cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { findOriginal } from '../../../../server/node/original-directory.js';
import { runningCluster, writeRunFile } from '../../../../server/process/run-file.js';

function runningOriginal(t: ExecutionContext) {
  const parent = mkdtempSync(path.join(tmpdir(), 'troupe-test-'));
  t.teardown(() => rmSync(parent, { recursive: true }));
  const [original, other] = [path.join(parent, 'original'), path.join(parent, 'other')];
  mkdirSync(original);
  writeFileSync(path.join(original, 'cluster-id'), '0123456789ab\n');
  writeRunFile(original, { url: 'https://127.0.0.1:6443', runtime: 'docker' });
  return { original, other };
}

test('a copy is not running, and names its original', (t) => {
  const { original, other } = runningOriginal(t);
  cpSync(original, other, { recursive: true });
  t.is(runningCluster(other), undefined);
  t.is(findOriginal(other, original), original);
  t.is(runningCluster(original)?.pid, process.pid);
  t.is(findOriginal(original, original), undefined);
});

for (const [name, make] of [
  ['a link', symlinkSync],
  ['a moved directory', renameSync],
] as const)
  test(`${name} is the cluster itself`, (t) => {
    const { original, other } = runningOriginal(t);
    make(original, other);
    t.is(runningCluster(other)?.pid, process.pid);
    t.is(findOriginal(other, original), undefined);
  });

test('a new cluster at the old path of a moved one is not its original', (t) => {
  const { original, other } = runningOriginal(t);
  renameSync(original, other);
  mkdirSync(original);
  writeFileSync(path.join(original, 'cluster-id'), 'ba9876543210\n');
  t.is(findOriginal(other, original), undefined);
});
