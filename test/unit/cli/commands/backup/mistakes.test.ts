import { tmpdir } from 'node:os';
import test from 'ava';
import type { OpenTarget } from '../../../../../features/backups/client/target/open-target.js';
import { checkFileName } from '../../../../../cli/commands/backup/save-file.js';
import { verifyClaim } from '../../../../../cli/commands/backup/verify.js';
import { ResticError } from '../../../../../features/backups/restic/restic-error.js';
import type { ClaimBackup } from '../../../../../schemas/backups/claim-backup.js';
import type { VolumeSnapshot } from '../../../../../schemas/backups/volume-backup.js';

test('a mistyped command is not taken for a file', (t) => {
  const check = (name: string) => checkFileName(name, ['list', 'now', 'verify']);
  t.throws(() => check('lsit'), { message: /troupe backup list.*\.\/lsit/ });
  for (const name of ['status', 'Prune', 'statsu']) t.throws(() => check(name), { message: /troupe backup --help/ });
  for (const name of ['./verify', './status', 'monday', 'list1', 'shop']) t.notThrows(() => check(name));
});

test('verification reports listed snapshots that the target lacks', async (t) => {
  const snapshots = ['monday', 'friday'].map((id) => ({ id, time: id, repository: 'r', bytes: 1 }) as VolumeSnapshot);
  const verify = async (state: ClaimBackup['state'], stored: readonly VolumeSnapshot[]) => {
    const restore = async () => {
      if (stored.length === 0) throw new ResticError('missing', 'it does not exist');
    };
    const target = { open: () => ({ restore, check() {}, snapshots: () => stored }) } as unknown as OpenTarget;
    return (await verifyClaim(target, 'shop/db', { state, snapshots }, `${tmpdir()}/unused`)).join(' ');
  };
  t.regex(await verify('BackedUp', snapshots), /^ok/);
  t.regex(await verify('BackedUp', snapshots.slice(1)), /^warning.*deleted: monday$/);
  await t.throwsAsync(verify('BackedUp', []), { message: 'it does not exist' });
  await t.throwsAsync(verify('Deleted', []), { message: /kubectl delete volumebackup db -n shop/ });
});
