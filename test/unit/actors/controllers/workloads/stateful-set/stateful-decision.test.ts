import test from 'ava';
import { decideStateful } from '../../../../../../actors/controllers/workloads/stateful-set/stateful-decision.js';
import { statefulPodsView } from '../../../../../../actors/controllers/workloads/stateful-set/stateful-pod.js';
import { statefulSet } from '../../../../../../schemas/kinds/apps/stateful-set.js';
import type { ControllerRevision, StatefulSet, OwnershipInfo } from '../../../../../../schemas/meta/object.js';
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
const news = ['0 new ready', '1 new ready', '2 new ready'];
const olds = ['0 old ready', '1 old ready', '2 old ready'];

const table: readonly [string, Given, string][] = [
  ['the first pod comes alone', {}, 'create db-0'],
  ['the next one when it is ready', { pods: ['0 new ready'] }, 'create db-1'],
  ['and not before', { pods: ['0 new unready'] }, ''],
  ['nor before minReadySeconds have passed', { pods: ['0 new late'], spec: { minReadySeconds: 5 } }, ''],
  ['a hole is filled first', { pods: ['0 new ready', '2 new ready'] }, 'create db-1'],
  ['a name is taken until its pod is gone', { pods: ['0 new ready ending'] }, ''],
  ['a failed pod makes room for itself', { pods: ['0 new Failed'] }, 'remove db-0'],
  ['but not before its time', { pods: ['0 new Failed'], waiting: ['db-0'] }, ''],
  ['so does one that succeeded', { pods: ['0 new Succeeded'] }, 'remove db-0'],
  ['with Parallel all come at once', { spec: parallel }, 'create db-0 db-1 db-2'],
  [
    'and nobody waits for another',
    { pods: ['0 new unready', '2 new Failed'], spec: parallel },
    'create db-1; remove db-2',
  ],
  ['ordinals may start elsewhere', { spec: { ordinals: { start: 5 }, replicas: 2 } }, 'create db-5'],

  [
    'the highest pod goes first when there are too many',
    { pods: [...news, '3 new ready', '4 new ready'] },
    'remove db-4',
  ],
  ['one at a time', { pods: [...news, '3 new ready', '4 new ready ending'] }, ''],
  ['one that does not serve waits for a lower one', { pods: [...news, '3 new unready', '4 new unready'] }, ''],
  ['but not one that cannot start', { pods: [...news, '3 new Crash', '4 new Crash'] }, 'remove db-4'],
  ['unless it is the lowest', { pods: [...news, '3 new ready', '4 new unready'] }, 'remove db-4'],
  ['none goes while a wanted one does not serve', { pods: ['0 new unready', ...news.slice(1), '3 new ready'] }, ''],
  [
    'with Parallel all go at once',
    { pods: [...news, '3 new ready', '4 new unready'], spec: parallel },
    'remove db-4 db-3',
  ],

  ['a rollout begins with the highest pod', { pods: olds }, 'remove db-2'],
  ['goes on when the new one is ready', { pods: [...olds.slice(0, 2), '2 new ready'] }, 'remove db-1'],
  ['and not before, with Parallel neither', { pods: [...olds.slice(0, 2), '2 new unready'], spec: parallel }, ''],
  ['it ends at the partition', { pods: ['0 old ready', '1 old ready', '2 new ready'], spec: partition(2) }, ''],
  ['OnDelete leaves it to people', { pods: olds, spec: { updateStrategy: { type: 'OnDelete' } } }, ''],
  ['an old pod that only runs unready is left alone', { pods: [...olds.slice(0, 2), '2 old unready'] }, ''],
  [
    'one that cannot start makes room for the mended template',
    { pods: [...olds.slice(0, 2), '2 old Crash'] },
    'ReplacingBrokenPod; remove db-2',
  ],
  ['but not below the partition', { pods: ['0 old Crash', ...olds.slice(1)], spec: partition(1) }, ''],
  ['nor where it is of the newest template itself', { pods: [...olds.slice(0, 2), '2 new Crash'] }, ''],
];

for (const [title, given, expected] of table)
  test(`StatefulSet: ${title}`, (t) => t.is(textOf(decided(given).steps), expected));

const toldBy = ({ steps = [] }: ReturnType<typeof decide>) =>
  steps.flatMap((step) => ('event' in step ? step.event.message : [])).join('; ');

const createdBy = (given: Given) => decided(given).steps!.flatMap((step) => ('create' in step ? step.create : []));

test('a pod below the partition comes back as it was, others as they shall be', (t) => {
  const [low] = createdBy({ pods: olds.slice(1), spec: partition(1) });
  const [high] = createdBy({ pods: [olds[0]!, olds[2]!], spec: partition(1) });
  t.deepEqual([low!.template.spec!.containers[0]!.image, high!.template.spec!.containers[0]!.image], ['old', 'x']);
  t.is(low!.labels!['controller-revision-hash'], old.metadata.name);
  t.is(high!.labels!['controller-revision-hash'], current.metadata.name);
  t.like(low, { name: 'db-0', distinguisher: '0', template: { spec: { hostname: 'db-0', subdomain: 'db' } } });
});

test('a lost label is written anew', (t) => {
  const pod = { ...aMember('0 new ready'), labels: { app: 'db' } };
  const plan = decide(aSet({ replicas: 1 }), [current], { pods: [pod] });
  const writes = plan.steps!.flatMap((step) => ('write' in step ? step.write : []));
  const labels = { 'statefulset.kubernetes.io/pod-name': 'db-0', 'apps.kubernetes.io/pod-index': '0' };
  t.like(writes[0], { type: 'pods', by: { metadata: { labels } } });
});

test('the status moves to the new revision when all pods have it and have been ready for long enough', (t) => {
  const current1 = (given: Given) => (decided(given).status() as any).currentRevision;
  t.is(current1({ pods: [...olds.slice(0, 2), '2 new ready'] }), old.metadata.name);
  t.is(current1({ pods: news }), current.metadata.name);
  t.is(current1({ pods: [...news.slice(1), '0 new late'], spec: { minReadySeconds: 5 } }), old.metadata.name);
  t.is(current1({ pods: news, spec: { updateStrategy: { type: 'OnDelete' } } }), current.metadata.name);
});

test('pods that end count as replicas, but not as those of a revision', (t) => {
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

test('a claim comes before its pod, and is used if it is there', (t) => {
  const { writes, text } = writesOf({}, new Map());
  t.is(text, 'SuccessfulCreate; create db-0');
  t.like(writes[0].create, { metadata: { name: 'data-db-0', labels: { app: 'db' } } });
  t.is(writes[0].create.metadata.ownerReferences, undefined);
  t.deepEqual(writesOf({}, aClaim()), { writes: [], text: 'create db-0' });
});

test('a claim that is going holds up its pod', (t) => {
  t.is(writesOf({}, aClaim({ deletionTimestamp: '2026-01-01T00:00:00Z' })).text, 'FailedCreate');
  t.is(writesOf({}, aClaim({ ownerReferences: [{ ...podRef, uid: 'gone' }] })).text, 'FailedCreate');
});

test('claims belong to whoever takes them along', (t) => {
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

test('a claim is written before the pod goes that takes it along, and comes back if the pod is wanted again', (t) => {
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

test('a pod that a silent node never ends is told of, with the ways out', (t) => {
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

test('a claim that somebody else controls is told of when its pod is made, as the retention policy has no say', (t) => {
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
