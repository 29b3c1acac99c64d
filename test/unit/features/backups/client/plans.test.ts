import { tmpdir } from 'node:os';
import test from 'ava';
import { describeShortening, planTarget } from '../../../../../features/backups/client/cluster/policy-plan.js';
import { describeClaims, withLastOf } from '../../../../../features/backups/client/target/target-contents.js';

import { describeOtherMachines, describeRestore } from '../../../../../features/backups/client/volumes/restore-plan.js';
import type { RestoreSource } from '../../../../../features/backups/client/volumes/restore-sources.js';
import type { BackupPolicy } from '../../../../../schemas/backups/backup-policy.js';
import type { VolumeBackup, VolumeSnapshot } from '../../../../../schemas/backups/volume-backup.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';
import { stubClient } from '../../../../harness/stage/stub-client.js';

const run = (sequence: number, more = {}): VolumeSnapshot => ({
  id: String(sequence).repeat(64),
  tag: `run-${sequence}`,
  time: `2025-0${sequence}-01T03:00:00Z`,
  position: { term: 0, sequence },
  targetId: 'old',
  repository: 'volumes/shop/db/1',
  bytes: 1,
  method: 'Pause',
  node: 'm1',
  claimUid: 'current',
  ...more,
});
const snapshots = [1, 2, 3].map((sequence) => run(sequence));
const policy = {
  spec: { target: 's3:https://s3.example/old', targetId: 'old', keep: { last: 5, monthly: 6 } },
  status: { snapshots },
} as unknown as BackupPolicy;

test('a shorter retention names what it deletes, and how to undo it', (t) => {
  const records = [{ status: { snapshots } }] as unknown as VolumeBackup[];
  t.regex(
    describeShortening(policy, records, { last: 1 }),
    /1 instead of 5,6m.* up to 4 existing snapshots, made between 2025-01-01.* and 2025-02-01.* after 7 days.* --keep 5,6m/,
  );
  t.regex(describeShortening(policy, records, { last: 3 }), /deleted sooner, although it keeps all/);
});

test("another target names what stays behind, the recovery file, and a directory on the data's disk", (t) => {
  const plan = (target: string, targetId?: string) =>
    planTarget(policy, { target, targetId, recoveryFile: 'shop.recovery', dataDirectory: tmpdir() }).join(' ');
  t.is(plan(policy.spec.target, 'old'), '');
  t.regex(plan(`${tmpdir()}/no/nass`), /stay in the old one.*copies of shop.recovery.*does not exist.* same disk/);
  t.notRegex(plan('s3:https://s3.example/new'), /same disk/);
  t.regex(plan(policy.spec.target), /the earlier backups are not in this target/);
});

test("a restore names the other claims of its pods, mixed backups and a predecessor's snapshots", (t) => {
  const source = (claim: string, snapshot: VolumeSnapshot, earlier: VolumeSnapshot[] = []) =>
    ({
      claim: { namespace: 'shop', claim, state: 'BackedUp' },
      exists: true,
      snapshot,
      earlier,
    }) as unknown as RestoreSource;
  const plan = (sources: RestoreSource[], left: string[] = []) => describeRestore(sources, left, {}).join(' ');
  t.is(
    plan([source('db', run(2))]),
    'Replace the data of shop/db with its backup from 2025-02-01T03:00:00Z (22222222).',
  );
  t.regex(
    plan([source('db', run(2))], ['shop/wal']),
    /also use shop\/wal.* restore shop\/db shop\/wal --from 22222222/,
  );
  t.regex(plan([source('db', run(2)), source('wal', run(1))]), /from different backups/);
  t.regex(plan([source('db', run(2), [run(1)])]), /an earlier claim with this name has a backup .* --from 11111111/);
});

test("a target's list tells the snapshots of the current claim from all others", (t) => {
  const stored = [run(1, { claimUid: 'earlier' }), run(2), run(3), run(4, { repository: 'volumes/shop/gone/1' })];
  const objects = [
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'db', uid: 'current' } },
    {
      apiVersion: 'backup.troupe.dev/v1',
      kind: 'VolumeBackup',
      metadata: { name: 'db' },
      status: { snapshots: [run(2)] },
    },
  ] as unknown as KubeObject[];
  const statesIn = (found?: KubeObject[]) =>
    describeClaims('shop', stored, found).flatMap((claim) => claim.snapshots.map(({ state }) => state));
  t.deepEqual(statesIn(objects), ['EarlierClaim', 'Current', 'Unlisted', 'ClaimDeleted']);
  t.deepEqual(new Set(statesIn()), new Set(['NamespaceDeleted']));
});

test('a snapshot is the last of a namespace only if no later one has it', (t) => {
  const index = (...namespaces: string[]) => ({ namespaces, unlisted: [] });
  t.deepEqual(withLastOf(run(1), index('a', 'b'), [index(), undefined, index('b')]).lastOf, [{ name: 'a' }]);
  t.is(withLastOf(run(1), index('a'), []).lastOf, undefined);
});

test('a restore warns of a snapshot that another machine has taken for the node', async (t) => {
  const node = { metadata: { name: 'm1' }, status: { addresses: [{ type: 'InternalIP', address: '10.0.0.1' }] } };
  const client = stubClient(() => ({ metadata: {}, items: [node] }));
  const warningsFor = (nodeAddress: string) =>
    describeOtherMachines(client, [
      { claim: { namespace: 'shop', claim: 'db' }, snapshot: { node: 'm1', nodeAddress } } as never,
    ]);
  t.deepEqual(await warningsFor('10.0.0.1'), []);
  t.regex(
    (await warningsFor('10.0.0.9')).join(),
    /shop\/db is from the machine at 10.0.0.9, but node m1 is now at 10.0.0.1/,
  );
});
