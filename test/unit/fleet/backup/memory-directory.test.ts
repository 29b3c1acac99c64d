import { existsSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir, totalmem } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { fillMemoryDirectory } from '../../../../fleet/backup/memory-directory.js';
import { isInMemory } from '../../../../runtime/process/memory-file-systems.js';
import { onLinux } from '../../../harness/skip-if.js';

const NO_ROOM = { message: /^no room in memory .*enlarge \/dev\/shm.*TROUPE_SECRETS_TMPDIR/ };

onLinux("a cluster snapshot's files get a private directory in memory", async (t) => {
  const directory = await fillMemoryDirectory(1e6, async () => {});
  t.teardown(() => rmSync(directory, { recursive: true }));
  t.true(isInMemory(directory));
  t.is(statSync(directory).mode & 0o777, 0o700);
});

onLinux('a snapshot that would exhaust the memory is written nowhere, unless the user names a directory', async (t) => {
  const filled: string[] = [];
  const fill = async (directory: string) => filled.push(path.dirname(directory));
  await t.throwsAsync(fillMemoryDirectory(totalmem() / 2, fill), NO_ROOM);
  const named = mkdtempSync(path.join(tmpdir(), 'troupe-test-'));
  t.teardown(() => rmSync(named, { recursive: true }));
  process.env['TROUPE_SECRETS_TMPDIR'] = named;
  const pending = fillMemoryDirectory(totalmem() / 2, fill);
  delete process.env['TROUPE_SECRETS_TMPDIR'];
  await pending;
  t.deepEqual(filled, [named]);
});

test('a full file system is emptied and the next one is tried, but none after the last', async (t) => {
  const tried: string[] = [];
  const fill = async (directory: string): Promise<never> => {
    tried.push(directory);
    throw new Error('ENOSPC: no space left on device, write');
  };
  await t.throwsAsync(fillMemoryDirectory(0, fill, [tmpdir(), tmpdir()]), NO_ROOM);
  t.deepEqual(
    tried.map((directory) => existsSync(directory)),
    [false, false],
  );
});
