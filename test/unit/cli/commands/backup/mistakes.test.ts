import { tmpdir } from 'node:os';
import test from 'ava';
import { createPolicy } from '../../../../../cli/commands/backup/enable.js';
import type { OpenTarget } from '../../../../../features/backups/client/target/open-target.js';
import { checkFileName } from '../../../../../cli/commands/backup/save-file.js';
import { verifyClaim } from '../../../../../cli/commands/backup/verify.js';
import { type ClusterClient, ServerError } from '../../../../../client/cluster-client.js';
import { ResticError } from '../../../../../features/backups/restic/restic-error.js';
import type { ClaimBackup } from '../../../../../schemas/backups/claim-backup.js';
import type { VolumeSnapshot } from '../../../../../schemas/backups/volume-backup.js';

test('a mistyped command is not taken for a file, except in a script', (t) => {
  const check = (name: string, refuses = true) => checkFileName(name, ['list', 'now', 'verify'], refuses);
  t.throws(() => check('lsit'), { message: /troupe backup list.*\.\/lsit/ });
  t.throws(() => check('status'), { message: /troupe backup --help/ });
  for (const name of ['./verify', './status', 'monday', 'list1']) t.notThrows(() => check(name));
  t.notThrows(() => check('last', false));
});

test('enabling backups before the control plane is upgraded names the fix', async (t) => {
  const client = {
    json: () => Promise.reject(new ServerError({ code: 404 } as ServerError['status'])),
  } as unknown as ClusterClient;
  await t.throwsAsync(createPolicy(client, {}), { message: /finish its upgrade/ });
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
