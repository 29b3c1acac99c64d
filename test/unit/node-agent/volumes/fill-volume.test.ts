import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { fillVolume } from '../../../../node-agent/volumes/fill-volume.js';

const IMAGE = { a: 'a', 'sub/b': 'b', 'sub/c': 'c' };

function write(directory: string, files: Readonly<Record<string, string>>): void {
  fs.mkdirSync(directory, { recursive: true });
  for (const [name, content] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(directory, name)), { recursive: true });
    fs.writeFileSync(join(directory, name), content);
  }
}

function aVolume(t: ExecutionContext, files: Readonly<Record<string, string>> = {}) {
  const base = fs.mkdtempSync(join(tmpdir(), 'troupe-fill-'));
  t.teardown(() => fs.rmSync(base, { recursive: true }));
  const [image, volume, outside] = [join(base, 'image'), join(base, 'volume'), join(base, 'outside')];
  write(image, IMAGE);
  write(volume, files);
  write(outside, { kept: 'kept' });
  fs.chmodSync(image, 0o710);
  const fill = (id = 'pod') => {
    const scratch = fs.mkdtempSync(join(base, 'scratch-'));
    const archive = join(scratch, 'files.tar');
    execFileSync('tar', ['-cf', archive, '-C', image, '.']);
    return fillVolume({ volume, id, source: { archive, scratch } });
  };
  return { image, volume, outside, fill };
}

const listing = (directory: string): string =>
  execFileSync('find', [directory, '-mindepth', '1', '-printf', '%P\n']).toString().trim().split('\n').sort().join(' ');
const modeOf = (path: string): number => fs.statSync(path).mode & 0o7777;

test('a new file system is filled, and takes the mode of the directory in the image', async (t) => {
  const { volume, fill } = aVolume(t);
  fs.mkdirSync(join(volume, 'lost+found'));
  await fill();
  t.is(listing(volume), 'a lost+found sub sub/b sub/c');
  t.is(fs.readFileSync(join(volume, 'sub/b'), 'utf8'), 'b');
  t.is(modeOf(volume), 0o710);
});

test('a volume with data keeps its files and mode, and loses what an interrupted copy left', async (t) => {
  const { volume, fill } = aVolume(t, { '.mine': '', '.troupe-filling-dead/a': '' });
  const mode = modeOf(volume);
  await fill();
  t.deepEqual([listing(volume), modeOf(volume)], ['.mine', mode]);
});

test('a copy that was killed before its commit is made again', async (t) => {
  const { volume, fill } = aVolume(t, { '.troupe-filling-pod/half': '', '.troupe-filling-other/half': '' });
  await fill();
  t.is(listing(volume), 'a sub sub/b sub/c');
});

test('a copy that was killed after its commit is finished, without replacing a file', async (t) => {
  const left = { moved: '', written: 'new', '.troupe-filled/rest/file': '', '.troupe-filled/written': 'old' };
  const { volume, fill } = aVolume(t, left);
  fs.chmodSync(join(volume, '.troupe-filled'), 0o701);
  await fill();
  t.deepEqual([listing(volume), modeOf(volume)], ['moved rest rest/file written', 0o701]);
  t.is(fs.readFileSync(join(volume, 'written'), 'utf8'), 'new');
});

test('nodes that fill one volume at once leave one whole copy, at the latest after a retry', async (t) => {
  const { volume, fill } = aVolume(t);
  await Promise.all(['one', 'two', 'three'].map((id) => fill(id).catch(() => fill(id))));
  t.is(listing(volume), 'a sub sub/b sub/c');
});

test('symlinks in the image and in the volume are never followed', async (t) => {
  const { image, volume, outside, fill } = aVolume(t);
  const mode = modeOf(outside);
  fs.symlinkSync(outside, join(image, 'link'));
  fs.symlinkSync(outside, join(volume, '.troupe-filling-pod'));
  await fill();
  t.is(fs.readlinkSync(join(volume, 'link')), outside);
  fs.symlinkSync(outside, join(volume, '.troupe-filled'));
  await t.throwsAsync(fill(), { code: 'ENOTDIR' });
  t.deepEqual([listing(outside), modeOf(outside)], ['kept', mode]);
});

test('setuid bits and pipes are dropped, and many files and names that are not UTF-8 are kept', async (t) => {
  const { image, volume, fill } = aVolume(t);
  const latin1 = (directory: string) => Buffer.from(`${directory}/caf\u00e9`, 'latin1');
  fs.chmodSync(join(image, 'a'), 0o6755);
  execFileSync('mkfifo', [join(image, 'pipe')]);
  fs.writeFileSync(latin1(image), 'x');
  write(join(image, 'many'), Object.fromEntries(Array.from({ length: 120 }, (_, i) => [i, ''])));
  await fill();
  t.is(modeOf(join(volume, 'a')), 0o755);
  t.false(fs.existsSync(join(volume, 'pipe')));
  t.true(fs.existsSync(latin1(volume)));
  t.is(fs.readdirSync(join(volume, 'many')).length, 120);
});
