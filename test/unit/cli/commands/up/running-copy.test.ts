import { cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { assertNotContainerCopy } from '../../../../../cli/commands/up/running-copy.js';
import { writeContainerRecord } from '../../../../../server/node/container/container-record.js';

test('a copy of a cluster whose node is in a container starts only once the original is gone', (t) => {
  const root = mkdtempSync(path.join(tmpdir(), 'troupe-copy-'));
  t.teardown(() => rmSync(root, { recursive: true }));
  const [original, copy] = [path.join(root, 'original'), path.join(root, 'copy')];
  mkdirSync(original);
  writeFileSync(path.join(original, 'cluster-id'), '0123456789ab\n');
  writeContainerRecord(original, { docker: {} as never, edgePorts: '80,443', directory: original });
  cpSync(original, copy, { recursive: true });
  t.notThrows(() => assertNotContainerCopy(original));
  t.throws(() => assertNotContainerCopy(copy), { message: /is a copy of .*original, and would change its/ });
  renameSync(original, path.join(root, 'old'));
  t.notThrows(() => assertNotContainerCopy(copy));
});
