/** The data directory is a mount point or a symlink to another disk, and `reset` leaves no keys there. */
import assert from 'node:assert/strict';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { mustRunOn, parseJoinToken } from '../../../harness/lab/machine-commands.js';
import { assertRefused, shell } from '../../../harness/lab/machine-shell.js';
import { sees, simulated, type Scenario } from '../../../harness/lab/scenario.js';

const mountDisk = 'mkdir -p /var/lib/disk/lost+found /var/lib/data; mount --bind /var/lib/disk /var/lib/data';
const filesIn = (machine: LabMachine, directory: string) =>
  shell(machine, `cd ${directory}; find . -mindepth 1 | sort`).trim().split('\n');

export const dataDirectory: Scenario = async (lab) => {
  const [m1, m2] = lab.machines as [LabMachine, LabMachine];
  const data = ['--data', '/var/lib/data', ...simulated];
  shell(m1, mountDisk);
  const token = parseJoinToken(await mustRunOn(m1, 'init', ...data));
  shell(m2, 'mkdir /var/lib/disk; ln -s disk /var/lib/data; touch /var/lib/disk/photos');
  await assertRefused(m2, /is not empty \(it has photos\)/, 'join', token, ...data);
  shell(m2, 'rm /var/lib/disk/photos');
  await mustRunOn(m2, 'join', token, ...data);
  await sees(m1, ['m1 control', 'm2 pods']);
  await mustRunOn(m1, 'backup', '/var/lib/data/backup');

  // Unrelated files are mounted inside the data directory. They are kept, but the keys are still deleted.
  const inside = '/var/lib/data/node/share';
  shell(m2, `mkdir /var/lib/share ${inside}; touch /var/lib/share/letter; mount --bind /var/lib/share ${inside}`);
  await assertRefused(m2, /reset is incomplete.*share is still mounted/s, 'reset', '--yes');
  assert.deepEqual(filesIn(m2, '/etc/troupe'), ['./made.json']);
  assert.deepEqual(filesIn(m2, '/var/lib/disk'), ['./node', './node/share', './node/share/letter']);
  shell(m2, `umount ${inside}`);
  await mustRunOn(m2, 'reset', '--yes');
  shell(m2, 'test -L /var/lib/data; test ! -e /etc/troupe; rmdir /var/lib/disk');

  await mustRunOn(m1, 'reset', '--yes');
  assert.deepEqual(filesIn(m1, '/var/lib/data'), ['./backup', './lost+found']);
  shell(m1, 'test ! -e /etc/troupe; mv /var/lib/data/backup /var/lib/backup');
  await mustRunOn(m1, 'restore', '/var/lib/backup', ...data);

  // The disk is missing, as after a boot at which it failed to mount.
  shell(m1, 'umount --lazy /var/lib/data');
  await assertRefused(m1, /\/var\/lib\/data is not mounted/, 'run');
  await assertRefused(m1, /\/var\/lib\/data is not mounted, and that disk still has/, 'reset', '--yes');
  shell(m1, mountDisk);
  await mustRunOn(m1, 'reset', '--yes');
  assert.deepEqual(filesIn(m1, '/var/lib/data'), ['./lost+found']);
};
