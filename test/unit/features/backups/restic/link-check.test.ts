import { posix } from 'node:path';
import test from 'ava';
import { LinkCheck } from '../../../../../features/backups/restic/link-check.js';

/** Each entry is `TYPE PATH`, optionally followed by a name that differs from the end of the path. */
function accepts(foldsNames: boolean, ...entries: string[]): boolean {
  const check = new LinkCheck(foldsNames);
  return entries.every((entry) => {
    const [type = '', path = '', name = posix.basename(path)] = entry.split(' ');
    return check.accepts({ type, path, name });
  });
}

test('links are accepted beside, and named like, the entries of other directories', (t) => {
  t.true(accepts(true, 'dir /v', 'dir /v/a', 'symlink /v/a/b', 'dir /v/b', 'file /v/b/a', 'symlink /v/c'));
});

test('nothing may share a name with a link, or lie below one', (t) => {
  t.false(accepts(false, 'dir /v', 'symlink /v/a', 'dir /v/a'));
  t.false(accepts(false, 'dir /v', 'dir /v/a', 'file /v/a/x', 'symlink /v/a'));
  t.false(accepts(false, 'dir /v', 'symlink /v/a', 'file /v/a/x'));
  t.false(accepts(false, 'dir /v', 'file /x ../x'));
  t.false(accepts(false, 'dir /v', 'dir / ..'));
});

test('names that only some file systems tell apart count as one on the others', (t) => {
  for (const [link, directory] of [
    ['A', 'a'],
    ['\u00e9', 'e\u0301'],
  ]) {
    t.true(accepts(false, `symlink /${link}`, `dir /${directory}`));
    t.false(accepts(true, `symlink /${link}`, `dir /${directory}`));
  }
});
