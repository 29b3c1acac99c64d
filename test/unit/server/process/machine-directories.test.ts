import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { dataDirectoryProblem, emptyDirectory } from '../../../../server/process/machine-directories.js';
import { missingMount } from '../../../../fleet/state/install-manifest.js';

/** A directory with `disk/lost+found` and a link `data` to `disk`. */
function aDisk(t: ExecutionContext) {
  const top = realpathSync(mkdtempSync(path.join(tmpdir(), 'troupe-disk-')));
  t.teardown(() => rmSync(top, { recursive: true }));
  const [disk, data] = [path.join(top, 'disk'), path.join(top, 'data')];
  mkdirSync(path.join(disk, 'lost+found'), { recursive: true });
  symlinkSync('disk', data);
  return { top, disk, data };
}

const mountLine = (point: string, options = 'rw') => `1 1 8:1 / ${point} ${options} - ext4 /dev/sda rw\n`;

test('the data directory must be empty or new, and may be a mount point or a symlink to one', (t) => {
  const { top, disk, data } = aDisk(t);
  const problem = (directory: string, table = mountLine('/')) => dataDirectoryProblem(directory, false, table) ?? '';
  t.deepEqual([problem(disk), problem(data), problem(path.join(top, 'new', 'data'))], ['', '', '']);
  t.regex(problem(data, mountLine('/') + mountLine(disk, 'rw,noexec')), /mounted with noexec/);
  symlinkSync('nowhere', path.join(top, 'dangling'));
  t.regex(problem(path.join(top, 'dangling')), /dangling symbolic link/);
  t.regex(problem(path.join(top, 'my disk')), /has a space/);
  writeFileSync(path.join(disk, 'photos'), '');
  t.regex(problem(data), /not empty \(it has photos\)/);
  t.regex(problem(path.join(disk, 'photos', 'data')), /is not a directory/);
});

test("a control-plane node's users must be able to reach the data directory", (t) => {
  const { top, disk } = aDisk(t);
  chmodSync(top, 0o700);
  t.regex(dataDirectoryProblem(disk, true, mountLine('/')) ?? '', new RegExp(`chmod o\\+x ${top}`));
});

test('emptying follows a symlink to the directory, but not symlinks or mounts inside it', (t) => {
  const { top, disk, data } = aDisk(t);
  for (const directory of ['disk/pods/share', 'other']) mkdirSync(path.join(top, directory), { recursive: true });
  for (const file of ['disk/ca.key', 'disk/pods/token', 'disk/pods/share/letter', 'other/file'])
    writeFileSync(path.join(top, file), '');
  symlinkSync('../other', path.join(disk, 'link'));
  const share = path.join(disk, 'pods', 'share');
  t.deepEqual(emptyDirectory(data, [], mountLine(disk) + mountLine(share)), [`${share} is still mounted: unmount it`]);
  t.deepEqual(readdirSync(disk, { recursive: true, encoding: 'utf8' }).toSorted(), [
    'lost+found',
    'pods',
    'pods/share',
    'pods/share/letter',
  ]);
  t.deepEqual(readdirSync(path.join(top, 'other')), ['file']);
});

test('a disk counts as missing only while the data directory is empty', (t) => {
  const { disk } = aDisk(t);
  const made = { packages: [], users: [], folders: [disk], units: [], mounts: { [disk]: disk } };
  t.is(missingMount(made, disk), disk);
  mkdirSync(path.join(disk, 'redis'));
  t.is(missingMount(made, disk), undefined);
});
