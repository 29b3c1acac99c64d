import { existsSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { copyVerified } from '../../../../../cli/commands/up/copy-verified.js';
import { joinBytes } from '../../../../../runtime/process/byte-paths.js';
import { removeCopiedTree } from '../../../../../server/lifecycle/unfinished-copy.js';

test('a tree with names that are not UTF-8 is copied, and can be deleted', async (t) => {
  const root = mkdtempSync(path.join(tmpdir(), 'troupe-copy-'));
  const [from, to, name] = [path.join(root, 'from'), path.join(root, 'to'), Buffer.from([0xff, 0xfe])];
  const fileIn = (tree: string): Buffer => joinBytes(joinBytes(tree, name), name);
  mkdirSync(from);
  mkdirSync(joinBytes(from, name));
  writeFileSync(fileIn(from), 'kept');
  symlinkSync(name, path.join(from, 'link'));
  await copyVerified(from, to);
  t.is(readFileSync(fileIn(to), 'utf8'), 'kept');
  await removeCopiedTree(root);
  t.false(existsSync(root));
});
