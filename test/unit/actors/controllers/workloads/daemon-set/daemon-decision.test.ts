import test from 'ava';
import type { NodeItem } from '../../../../../../actors/controllers/node-view.js';
import { decideDaemons } from '../../../../../../actors/controllers/workloads/daemon-set/daemon-decision.js';
import { podsView } from '../../../../../../actors/controllers/pod-view.js';
import { daemonSet } from '../../../../../../schemas/kinds/apps/daemon-set.js';
import { AGENT_OUTDATED } from '../../../../../../schemas/kinds/core/outdated-node.js';
import type { ControllerRevision, DaemonSet, Taint } from '../../../../../../schemas/meta/object.js';
import { aPod, nowMs, textOf } from '../workload-cases.js';

const GENERATION = 'deprecated.daemonset.template.generation';

function aDaemonSet(spec: object = {}, metadata: object = {}): DaemonSet {
  const template = { metadata: { labels: { app: 'logs' } }, spec: { containers: [{ name: 'c', image: 'x' }] } };
  const identity = { name: 'logs', namespace: 'default', uid: 'u', resourceVersion: '1', generation: 2 };
  const object = {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { ...identity, annotations: { [GENERATION]: '2' }, ...metadata },
    spec: { selector: { matchLabels: { app: 'logs' } }, template, ...spec },
  };
  daemonSet.applyDefaults(object as never);
  return object as unknown as DaemonSet;
}

const surge = { updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } };
const two = { updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 2 } } };
const half = { updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: '34%' } } };

/**
 * Parses `n1`, or `n1 NoSchedule` for a node with a taint of that effect. `n1 silent` has the unreachable taint that
 * the node controller adds when heartbeats stop. `n1 outdated` has an outdated agent.
 */
function aNode(text: string): NodeItem {
  const [name = '', effect] = text.split(' ');
  const unreachable: Taint = { key: 'node.kubernetes.io/unreachable', effect: 'NoSchedule' };
  if (effect === 'outdated') return { ...aNode(name), conditions: { [AGENT_OUTDATED]: 'True' } };
  const taints = effect === 'silent' ? [unreachable] : effect ? [{ key: 'k', effect }] : [];
  return { name, labels: {}, taints, conditions: {} } as unknown as NodeItem;
}

/** Parses a pod such as `n1 old ready`: the pod `n1-old` on node n1. */
function aDaemon(text: string) {
  const [node = '', age = '', ...words] = text.split(' ');
  const labels = { app: 'logs', 'pod-template-generation': age === 'new' ? '2' : '1' };
  const term = { matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] };
  const affinity = {
    nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term] } },
  };
  const pod = aPod(`${node}-${age}`, words, { node, metadata: { labels }, spec: { affinity } });
  return podsView.project(pod, `default/${pod.metadata.name}`)!;
}

interface Given {
  readonly nodes?: readonly string[];
  readonly pods?: readonly string[];
  readonly spec?: object;
  readonly metadata?: object;
  readonly owned?: readonly ControllerRevision[];
  /** Failed pods that are still in backoff. */
  readonly waiting?: readonly string[];
  readonly gone?: readonly string[];
}

function decided({
  nodes = ['n1', 'n2', 'n3'],
  pods = [],
  spec,
  metadata,
  owned = [],
  waiting = [],
  gone = [],
}: Given) {
  return decideDaemons({
    owner: aDaemonSet(spec, metadata),
    pods: pods.map(aDaemon),
    nodes: nodes.map(aNode),
    goneNodes: new Set(gone),
    revisions: { owned, isTaken: () => false },
    backoffUntilMs: new Map(waiting.map((name) => [`uid-${name}`, nowMs + 1_000])),
    nowMs,
  });
}

const olds = ['n1 old ready', 'n2 old ready', 'n3 old ready'];

const table: readonly [string, Given, string][] = [
  ['each node gets a pod', {}, 'create n1 n2 n3'],
  ['a node with a pod gets no second one', { pods: ['n1 new ready', 'n2 new unbound'] }, 'create n3'],
  [
    'a node with a NoSchedule taint gets no pod, but keeps an existing one',
    { nodes: ['n1 NoSchedule', 'n2 NoSchedule'], pods: ['n1 new ready'] },
    '',
  ],
  ['a node with a NoExecute taint loses its pod', { nodes: ['n1 NoExecute'], pods: ['n1 new ready'] }, 'remove n1-new'],
  ['a terminating pod blocks a new one on its node', { nodes: ['n1'], pods: ['n1 new ready ending'] }, ''],
  [
    'a terminating pod that has already failed does not block a new one',
    { nodes: ['n1'], pods: ['n1 new Failed ending'] },
    'create n1',
  ],
  ['a failed pod is deleted', { nodes: ['n1'], pods: ['n1 new Failed'] }, 'FailedDaemonPod; remove n1-new'],
  ['a failed pod is kept during its backoff', { nodes: ['n1'], pods: ['n1 new Failed'], waiting: ['n1-new'] }, ''],
  [
    'maxSurge does not bypass the backoff',
    { nodes: ['n1'], pods: ['n1 new Failed'], waiting: ['n1-new'], spec: surge },
    '',
  ],
  [
    'a pod that succeeded is replaced',
    { nodes: ['n1'], pods: ['n1 new Succeeded'] },
    'SucceededDaemonPod; remove n1-new',
  ],
  [
    'of two pods for a node, the bound one is kept',
    { nodes: ['n1'], pods: ['n1 new unbound', 'n1 old ready'] },
    'remove n1-new',
  ],
  [
    'an unbound pod for a deleted node is deleted',
    { nodes: [], pods: ['n9 new unbound'], gone: ['n9'] },
    'remove n9-new',
  ],
  ['a terminating DaemonSet creates no pods', { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } }, ''],
  ['an empty selector only emits SelectingAll', { spec: { selector: {} } }, 'SelectingAll'],

  ['a rollout replaces one pod', { pods: olds }, 'remove n1-old'],
  ['a rollout replaces up to maxUnavailable pods', { pods: olds, spec: two }, 'remove n1-old n2-old'],
  ['a maxUnavailable percentage is rounded up', { pods: olds, spec: half }, 'remove n1-old n2-old'],
  [
    'an unavailable old pod is replaced first and counts toward maxUnavailable',
    { pods: ['n1 old ready', 'n2 old unready', 'n3 old ready'] },
    'remove n2-old',
  ],
  ['a new pod that is not yet available blocks the rollout', { pods: ['n1 new unready', ...olds.slice(1)] }, ''],
  [
    'a rollout waits for minReadySeconds',
    { pods: ['n1 new late', ...olds.slice(1)], spec: { minReadySeconds: 5 } },
    '',
  ],
  ['a rollout waits for a terminating pod', { pods: ['n1 old ready ending', ...olds.slice(1)] }, ''],
  [
    'an unreachable node with an old pod does not block the rollout',
    { nodes: ['n1 silent', 'n2', 'n3'], pods: ['n1 old unready', ...olds.slice(1)] },
    'remove n2-old',
  ],
  [
    'an unreachable node with a new pod blocks the rollout',
    { nodes: ['n1 silent', 'n2', 'n3'], pods: ['n1 new unready', ...olds.slice(1)] },
    '',
  ],
  ['an outdated node keeps its old pod', { nodes: ['n1 outdated', 'n2', 'n3'], pods: olds }, 'remove n2-old'],
  [
    'an outdated node whose new pod waits does not block the rollout',
    { nodes: ['n1 outdated', 'n2', 'n3'], pods: ['n1 new unready', ...olds.slice(1)] },
    'remove n2-old',
  ],
  ['with OnDelete nothing is replaced', { pods: olds, spec: { updateStrategy: { type: 'OnDelete' } } }, ''],

  ['with maxSurge, a new pod is created alongside an old one', { pods: olds, spec: surge }, 'create n1'],
  [
    'with maxSurge, an unavailable old pod gets its replacement at once',
    { pods: ['n1 old ready', 'n2 old unready', 'n3 old ready'], spec: surge },
    'create n2 n1',
  ],
  [
    'with maxSurge, the old pod is kept until the new one is available',
    { pods: [...olds, 'n1 new unready'], spec: surge },
    '',
  ],
  [
    'with maxSurge, the old pod is deleted once the new one is available',
    { pods: [...olds, 'n1 new ready'], spec: surge },
    'remove n1-old',
  ],
  [
    'with maxSurge, an unavailable old pod is deleted before the new one is available',
    { nodes: ['n1'], pods: ['n1 old unready', 'n1 new unready'], spec: surge },
    'remove n1-old',
  ],
  [
    'with maxSurge, the unready one of two old pods is deleted before a new pod is created',
    { nodes: ['n1'], pods: ['n1 bad unready', 'n1 old ready'], spec: surge },
    'remove n1-bad',
  ],
  [
    'with maxSurge, a terminating pod is replaced at once',
    { nodes: ['n1'], pods: ['n1 new ready ending'], spec: surge },
    'create n1',
  ],
  [
    'with maxSurge, an old pod on an ineligible node is kept while the new pod elsewhere is unready',
    { nodes: ['n1 NoSchedule', 'n2'], pods: ['n1 old ready', 'n2 new unready'], spec: surge },
    '',
  ],
  [
    'with maxSurge, an old pod on an ineligible node is deleted once the new pod elsewhere is ready',
    { nodes: ['n1 NoSchedule', 'n2'], pods: ['n1 old ready', 'n2 new ready'], spec: surge },
    'remove n1-old',
  ],
];

for (const [title, given, expected] of table)
  test(`DaemonSet: ${title}`, (t) => t.is(textOf(decided(given).steps), expected));

test('a pod is created for its node, with the DaemonSet tolerations and the revision labels', (t) => {
  const { steps = [] } = decided({ nodes: ['n1'], spec: {} });
  const [write, create] = [steps.find((step) => 'write' in step), steps.find((step) => 'create' in step)];
  const revision = (write as any).write[0].create;
  const [draft] = (create as any).create;
  t.is(draft.node, 'n1');
  t.deepEqual(draft.labels, {
    'controller-revision-hash': revision.metadata.labels['controller-revision-hash'],
    'pod-template-generation': '2',
  });
  const shown = draft.template.spec.tolerations.map(({ key, effect }: any) => `${key.split('/')[1]} ${effect}`);
  t.deepEqual(shown, [
    'not-ready NoExecute',
    'unreachable NoExecute',
    'disk-pressure NoSchedule',
    'memory-pressure NoSchedule',
    'pid-pressure NoSchedule',
    'unschedulable NoSchedule',
  ]);
});

test('the status counts each node by its oldest pod, and keeps conditions written by others', (t) => {
  const conditions = [{ type: 'Mine', status: 'True' }];
  const given = {
    nodes: ['n1', 'n2', 'n3', 'n4 NoSchedule'],
    pods: ['n1 new ready', 'n2 old unready', 'n4 old ready'],
  };
  const owner = aDaemonSet();
  const seen = {
    owner: { ...owner, status: { conditions } } as never,
    pods: given.pods.map(aDaemon),
    nodes: given.nodes.map(aNode),
    goneNodes: new Set<string>(),
    revisions: { owned: [], isTaken: () => false },
    backoffUntilMs: new Map(),
    nowMs,
  };
  t.deepEqual(decideDaemons(seen).status() as any, {
    conditions,
    currentNumberScheduled: 2,
    desiredNumberScheduled: 3,
    numberAvailable: 1,
    numberMisscheduled: 1,
    numberReady: 1,
    numberUnavailable: 2,
    observedGeneration: 2,
    updatedNumberScheduled: 1,
  });
});

test('a pod with the current generation but another revision is replaced, unless that revision is gone', (t) => {
  const { steps = [] } = decided({});
  const made = (steps.find((step) => 'write' in step) as any).write[0].create;
  const labels = { 'controller-revision-hash': 'former' };
  const former = { ...made, data: {}, revision: 0, metadata: { ...made.metadata, name: 'logs-former', labels } };
  const does = (owned: readonly ControllerRevision[]) => {
    const pods = ['n1 new ready', 'n2 new ready'].map(aDaemon);
    const left = { ...pods[0]!, labels: { ...pods[0]!.labels, ...labels } };
    const nodes = ['n1', 'n2'].map(aNode);
    const revisions = { owned, isTaken: () => false };
    const facts = { nodes, revisions, goneNodes: new Set<string>(), backoffUntilMs: new Map(), nowMs };
    return textOf(decideDaemons({ owner: aDaemonSet(), pods: [left, pods[1]!], ...facts }).steps);
  };
  // The revision is left over from an earlier DaemonSet with the same name.
  t.is(does([former, made]), 'remove n1-new');
  t.is(does([made]), '');
});

test('of two identical revisions the newer is kept: pods are relabelled, then the older is deleted', (t) => {
  const { steps = [] } = decided({});
  const made = (steps.find((step) => 'write' in step) as any).write[0].create;
  const revisionOf = (name: string, revision: number) =>
    ({
      ...made,
      revision,
      metadata: { ...made.metadata, name, labels: { 'controller-revision-hash': name } },
    }) as ControllerRevision;
  const pod = { ...aDaemon('n1 new ready'), labels: { app: 'logs', 'controller-revision-hash': 'a' } };
  const plan = decideDaemons({
    owner: aDaemonSet(),
    pods: [pod],
    nodes: [aNode('n1')],
    goneNodes: new Set(),
    revisions: { owned: [revisionOf('a', 1), revisionOf('b', 2)], isTaken: () => false },
    backoffUntilMs: new Map(),
    nowMs,
  });
  const writes = plan.steps!.flatMap((step) => ('write' in step ? step.write : []));
  t.like(writes[0], { type: 'pods', by: { metadata: { labels: { 'controller-revision-hash': 'b' } } } });
  t.is((writes[1] as any).remove.metadata.name, 'a');
  t.is(writes.length, 2);
  t.is(textOf(plan.steps), '');
});
