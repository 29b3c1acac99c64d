import test from 'ava';
import { decideStateful } from '../../../../../../actors/controllers/workloads/stateful-set/stateful-decision.js';
import { statefulPodsView } from '../../../../../../actors/controllers/workloads/stateful-set/stateful-pod.js';
import { statefulSet } from '../../../../../../schemas/kinds/apps/stateful-set.js';
import type { ControllerRevision, StatefulSet, OwnershipInfo } from '../../../../../../schemas/meta/object.js';
import { applyStrategicMergePatch } from '../../../../../../schemas/patch/strategic-merge.js';
import { aPod, controlledBy, nowMs, textOf } from '../workload-cases.js';

function aSet(spec: object = {}, image = 'x', more: object = {}): StatefulSet {
  const template = { metadata: { labels: { app: 'db' } }, spec: { containers: [{ name: 'c', image }] } };
  const metadata = { name: 'db', namespace: 'default', uid: 'u', resourceVersion: '1', generation: 1 };
  const selector = { matchLabels: { app: 'db' } };
  const object = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata,
    spec: { replicas: 3, selector, template, serviceName: 'db', ...spec },
    ...more,
  };
  statefulSet.applyDefaults(object as never);
  return object as unknown as StatefulSet;
}

const decide = (owner: StatefulSet, owned: readonly ControllerRevision[] = [], more: object = {}) =>
  decideStateful({
    owner,
    pods: [],
    revisions: { owned, isTaken: () => false },
    claims: new Map(),
    backoffUntilMs: new Map(),
    nowMs,
    ...more,
  });

/** Returns the revision that a StatefulSet with this image creates. */
function revisionFor(image: string, revision: number): ControllerRevision {
  const [step] = decide(aSet({}, image)).steps!;
  return { ...(step as any).write[0].create, revision };
}

const [old, current] = [revisionFor('old', 1), revisionFor('x', 2)];

/** Parses a pod such as `0 old ready`: db-0 at the older revision. */
function aMember(text: string) {
  const [ordinal = '', age, ...words] = text.split(' ');
  const name = `db-${ordinal}`;
  const labels = {
    app: 'db',
    'controller-revision-hash': (age === 'old' ? old : current).metadata.name,
    'statefulset.kubernetes.io/pod-name': name,
    'apps.kubernetes.io/pod-index': ordinal,
  };
  const metadata = { labels, ...controlledBy('StatefulSet') };
  return statefulPodsView.project(aPod(name, words, { node: 'n1', metadata }), `default/${name}`)!;
}

interface Given {
  readonly pods?: readonly string[];
  readonly spec?: object;
  readonly waiting?: readonly string[];
}

function decided({ pods = [], spec, waiting = [] }: Given) {
  const status = { replicas: 3, currentRevision: old.metadata.name };
  return decide(aSet(spec, 'x', { status }), [old, current], {
    pods: pods.map(aMember),
    backoffUntilMs: new Map(waiting.map((name) => [`uid-${name}`, nowMs + 1_000])),
  });
}

const parallel = { podManagementPolicy: 'Parallel' };
const partition = (count: number) => ({
  updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: count } },
});
const unavailable = (maxUnavailable: number | string) => ({
  updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable } },
});
const news = ['0 new ready', '1 new ready', '2 new ready'];
const olds = ['0 old ready', '1 old ready', '2 old ready'];

const table: readonly [string, Given, string][] = [
  ['only the first pod is created at first', {}, 'create db-0'],
  ['the next pod is created once the previous one is ready', { pods: ['0 new ready'] }, 'create db-1'],
  ['the next pod waits while the previous one is unready', { pods: ['0 new unready'] }, ''],
  ['the next pod waits for minReadySeconds', { pods: ['0 new late'], spec: { minReadySeconds: 5 } }, ''],
  ['a missing ordinal is filled first', { pods: ['0 new ready', '2 new ready'] }, 'create db-1'],
  ['a terminating pod is not replaced until it is gone', { pods: ['0 new ready ending'] }, ''],
  ['a failed pod is deleted so that it can be recreated', { pods: ['0 new Failed'] }, 'remove db-0'],
  ['a failed pod is kept during its backoff', { pods: ['0 new Failed'], waiting: ['db-0'] }, ''],
  ['a succeeded pod is deleted so that it can be recreated', { pods: ['0 new Succeeded'] }, 'remove db-0'],
  ['with Parallel, all pods are created at once', { spec: parallel }, 'create db-0 db-1 db-2'],
  [
    'with Parallel, no pod waits for another',
    { pods: ['0 new unready', '2 new Failed'], spec: parallel },
    'create db-1; remove db-2',
  ],
  ['ordinals.start sets the first ordinal', { spec: { ordinals: { start: 5 }, replicas: 2 } }, 'create db-5'],

  ['scale-down deletes the highest ordinal first', { pods: [...news, '3 new ready', '4 new ready'] }, 'remove db-4'],
  ['scale-down deletes one pod at a time', { pods: [...news, '3 new ready', '4 new ready ending'] }, ''],
  [
    'scale-down does not delete an unready pod while a lower one is unready',
    { pods: [...news, '3 new unready', '4 new unready'] },
    '',
  ],
  [
    'scale-down deletes a pod that cannot start even if a lower one is unready',
    { pods: [...news, '3 new Crash', '4 new Crash'] },
    'remove db-4',
  ],
  [
    'scale-down deletes an unready pod if it is the lowest unready one',
    { pods: [...news, '3 new ready', '4 new unready'] },
    'remove db-4',
  ],
  [
    'scale-down deletes a failed pod even if a lower one is unready',
    { pods: [...news, '3 new unready', '4 new Failed'] },
    'remove db-4',
  ],
  [
    'scale-down does not wait for a failed surplus pod to recover',
    { pods: [...news, '3 new Failed', '4 new unready'] },
    'remove db-4',
  ],
  [
    'scale-down proceeds when all pods were evicted',
    { pods: ['0 new Failed', '1 new Failed'], spec: { replicas: 0 } },
    'remove db-1',
  ],
  ['scale-down waits while a desired pod is unready', { pods: ['0 new unready', ...news.slice(1), '3 new ready'] }, ''],
  [
    'with Parallel, scale-down deletes all surplus pods at once',
    { pods: [...news, '3 new ready', '4 new unready'], spec: parallel },
    'remove db-4 db-3',
  ],

  ['a rollout starts with the highest ordinal', { pods: olds }, 'remove db-2'],
  ['a rollout continues once the new pod is ready', { pods: [...olds.slice(0, 2), '2 new ready'] }, 'remove db-1'],
  [
    'a rollout waits for an unready new pod, even with Parallel',
    { pods: [...olds.slice(0, 2), '2 new unready'], spec: parallel },
    '',
  ],
  ['maxUnavailable pods are replaced at once', { pods: olds, spec: unavailable(2) }, 'remove db-2 db-1'],
  ['a percentage of maxUnavailable is rounded down', { pods: olds, spec: unavailable('60%') }, 'remove db-2'],
  ['maxUnavailable is at least one pod', { pods: olds, spec: unavailable('1%') }, 'remove db-2'],
  [
    'with Parallel, an unready pod counts toward maxUnavailable',
    { pods: [...olds.slice(0, 2), '2 new unready'], spec: { ...parallel, ...unavailable(2) } },
    'remove db-1',
  ],
  [
    'with Parallel, a pod that is not yet available counts toward maxUnavailable',
    { pods: [...olds.slice(0, 2), '2 new late'], spec: { ...parallel, minReadySeconds: 5 } },
    '',
  ],
  [
    'with Parallel, an unready old pod is replaced before a ready one',
    { pods: ['0 old unready', ...olds.slice(1)], spec: parallel },
    'remove db-0',
  ],
  [
    'with Parallel, a rollout replaces old pods that never became ready',
    { pods: ['0 old unready', '1 old unready', '2 old unready'], spec: parallel },
    'remove db-2 db-1 db-0',
  ],
  ['a rollout stops at the partition', { pods: ['0 old ready', '1 old ready', '2 new ready'], spec: partition(2) }, ''],
  ['with OnDelete, no pod is replaced', { pods: olds, spec: { updateStrategy: { type: 'OnDelete' } } }, ''],
  ['an old pod that is running but unready is left alone', { pods: [...olds.slice(0, 2), '2 old unready'] }, ''],
  [
    'an old pod that cannot start is replaced when the template is fixed',
    { pods: [...olds.slice(0, 2), '2 old Crash'] },
    'ReplacingBrokenPod; remove db-2',
  ],
  [
    'a pod that cannot start is not replaced below the partition',
    { pods: ['0 old Crash', ...olds.slice(1)], spec: partition(1) },
    '',
  ],
  [
    'a pod that cannot start is not replaced if it has the newest template',
    { pods: [...olds.slice(0, 2), '2 new Crash'] },
    '',
  ],
];

for (const [title, given, expected] of table)
  test(`StatefulSet: ${title}`, (t) => t.is(textOf(decided(given).steps), expected));

const toldBy = ({ steps = [] }: ReturnType<typeof decide>) =>
  steps.flatMap((step) => ('event' in step ? step.event.message : [])).join('; ');

const createdBy = (given: Given) => decided(given).steps!.flatMap((step) => ('create' in step ? step.create : []));

test('a pod below the partition is recreated at the current revision, others at the update revision', (t) => {
  const [low] = createdBy({ pods: olds.slice(1), spec: partition(1) });
  const [high] = createdBy({ pods: [olds[0]!, olds[2]!], spec: partition(1) });
  t.deepEqual([low!.template.spec!.containers[0]!.image, high!.template.spec!.containers[0]!.image], ['old', 'x']);
  t.is(low!.labels!['controller-revision-hash'], old.metadata.name);
  t.is(high!.labels!['controller-revision-hash'], current.metadata.name);
  t.like(low, { name: 'db-0', distinguisher: '0', template: { spec: { hostname: 'db-0', subdomain: 'db' } } });
});

test('missing identity labels are restored', (t) => {
  const pod = { ...aMember('0 new ready'), labels: { app: 'db' } };
  const plan = decide(aSet({ replicas: 1 }), [current], { pods: [pod] });
  const writes = plan.steps!.flatMap((step) => ('write' in step ? step.write : []));
  const labels = { 'statefulset.kubernetes.io/pod-name': 'db-0', 'apps.kubernetes.io/pod-index': '0' };
  t.like(writes[0], { type: 'pods', by: { metadata: { labels } } });
});

test('currentRevision advances once all pods are updated and available', (t) => {
  const current1 = (given: Given) => (decided(given).status() as any).currentRevision;
  t.is(current1({ pods: [...olds.slice(0, 2), '2 new ready'] }), old.metadata.name);
  t.is(current1({ pods: news }), current.metadata.name);
  t.is(current1({ pods: [...news.slice(1), '0 new late'], spec: { minReadySeconds: 5 } }), old.metadata.name);
  t.is(current1({ pods: news, spec: { updateStrategy: { type: 'OnDelete' } } }), current.metadata.name);
});

test('terminating pods count toward replicas, but not toward currentReplicas', (t) => {
  const status = decided({ pods: ['0 old ready', '1 old ready ending', '2 new unready'] }).status();
  t.deepEqual(status as any, {
    availableReplicas: 2,
    collisionCount: 0,
    currentReplicas: 1,
    currentRevision: old.metadata.name,
    observedGeneration: 1,
    readyReplicas: 2,
    replicas: 3,
    updateRevision: current.metadata.name,
    updatedReplicas: 1,
  });
});

const claims = { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: { accessModes: ['ReadWriteOnce'] } }] };
const aClaim = (more: object = {}): Map<string, OwnershipInfo> =>
  new Map([
    ['default/data-db-0', { key: 'default/data-db-0', namespace: 'default', uid: 'c', ...more } as OwnershipInfo],
  ]);
const setRef = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid: 'u', controller: true };
const podRef = { apiVersion: 'v1', kind: 'Pod', name: 'db-0', uid: 'uid-db-0', controller: true };

function writesOf(spec: object, known: Map<string, OwnershipInfo>, pods: readonly string[] = []) {
  const plan = decide(aSet({ replicas: 1, ...claims, ...spec }), [current], { pods: pods.map(aMember), claims: known });
  const writes = plan.steps!.flatMap((step) => ('write' in step ? step.write : [])) as any[];
  return { writes, text: textOf(plan.steps) };
}

const retention = (whenDeleted: string, whenScaled: string) => ({
  persistentVolumeClaimRetentionPolicy: { whenDeleted, whenScaled },
});

test('a PVC is created before its pod, and an existing one is reused', (t) => {
  const { writes, text } = writesOf({}, new Map());
  t.is(text, 'SuccessfulCreate; create db-0');
  t.like(writes[0].create, { metadata: { name: 'data-db-0', labels: { app: 'db' } } });
  t.is(writes[0].create.metadata.ownerReferences, undefined);
  t.deepEqual(writesOf({}, aClaim()), { writes: [], text: 'create db-0' });
});

test('a PVC that is being deleted blocks its pod', (t) => {
  t.is(writesOf({}, aClaim({ deletionTimestamp: '2026-01-01T00:00:00Z' })).text, 'FailedCreate');
  t.is(writesOf({}, aClaim({ ownerReferences: [{ ...podRef, uid: 'gone' }] })).text, 'FailedCreate');
});

test('the owner references of PVCs follow the retention policy', (t) => {
  const ofDeleted = writesOf(retention('Delete', 'Retain'), new Map()).writes[0].create;
  t.like(ofDeleted.metadata.ownerReferences[0], setRef);
  const references = (spec: object, known: Map<string, OwnershipInfo>) =>
    writesOf(spec, known, ['0 new ready']).writes.map(({ by }) => by.metadata.ownerReferences);
  const none = retention('Retain', 'Retain');
  t.like(references(retention('Delete', 'Retain'), aClaim())[0][0], setRef);
  t.deepEqual(references(none, aClaim({ ownerReferences: [setRef] })), [[{ $patch: 'delete', uid: 'u' }]]);
  t.deepEqual(references(retention('Delete', 'Delete'), aClaim({ ownerReferences: [setRef] })), []);
  const scaledDown = references(
    { ...retention('Delete', 'Delete'), replicas: 0 },
    aClaim({ ownerReferences: [setRef] }),
  );
  t.like(scaledDown[0][0], podRef);
  t.deepEqual(scaledDown[0][1], { $patch: 'delete', uid: 'u' });
  const stranger = { ...setRef, uid: 'stranger' };
  t.deepEqual(references(retention('Delete', 'Delete'), aClaim({ ownerReferences: [stranger] })), []);
});

test("a PVC's new controller follows its other owners", (t) => {
  const metadata = { ownerReferences: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'm', uid: 'other' }, podRef] };
  const [{ by }] = writesOf(retention('Delete', 'Delete'), aClaim(metadata), ['0 new ready']).writes;
  const patched = applyStrategicMergePatch(metadata, by.metadata, {
    fieldOf: () => ({ strategy: 'merge', mergeKey: 'uid' }),
  });
  t.deepEqual(
    patched.ownerReferences.map(({ uid }) => uid),
    ['other', 'u'],
  );
});

test('with whenScaled Delete, a pod owns its PVC before it is deleted, and scaling up reverts that', (t) => {
  const shrunk = decide(aSet({ replicas: 0, ...claims, ...retention('Retain', 'Delete') }), [current], {
    pods: [aMember('0 new ready')],
    claims: aClaim(),
  });
  const kinds = shrunk.steps!.flatMap((step) =>
    'write' in step && step.write.length > 0 ? 'write' : 'remove' in step && step.remove.length > 0 ? 'remove' : [],
  );
  t.deepEqual(kinds, ['write', 'remove']);
  const again = writesOf(retention('Retain', 'Delete'), aClaim({ ownerReferences: [podRef] }), ['0 new ready ending']);
  t.deepEqual(again.writes[0].by.metadata.ownerReferences, [{ $patch: 'delete', uid: 'uid-db-0' }]);
});

test('a pod that is stuck terminating emits an event with the cause and the remedies', (t) => {
  const { steps, requeueAtMs } = decided({ pods: ['0 new ready ending'] });
  t.is(textOf(steps), '');
  t.is(requeueAtMs, nowMs + 60_000);
  const later = decide(aSet(), [current], { pods: [aMember('0 new ready ending')], nowMs: nowMs + 60_000 });
  t.is(textOf(later.steps), 'PodNotEnding');
  t.regex(toldBy(later), /node n1 has not confirmed .*out-of-service:NoExecute, delete the node, or .* --force$/);
  const held = { ...aMember('0 new Succeeded ending'), finalizers: ['example.com/backup'] };
  const kept = decide(aSet(), [current], { pods: [held], nowMs: nowMs + 60_000 });
  t.is(toldBy(kept), 'Pod db-0 has terminated, but its deletion is blocked by finalizers: example.com/backup');
});

test('a PVC with another controller emits ConflictingController if the retention policy would delete it', (t) => {
  const stranger = aClaim({ ownerReferences: [{ ...setRef, kind: 'Backup', name: 'b', uid: 'stranger' }] });
  t.is(writesOf(retention('Retain', 'Delete'), stranger).text, 'ConflictingController; create db-0');
  t.is(writesOf(retention('Retain', 'Retain'), stranger).text, 'create db-0');
});

test('a set of two billion replicas creates one burst of pods, and updates none below a missing one', (t) => {
  const replicas = 2_000_000_000;
  const pods = ['0 old ready', '5000 old ready', `${replicas - 1} new ready`];
  const steps = decided({ pods, spec: { ...parallel, replicas } }).steps as any[];
  t.is(steps.flatMap((step) => step.create ?? []).length, 500);
  t.deepEqual(
    steps.flatMap((step) => step.remove ?? []),
    [],
  );
});
