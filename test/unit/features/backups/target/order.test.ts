import test from 'ava';
import { findDoubts } from '../../../../../features/backups/client/target/cluster-snapshot.js';
import { accessTo } from '../../../../../features/backups/restic/repository-access.js';
import type { ListedSnapshot, Restic } from '../../../../../features/backups/restic/restic.js';
import {
  readClusterHistory,
  snapshotLabels,
  writeRecord,
} from '../../../../../features/backups/target/cluster-repository.js';
import { advanceHead, findForeignEntry, headAt } from '../../../../../features/backups/target/ownership.js';
import { findLostNamespaces } from '../../../../../features/backups/target/snapshot-index.js';
import {
  describeSnapshot,
  orderSnapshots,
  volumeLabels,
} from '../../../../../features/backups/target/volume-repository.js';

const year = (number: number) => `${number}-01-01T00:00:00Z`;
const listed = (id: string, time: string, labels: string[] = []): ListedSnapshot => ({
  id,
  time,
  bytes: 1,
  tags: [id, ...labels],
  paths: ['/cluster'],
});
const ordered = (id: string, time: string, term: number, sequence: number) =>
  listed(id, time, snapshotLabels({ term, sequence }, `installation-${term}`, undefined));
const entry = (tag: string, term: number, sequence: number) => ({
  tag,
  position: { term, sequence },
  installation: 'a',
  time: year(2025),
});

function repositoryWith(...snapshots: ListedSnapshot[]): Restic {
  const backUpStream = async (name: string, _: unknown, { time }: { time: string }) =>
    snapshots.push({ id: name, time, bytes: 1, tags: [], paths: [`/${name}`] });
  return { snapshots: async () => [...snapshots], backUpStream, read: async () => '/next' } as unknown as Restic;
}

test("the cluster's snapshots are in the order of their positions, whatever their times", async (t) => {
  const restic = repositoryWith(
    ordered('stale', year(2030), 0, 11),
    ordered('second', year(2001), 1, 10),
    ordered('first', year(2025), 1, 9),
    listed('released', year(2024)),
  );
  const history = await readClusterHistory(restic, 'target');
  t.deepEqual(
    history.snapshots.map(({ id }) => id),
    ['released', 'stale', 'first', 'second'],
  );
  t.like(history.newest, { tag: 'second', installation: 'installation-1' });
  t.regex((await findDoubts(restic, history))[0]!, /released has a later time .* release 0.2.0 wrote it/);
});

test('a takeover is the newest entry but no snapshot, and a move counts until the next entry', async (t) => {
  const restic = repositoryWith(ordered('first', year(2025), 0, 1));
  await writeRecord(restic, 'move', entry('move', 0, 1), '/next');
  const moved = await readClusterHistory(restic, 'target');
  t.like(moved, { newest: { tag: 'first' }, move: { time: year(2025) } });
  t.regex((await findDoubts(restic, moved))[0]!, /backups go to \/next/);
  await writeRecord(restic, 'takeover', entry('taken', 1, 0), '');
  const { snapshots, newest, move } = await readClusterHistory(restic, 'target');
  t.deepEqual([snapshots.length, newest, move], [1, entry('taken', 1, 0), undefined]);
});

test('of two clones that take the same position, exactly one goes on', (t) => {
  const common = { targetId: 't', newest: entry('common', 0, 5) };
  const [a, b] = ['a', 'b'].map((tag) => advanceHead(headAt(common), common, tag));
  const after = { targetId: 't', newest: entry('b', 0, 6) };
  t.deepEqual([findForeignEntry(a, after)?.tag, findForeignEntry(b, after)], ['b', undefined]);
});

test("runs that wrote nothing do not hide a clone's snapshot", (t) => {
  const state = { targetId: 't', newest: entry('common', 0, 5) };
  const head = ['x', 'y', 'z'].reduce((before, tag) => advanceHead(before, state, tag), headAt(state));
  t.is(findForeignEntry(head, state), undefined);
  t.truthy(findForeignEntry(head, { targetId: 't', newest: entry('clone', 0, 6) }));
  t.truthy(findForeignEntry(undefined, state), 'a cluster without a head has written nothing');
});

test("a worker can neither raise a snapshot's position nor reuse one from another repository", (t) => {
  const place = { recoveryKey: 'key', targetId: 't', repository: 'volumes/shop/db/1' };
  const origin = { time: year(2025), method: 'Pause' as const, node: 'm2', claimUid: 'uid' };
  const labelsAt = (sequence: number, key = 'key', repository = place.repository) =>
    volumeLabels(key, repository, { ...origin, position: { term: 0, sequence } });
  const { password } = accessTo({ ...place, target: '/t', credentials: {} }, place.repository);
  const all = [
    listed('true', year(2001), labelsAt(2)),
    listed('raised', year(2030), [...labelsAt(2), 'position=9.9']),
    listed('copied', year(2031), labelsAt(3, 'key', 'volumes/shop/other/1')),
    listed('signed', year(2032), labelsAt(3, password)),
  ].map((one) => describeSnapshot(one, place));
  t.like(orderSnapshots(all).at(-1), { id: 'true', ...origin });
  t.is(all.filter(({ position }) => position).length, 1);
});

test('a worker cannot reuse a position with another time, method, node or claim', (t) => {
  const place = { recoveryKey: 'key', targetId: 't', repository: 'volumes/shop/db/1' };
  const origin = {
    position: { term: 0, sequence: 2 },
    time: year(2025),
    method: 'Live' as const,
    node: 'm2',
    claimUid: 'uid',
  };
  const labels = volumeLabels('key', place.repository, origin);
  t.like(describeSnapshot(listed('true', year(2001), labels), place), origin);
  for (const forged of [`time=${year(2020)}`, 'method=Pause', 'node=m1', 'claimUid=other']) {
    const unproven = { position: undefined, time: year(2001), method: 'Live', node: '', claimUid: undefined };
    t.like(describeSnapshot(listed('forged', year(2001), [...labels, forged]), place), unproven, forged);
  }
});

test('a snapshot of release 0.3.0 keeps its position and its labels', (t) => {
  const place = { recoveryKey: 'key', targetId: 't', repository: 'volumes/shop/db/1' };
  const labels = [
    'position=0.2',
    `time=${year(2025)}`,
    'method=Pause',
    'node=m2',
    'claimUid=uid',
    'proof=db3c96b0124b34882847af23d6771781',
  ];
  t.like(describeSnapshot(listed('released', year(2001), labels), place), {
    position: { term: 0, sequence: 2 },
    time: year(2025),
    method: 'Pause',
    node: 'm2',
    claimUid: 'uid',
  });
});

test('a namespace is lost if it was deleted, emptied or created again, also after a snapshot of release 0.2.0', (t) => {
  const namespace = (name: string, more = {}) => ({
    name,
    uid: name,
    created: year(2020),
    isRestorable: true,
    ...more,
  });
  const indexOf = (...details: ReturnType<typeof namespace>[]) => ({
    namespaces: details.map(({ name }) => name),
    unlisted: [],
    details,
  });
  const before = indexOf(...['stays', 'deleted', 'emptied', 'again'].map((name) => namespace(name)));
  const next = indexOf(
    namespace('stays'),
    namespace('emptied', { isRestorable: false }),
    namespace('again', { uid: 'new', created: year(2026) }),
  );
  const lostAfter = (index: object) => findLostNamespaces(index as never, year(2025), next).map(({ name }) => name);
  t.deepEqual(lostAfter(before), ['deleted', 'emptied', 'again']);
  t.deepEqual(lostAfter({ namespaces: before.namespaces }), ['deleted', 'again']);
});
