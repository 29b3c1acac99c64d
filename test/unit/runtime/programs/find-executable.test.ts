import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { findExecutable, findSystemExecutable } from '../../../../runtime/programs/find-executable.js';

test("the search follows the PATH without npm's and relative directories, and that for system tools ignores it", (t) => {
  const root = mkdtempSync(path.join(tmpdir(), 'troupe-find-'));
  const before = process.env['PATH'];
  t.teardown(() => {
    process.env['PATH'] = before;
    rmSync(root, { recursive: true });
  });
  const directories = ['relative', 'node_modules/.bin', 'first', 'second'].map((name) => path.join(root, name));
  for (const directory of directories) {
    mkdirSync(directory, { recursive: true });
    writeFileSync(path.join(directory, 'sh'), '');
  }
  process.env['PATH'] = [path.relative('.', directories[0]!), ...directories.slice(1)].join(':');
  t.is(findExecutable('sh'), path.join(root, 'first', 'sh'));
  t.regex(findSystemExecutable('sh')!, /^(\/usr)?\/bin\/sh$/);
  t.is(findExecutable('troupe-missing'), undefined);
});
