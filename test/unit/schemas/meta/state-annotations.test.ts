import test from 'ava';
import { deployment } from '../../../../schemas/kinds/apps/deployment.js';
import { resourceQuota } from '../../../../schemas/kinds/core/resource-quota.js';
import { applyAccounting, chargesOf } from '../../../../schemas/kinds/quota/charges.js';
import { changed, created } from '../kinds/problems.js';

const hard = { pods: '9' };
const quota = { ...created(resourceQuota, { spec: { hard } }), status: { hard, used: { pods: '0' } } };
const charging = (id: string) => ({ charges: [{ id, type: 'pods', amounts: { pods: '1' } }] });
const charged = applyAccounting(quota, { ...charging('a'), readsStateKey: true }, 1);

test("a quota's charges have a key that tools ignore, and survive a replacement of the annotations", (t) => {
  t.deepEqual(Object.keys(charged.metadata.annotations!), ['troupe.kubernetes.io/charges']);
  const { next } = changed(resourceQuota, charged, ({ metadata }) => (metadata.annotations = { own: '1' }));
  t.true(chargesOf(next).has('a'));
});

test('charges that are stored under their former key move with the next charge', (t) => {
  const annotations = { 'quota.troupe.dev/charges': charged.metadata.annotations!['troupe.kubernetes.io/charges']! };
  const next = applyAccounting({ ...charged, metadata: { ...charged.metadata, annotations } }, charging('b'), 2);
  t.deepEqual(Object.keys(next.metadata.annotations!), ['troupe.kubernetes.io/charges']);
  t.deepEqual([...chargesOf(next).keys()], ['a', 'b']);
});

test("`kubectl rollout undo` does not copy a ReplicaSet's state to the Deployment", (t) => {
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } };
  const stored = created(deployment, { spec: { selector: { matchLabels: labels }, template } });
  const annotations = {
    own: '1',
    'troupe.dev/revision-time': '3 2026-01-01T00:00:00Z',
    'stack.troupe.dev/data-node': 'a',
    'stack.troupe.dev/completed-pods': '1 u',
  };
  const { next } = changed(deployment, stored, ({ metadata }) => (metadata.annotations = annotations));
  t.deepEqual(next.metadata.annotations, { own: '1' });
});
