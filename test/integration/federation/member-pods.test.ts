import test from 'ava';
import { checkMemberPods } from '../../../features/federation/api/member-pods.js';

const scope = { member: 'eu', namespace: 'shop', name: undefined };
const pod = (metadata = {}, more = {}) => ({ metadata: { name: 'web', namespace: 'shop', ...metadata }, ...more });
const list = (...items: unknown[]) => ({ kind: 'PodList', apiVersion: 'v1', items });
const table = (more: object) => ({ kind: 'Table', apiVersion: 'meta.k8s.io/v1', ...more });

test('a member cannot mark its pods as those of another, or turn one into a list', (t) => {
  const claimed = pod({ annotations: { 'troupe.dev/cluster': 'us', own: 'kept' } }, { items: [pod()] });
  const marked = pod({ annotations: { 'troupe.dev/cluster': 'eu', own: 'kept' } });
  const results = [
    checkMemberPods(claimed, { ...scope, name: 'web' }),
    checkMemberPods(list(claimed), scope).items![0],
    checkMemberPods(table({ rows: [{ cells: [], object: claimed }] }), scope).rows![0]!.object,
  ];
  t.deepEqual(JSON.parse(JSON.stringify(results)), [marked, marked, marked]);
});

test('a response with other objects than those requested, or without bounds, is rejected', (t) => {
  const rejected: [unknown, RegExp, string?][] = [
    [list(pod({ namespace: 'kube-system' })), /another namespace/],
    [table({ rows: [{ cells: [], object: pod({ namespace: 'kube-system' }) }] }), /another namespace/],
    [list(pod({}, { kind: 'Secret' })), /not a pod/],
    [list(pod({ name: '../secrets/key' })), /another name/],
    [pod({ name: 'other' }), /another name/, 'web'],
    [{ ...list(pod()), kind: 'SecretList' }, /no list of pods/],
    [list(null), /malformed list/],
    [table({ columnDefinitions: Array.from({ length: 33 }, () => ({})) }), /more than 32/],
    [list(pod({}, { spec: JSON.parse(`${'['.repeat(100)}${']'.repeat(100)}`) })), /invalid structure/],
    ['text', /invalid structure/],
  ];
  for (const [body, message, name] of rejected) t.throws(() => checkMemberPods(body, { ...scope, name }), { message });
});
