import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { ensureDirectory } from '../../../../runtime/process/make-directory.js';

test('a directory is created once, with its parents and the requested mode', (t) => {
  const root = mkdtempSync(path.join(tmpdir(), 'troupe-make-folder-'));
  t.teardown(() => rmSync(root, { recursive: true, force: true }));
  const folder = path.join(root, 'a', 'b');
  t.true(ensureDirectory(folder, 0o700));
  t.false(ensureDirectory(folder, 0o700));
  for (const made of [folder, path.dirname(folder)]) t.is(statSync(made).mode & 0o777, 0o700);
  const file = path.join(root, 'file');
  writeFileSync(file, '');
  t.throws(() => ensureDirectory(file), { code: 'EEXIST' });
  t.throws(() => ensureDirectory(path.join(file, 'below')), { code: 'EEXIST', message: new RegExp(`'${file}'$`) });
});

test('a file system that does not allow directories causes an error, not an endless loop', (t) => {
  t.throws(() => ensureDirectory('/proc/troupe/data'), { message: 'cannot create directories in /proc' });
  t.false(existsSync('/proc/troupe'));
});
