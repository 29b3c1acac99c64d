/** A worker's snapshot is untrusted: with the real restic, it changes nothing outside the directory of its restore. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import test from 'ava';
import { accessTo } from '../../../../features/backups/restic/repository-access.js';
import { Restic } from '../../../../features/backups/restic/restic.js';
import { ForegroundClock } from '../../../../runtime/process/clock.js';
import { provideOldRestic, provideRestic, whyNoBackupCheck } from '../../../harness/programs/backup-programs.js';
import { skipIf } from '../../../harness/skip-if.js';
import { type ForgedEntry, SnapshotForger } from './forged-snapshot.js';

const check = skipIf(whyNoBackupCheck, test.serial);
const [current, old] = whyNoBackupCheck ? ['', ''] : [await provideRestic(), provideOldRestic()];
const root = mkdtempSync(join(tmpdir(), 'troupe-forged-'));
const access = accessTo({ target: join(root, 'target'), credentials: {}, recoveryKey: 'key' }, 'cluster');
const open = (executable: string): Restic => new Restic(access, { executable, clock: new ForegroundClock() });
const aDirectory = (): string => mkdtempSync(join(root, 'directory-'));
let forger: SnapshotForger;

test.before(async () => {
  if (whyNoBackupCheck) return;
  await open(old).ensure();
  forger = new SnapshotForger(current, access);
});
test.after.always(() => rmSync(root, { recursive: true }));

const forgeVolume = (...entries: ForgedEntry[]): string => forger.write([{ name: 'data', type: 'dir', entries }]);

/** A link to `outside`, and a directory of the same name whose entry is created after that link. */
const forgeTwins = (outside: string): string =>
  forgeVolume(
    { name: 'twin', type: 'symlink', linktarget: outside },
    { name: 'twin', type: 'dir', entries: [{ name: 'planted', type: 'symlink', linktarget: 'anywhere' }] },
  );

/** Shows that the snapshot is dangerous. */
function restoreUnguarded(executable: string, snapshot: string, directory: string): void {
  const env = { RESTIC_REPOSITORY: join(access.target, access.repository), RESTIC_PASSWORD: access.password };
  spawnSync(executable, ['--no-cache', 'restore', '--no-lock', '--delete', `--target=${directory}`, snapshot], { env });
}

check('a link and a directory of one name let restic 0.18 write outside, but no restore of Troupe', async (t) => {
  const outside = aDirectory();
  const id = forgeTwins(outside);
  await t.throwsAsync(open(current).restore(id, aDirectory()), { message: /^failed to restore from/ });
  await t.throwsAsync(open(old).restore(id, aDirectory()), { message: /^[^\n]* is restic 0\.18\.1, .*fetch-restic/ });
  t.deepEqual(readdirSync(outside), []);
  restoreUnguarded(old, id, aDirectory());
  t.deepEqual(readdirSync(outside), ['planted']);
});

check('no archive is written of a snapshot whose link could redirect its extraction', async (t) => {
  const slashed = forgeVolume(
    { name: 'link', type: 'symlink', linktarget: aDirectory() },
    { name: 'link/planted', type: 'file', text: 'planted' },
  );
  for (const id of [forgeTwins(aDirectory()), slashed]) {
    const output = new PassThrough();
    await t.throwsAsync(open(current).dump(id, '/', output), { message: /could write through a symbolic link/ });
    t.is(output.readableLength, 0);
  }
});

check("the second download of a move does not follow the first one's link", async (t) => {
  const secret = join(aDirectory(), 'secret');
  writeFileSync(secret, 'secret', { mode: 0o600 });
  const first = forgeVolume({ name: 'file', type: 'symlink', linktarget: secret });
  const second = forgeVolume({ name: 'file', type: 'file', text: 'damaged', mode: 0o666, isDamaged: true });
  const [guarded, unguarded] = [aDirectory(), aDirectory()];
  await open(current).restore(first, guarded);
  await t.throwsAsync(open(current).restore(second, guarded));
  t.is(statSync(secret).mode & 0o777, 0o600);
  for (const id of [first, second]) restoreUnguarded(current, id, unguarded);
  t.is(statSync(secret).mode & 0o777, 0o666);
});

check('restic 0.18 still backs up, and the current one restores and dumps that', async (t) => {
  const [data, restored, output] = [join(aDirectory(), 'data'), aDirectory(), new PassThrough()];
  mkdirSync(data);
  writeFileSync(join(data, 'file'), 'content');
  const { id } = await open(old).backUpDirectory(data, { tag: 'tag' });
  await open(current).restore(id, restored);
  t.is(readFileSync(join(restored, 'data/file'), 'utf8'), 'content');
  await open(current).dump(id, '/data/file', output);
  t.is(String(output.read()), 'content');
});
