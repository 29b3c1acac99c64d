import test from 'ava';
import { type Change, checkHistory, HistoryCheck } from './check-history.js';
import type { Node, Pod, PodSpec } from './objects.js';

const node = (name: string, atMs = 0, more: Partial<Node> = {}): Change => ({
  atMs,
  type: 'nodes',
  key: name,
  object: {
    metadata: { name, labels: { zone: name } },
    status: { allocatable: { cpu: '2', memory: '8Gi', pods: 10 } },
    ...more,
  },
});

const pod = (name: string, spec: Partial<PodSpec> = {}, app = 'web'): Pod => ({
  metadata: { name, uid: name, namespace: 'default', labels: { app } },
  spec: { containers: [{ name: 'c', resources: { requests: { cpu: '1' } } }], ...spec },
});

const put = (object: Pod, atMs = 0): Change => ({ atMs, type: 'pods', key: `default/${object.metadata.name}`, object });
const gone = (name: string, atMs = 0): Change => ({ atMs, type: 'pods', key: `default/${name}`, object: undefined });
const bind = (object: Pod, nodeName: string, atMs = 0): Change =>
  put({ ...object, spec: { ...object.spec, nodeName } }, atMs);

const spread: Partial<PodSpec> = {
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: 'zone',
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector: { matchLabels: { app: 'web' } },
    },
  ],
};

test('a binding that overcommits a node is reported, unless capacity was freed first', (t) => {
  const [a, b, c] = [pod('a'), pod('b'), pod('c')];
  const before = [node('n1'), put(a), put(b), put(c), bind(a, 'n1'), bind(b, 'n1')];
  t.deepEqual(
    checkHistory([...before, bind(c, 'n1', 7)]).map((rule) => ({ ...rule })),
    [{ pod: 'default/c', node: 'n1', reasons: ['Insufficient cpu'], atMs: 7 }],
  );
  t.deepEqual(checkHistory([...before, gone('a'), bind(c, 'n1')]), []);
});

test('a binding to a node that never existed is reported', (t) => {
  const a = pod('a');
  t.like(checkHistory([put(a), bind(a, 'n1')])[0], { pod: 'default/a', reasons: [] });
});

test('bindings may be reordered only within the time window', (t) => {
  const [a, b, c] = [pod('a', spread), pod('b', spread), pod('c', spread)];
  const start = [node('n1'), node('n2'), put(a), put(b), put(c)];
  const history = (atMs: number) => [...start, bind(a, 'n1', 101), bind(b, 'n1', 102), bind(c, 'n2', atMs)];
  t.is(checkHistory(history(103)).length, 1);
  t.deepEqual(checkHistory(history(103), { windowMs: 10 }), []);
  t.is(checkHistory(history(300), { windowMs: 10 }).length, 1);
  t.is(checkHistory(history(103).slice(0, -1), { windowMs: 10 }).length, 1);
});

test('a binding may be based on stale node taints only within the time window', (t) => {
  const a = pod('a');
  const taint = node('n1', 100, { spec: { taints: [{ key: 'k', effect: 'NoSchedule' }] } });
  const history = (atMs: number) => [node('n1'), put(a), taint, bind(a, 'n1', atMs)];
  t.is(checkHistory(history(101)).length, 1);
  t.deepEqual(checkHistory(history(101), { windowMs: 10 }), []);
  t.is(checkHistory(history(150), { windowMs: 10 }).length, 1);
});

test('the time window does not hide an anti-affinity conflict with a pod bound earlier', (t) => {
  const anti = {
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { topologyKey: 'zone', labelSelector: { matchLabels: { app: 'web' } } },
        ],
      },
    },
  };
  const [a, b] = [pod('a', anti), pod('b', anti)];
  const check = new HistoryCheck({ windowMs: 1000 });
  for (const change of [node('n1'), put(a), put(b), bind(a, 'n1', 1), bind(b, 'n1', 2)]) check.see(change);
  t.is(check.end().length, 1);
  t.is(check.judged, 2);
});
