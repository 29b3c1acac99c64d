import test from 'ava';
import type { ClusterView } from '../../../features/federation/member-agent/services/cluster-view.js';
import { OwnExports } from '../../../features/federation/member-agent/services/own-exports.js';

test("a namespace that fills the member's record does not keep out another's newer export", (t) => {
  const items = new Map<string, object>();
  const add = (namespace: string, name: string, year: number) =>
    items.set(`${namespace}/${name}`, {
      metadata: { namespace, name, creationTimestamp: `${year}-01-01T00:00:00Z` },
      spec: { ports: [{ port: 80 }] },
    });
  for (let i = 0; i < 600; i++) add('team', `s${i}`, 2000 + i);
  add('shop', 'web', 3000);
  const view = { exports: { items }, services: { items }, slices: { in: () => [] } };
  const { published } = new OwnExports(view as unknown as ClusterView);
  t.deepEqual(
    ['shop/web', 'team/s498', 'team/s499'].map((key) => published.has(key)),
    [true, true, false],
  );
});
