import test from 'ava';
import {
  planRecovery,
  type RecoveryPlan,
  type RecoveryState,
} from '../../../../../features/backups/client/recovery/plan-recovery.js';
import { BACKUP_METHOD } from '../../../../../schemas/backups/volume-backup.js';
import {
  DIRECTORY_NODES,
  DIRECTORY_PROVISIONER,
  LAST_TRANSFER,
} from '../../../../../schemas/kinds/storage/directory-volumes.js';
import { PROVISIONED_BY } from '../../../../../schemas/kinds/storage/volume-annotations.js';

const USUAL = { namespace: 'shop', node: 'lost', method: 'Pause', targetId: 't', transfer: '', isNew: false };

function plan(...given: Partial<typeof USUAL & { claimUid: string; strayOn: string }>[]): RecoveryPlan {
  const all = given.map((one, i) => ({ ...USUAL, ...one, name: `c${i}`, uid: `u${i}` }));
  const state: unknown = {
    volumes: all.map((one) => ({
      metadata: {
        name: one.uid,
        annotations: {
          [PROVISIONED_BY]: DIRECTORY_PROVISIONER,
          [DIRECTORY_NODES]: one.node,
          [LAST_TRANSFER]: one.transfer,
        },
      },
      spec: { claimRef: one },
    })),
    claims: all.map((one) => ({ metadata: { ...one, annotations: { [BACKUP_METHOD]: one.method } } })),
    records: all.map((one) => ({ metadata: one, status: { snapshots: [one] } })),
    strays: all.flatMap(({ namespace, name, strayOn: node }) => (node ? { namespace, claim: name, node } : [])),
    targetId: 't',
    backedUp: Object.fromEntries(all.filter(({ isNew }) => !isNew).map(({ uid }) => [uid, ''])),
    mayHave: (node: string) => node === 'alive',
  };
  return planRecovery(state as RecoveryState);
}

test('a volume that survived, was restored already or is newer than the backup is left alone', (t) => {
  t.deepEqual(plan({ node: 'alive' }, { node: 'lost,alive' }, { transfer: 'done' }, { isNew: true, method: 'Skip' }), {
    transfers: [],
    down: [],
  });
});

test('only a skipped claim comes back empty; one with a dump or without a snapshot stays down', (t) => {
  const { transfers, down } = plan({}, { method: 'Skip' }, { method: 'Command' }, { targetId: 'other' });
  t.deepEqual(transfers[0]!.claims, [{ name: 'c0' }, { name: 'c1', empty: true }]);
  t.deepEqual(down, [
    { key: 'shop/c2', hasDump: true },
    { key: 'shop/c3', hasDump: false },
  ]);
});

test('a transfer has at most 100 claims of one namespace and node', (t) => {
  const { transfers } = plan(...Array.from({ length: 101 }, () => ({})), { node: 'gone' }, { namespace: 'blog' });
  t.deepEqual(
    transfers.map(({ claims }) => claims.length),
    [100, 1, 1, 1],
  );
});

test('a claim does not get the data of an earlier claim with its name', (t) => {
  const { transfers, down } = plan({ claimUid: 'earlier' }, { claimUid: 'u1' });
  t.deepEqual(down, [{ key: 'shop/c0', hasDump: false, isSuccessor: true }]);
  t.like(transfers, [{ claims: [{ name: 'c1' }] }]);
});

test('a claim stays down if a surviving node has a copy that the backup does not know', (t) => {
  const { transfers, down } = plan({ strayOn: 'worker' }, { strayOn: 'worker', node: 'alive' });
  t.like({ transfers, down }, { transfers: [], down: [{ key: 'shop/c0', stray: { node: 'worker' } }] });
  t.is(down.length, 1);
});
