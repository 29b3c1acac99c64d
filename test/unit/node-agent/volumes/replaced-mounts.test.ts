import test from 'ava';
import { parseMounts } from '../../../../node-agent/volumes/mounts.js';
import { isReplaced } from '../../../../node-agent/volumes/replaced-mounts.js';

const table = (...mounts: string[]) => parseMounts(mounts.map((one) => `30 1 ${one} rw - ext4 /dev/a rw\n`).join(''));
const machine = table('8:1 / /', '8:2 /@home /home');
const check = (...ofPod: string[]) => isReplaced('/home/my app/data', machine, ['/data'], table('0:40 / /', ...ofPod));

test('a mount is replaced once its source has been renamed, deleted or covered by another disk', (t) => {
  t.false(check('8:2 /@home/my\\040app/data /data'));
  t.true(check('8:2 /@home/my\\040app.old/data /data'));
  t.true(check('8:2 /@home/my\\040app/data//deleted /data'));
  t.true(check('8:1 /home/my\\040app/data /data'));
});

test("a container that does not run, or another container's volume at the same path, is no replacement", (t) => {
  t.false(check());
  t.false(check('8:1 /other /data', '8:2 /@home/my\\040app/data /data'));
});
