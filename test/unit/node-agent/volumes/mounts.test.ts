import { mkdtemp, realpath, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { isMounted, mountPoints } from '../../../../node-agent/volumes/mounts.js';
import { onLinux } from '../../../harness/skip-if.js';

test('octal-escaped spaces in mount points are decoded', (t) => {
  const text = '22 1 8:1 / / rw - ext4 /dev/sda1 rw\n36 22 0:30 / /my\\040data/pods rw,relatime - tmpfs tmpfs rw\n';
  t.deepEqual(mountPoints(text), ['/', '/my data/pods']);
});

onLinux('a mount is detected through a symlink, and a plain directory is not a mount', async (t) => {
  const directory = await realpath(await mkdtemp(join(tmpdir(), 'troupe-mounts-')));
  await symlink('/proc', join(directory, 'link'));
  t.true(await isMounted(join(directory, 'link')));
  t.false(await isMounted(directory));
  await rm(directory, { recursive: true });
});
