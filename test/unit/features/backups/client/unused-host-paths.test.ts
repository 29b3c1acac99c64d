import test from 'ava';
import {
  findReasonToLeave,
  findUnusedHostPaths,
} from '../../../../../features/backups/client/host-paths/unused-host-paths.js';
import { recordNameOf } from '../../../../../schemas/backups/host-paths.js';
import type { InventorySource } from '../../../../../schemas/backups/inventory.js';

const PATH = '/srv/shop/data';
const snapshots = [
  { id: 'own', targetId: 't', node: 'a', hostPath: PATH },
  { id: 'elsewhere', targetId: 'other', node: 'a', hostPath: PATH },
];
const source = {
  records: [{ metadata: { namespace: 'shop', name: recordNameOf(PATH) }, status: { snapshots } }],
  policy: { spec: { targetId: 't' } },
} as unknown as InventorySource;

test('a backed-up host path is found although no workload mounts it', (t) => {
  const unused = findUnusedHostPaths(source, []);
  t.like(unused, [{ namespace: 'shop', name: PATH, last: { id: 'own' } }]);
  t.deepEqual(findUnusedHostPaths(source, unused), []);
});

test("an unused host path is restored unless it has files, overlaps another or was another node's", (t) => {
  const item = findUnusedHostPaths(source, [])[0]!;
  const facts = { items: [item], isReplaced: () => true, hasData: () => false };
  t.is(findReasonToLeave(item, facts), undefined);
  t.is(findReasonToLeave(item, { ...facts, hasData: () => true }), 'it has files');
  t.is(findReasonToLeave(item, { ...facts, isReplaced: () => false }), 'it was on node a');
  const items = [item, { ...item, namespace: 'blog', name: '/srv' }];
  t.is(findReasonToLeave(item, { ...facts, items }), 'it overlaps /srv of namespace blog');
});
