import test, { type ExecutionContext } from 'ava';
import { findInContainer } from '../../../../../features/problems/finder/container-findings.js';
import { ProblemFinder } from '../../../../../features/problems/finder/problem-finder.js';
import { findPodsOfRemovedNodes } from '../../../../../features/problems/finder/waiting-pods.js';
import { findWaitingPods } from '../../../../../features/problems/finder/waiting-pods.js';
import { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import { RELEASE_TAINT } from '../../../../../schemas/kinds/core/node-failure.js';
import { DIRECTORY_NODES, DIRECTORY_PROVISIONER } from '../../../../../schemas/kinds/storage/directory-volumes.js';
import { PROVISIONED_BY } from '../../../../../schemas/kinds/storage/volume-annotations.js';
import type { KubeObject, PodSpec } from '../../../../../schemas/meta/object.js';
import { anObject, aVolume, inShop, localTo, mounting } from '../../../../harness/fixtures/rehearsal-manifests.js';
import { aWatchingNode } from '../../../../harness/fixtures/watching-node.js';
import { namespaces, startStage } from '../../../../harness/stage/stage.js';

const dead = aWatchingNode('a', 'Unknown');
const released = { ...dead, spec: { taints: [RELEASE_TAINT] } };

function aPod(name: string, kind: string, spec: Partial<PodSpec> = {}): KubeObject {
  const ownerReferences = [{ apiVersion: 'apps/v1', kind, name, uid: name, controller: true }];
  const containers = [{ name: 'main', image: 'app:1' }];
  return anObject('v1', 'Pod', { ...inShop(name), ownerReferences }, { spec: { nodeName: 'a', containers, ...spec } });
}

function aBuiltInVolume(name: string): KubeObject[] {
  const [volume, claim] = aVolume(name, localTo('a'));
  volume!.metadata.annotations = { [PROVISIONED_BY]: DIRECTORY_PROVISIONER, [DIRECTORY_NODES]: 'a' };
  return [volume!, claim!];
}

/** Returns the problems with this reason, some time after the objects were created. */
async function findProblems(t: ExecutionContext, reason: string, objects: readonly KubeObject[], afterMs = 120_000) {
  const { controlPlane, clock, container } = await startStage();
  t.teardown(() => controlPlane.stop());
  await controlPlane.ensure(namespaces('shop'));
  await controlPlane.ensure([anObject('v1', 'ServiceAccount', inShop('default')), ...objects]);
  const later = {
    now: () => clock.now() + afterMs,
    monotonic: () => clock.monotonic(),
    after: clock.after.bind(clock),
  };
  const finder = new ProblemFinder({
    caches: controlPlane.caches,
    kinds: container.resolve(KindCatalog),
    clock: later,
  });
  const { problems } = await finder.find({ mayList: async () => true });
  return problems.map(({ problem }) => problem).filter((problem) => problem.reason === reason);
}

test("a StatefulSet's pod waits for the release of a dead machine, and a stateless pod does not", async (t) => {
  const pods = [aPod('db', 'StatefulSet'), aPod('web', 'ReplicaSet')];
  const problems = await findProblems(t, 'WaitsForMachine', [dead, ...pods]);
  t.deepEqual(
    problems.map(({ owner, command }) => [owner.name, command]),
    [['db', 'troupe machines release a']],
  );
  t.deepEqual(await findProblems(t, 'WaitsForMachine', [released, ...pods]), []);
});

test('a pod does not wait for a machine that has lost only its agent', async (t) => {
  const objects = [dead, aWatchingNode('b', 'True', { mute: ['a'] }), aPod('db', 'StatefulSet')];
  t.deepEqual(await findProblems(t, 'WaitsForMachine', objects), []);
});

test('one node does not hide a waiting pod whose machine two others have lost', async (t) => {
  const witnesses = ['c', 'd'].map((name) => aWatchingNode(name, 'True', { lost: ['a'] }));
  const objects = [dead, aWatchingNode('b', 'True', { mute: ['a'] }), ...witnesses, aPod('db', 'StatefulSet')];
  t.is((await findProblems(t, 'WaitsForMachine', objects)).length, 1);
});

test('a pod with a built-in volume is offered the release, and its successor the restore', async (t) => {
  const pod = aPod('db', 'ReplicaSet', mounting('data'));
  const [before] = await findProblems(t, 'WaitsForMachine', [dead, ...aBuiltInVolume('data'), pod]);
  t.is(before?.command, 'troupe machines release a');
  t.regex(before!.cause, /waits for machine a.*the data of shop\/data/);
  const successor = aPod('db', 'ReplicaSet', { ...mounting('data'), nodeName: '' });
  const [after] = await findProblems(t, 'WaitsForMachine', [released, ...aBuiltInVolume('data'), successor]);
  t.is(after?.command, 'troupe volume restore shop/data --node OTHER_NODE');
});

test('a lost neighbor is a problem of its watcher only if it is Ready, and only after a minute', async (t) => {
  const watcher = aWatchingNode('b', 'True', { lost: ['a'] });
  const nodes = [aWatchingNode('a', 'True'), watcher];
  const problems = await findProblems(t, 'NeighborUnreachable', nodes);
  t.deepEqual(
    problems.map(({ owner }) => owner.name),
    ['b'],
  );
  t.regex(problems[0]!.cause, /no answer from a/);
  t.deepEqual(await findProblems(t, 'NeighborUnreachable', nodes, 30_000), []);
  t.deepEqual(await findProblems(t, 'NeighborUnreachable', [dead, watcher]), []);
});

test('a pod that must not run twice waits for the release of a dead machine', async (t) => {
  const pod = aPod('till', 'ReplicaSet');
  pod.metadata.annotations = { 'troupe.dev/no-spare': 'true' };
  const [problem] = await findProblems(t, 'WaitsForMachine', [dead, pod]);
  t.is(problem?.command, 'troupe machines release a');
});

test('a terminating pod waits for the release only if a Recreate rollout waits for it', async (t) => {
  const countWaiting = async (strategy: string, setReplicas: number, deletionTimestamp?: string) => {
    const pod = aPod('till', 'ReplicaSet');
    Object.assign(pod.metadata, { deletionTimestamp });
    const owners: Record<string, object> = {
      'replicasets.apps': { metadata: { ...pod.metadata, uid: 'till' }, spec: { replicas: setReplicas } },
      'deployments.apps': { metadata: { uid: 'till' }, spec: { replicas: 1, strategy: { type: strategy } } },
    };
    const scope = {
      listLookup: async () => [
        { name: 'a', object: { ...dead, metadata: { name: 'a', creationTimestamp: '2026-01-01T00:00:00Z' } } },
      ],
      list: async () => [{ object: pod }],
      lookup: async (type: string) => owners[type],
    };
    return (await findWaitingPods(scope as never)).length;
  };
  t.is(await countWaiting('Recreate', 1), 1);
  t.is(await countWaiting('Recreate', 0, '2026-01-01T00:00:00Z'), 1);
  t.is(await countWaiting('Recreate', 1, '2026-01-01T00:00:00Z'), 0);
  t.is(await countWaiting('RollingUpdate', 0, '2026-01-01T00:00:00Z'), 0);
});

test('a problem names every machine that the pods of its owner wait for', async (t) => {
  const [first, second] = [aPod('db', 'StatefulSet'), aPod('db', 'StatefulSet', { nodeName: 'b' })];
  second.metadata.name = 'db-1';
  const [problem] = await findProblems(t, 'WaitsForMachine', [dead, aWatchingNode('b', 'Unknown'), first, second]);
  t.regex(problem!.cause, /machine a,.* Other pods wait for b\.$|machine b,.* Other pods wait for a\.$/);
});

test('a container that outages of its node have killed is not in a crash loop', (t) => {
  const at = (minute: number) => `2026-01-01T00:0${minute}:00Z`;
  const terminated = { exitCode: 137, startedAt: at(2), finishedAt: at(3) };
  const state = { running: { startedAt: at(4) } };
  const status = { name: 'main', ready: true, restartCount: 2, state, lastState: { terminated } };
  const reasonsWithSandboxFrom = (minute: number) => {
    const conditions = [{ type: 'PodReadyToStartContainers', status: 'True', lastTransitionTime: at(minute) }];
    const pod = { ...aPod('db', 'StatefulSet'), status: { conditions, startTime: at(0) } };
    return findInContainer(pod as never, { name: 'main' }, status as never).map(({ reason }) => reason);
  };
  t.deepEqual(reasonsWithSandboxFrom(4), []);
  t.deepEqual(reasonsWithSandboxFrom(1), ['CrashLoop']);
});

test('a pod that shows Running on a node that has been removed is a problem', async (t) => {
  const entryOf = (pod: KubeObject) => ({
    object: pod,
    ties: pod.metadata,
    fields: { 'spec.nodeName': 'a', 'status.phase': 'Running' },
  });
  const pods = [aPod('db', 'StatefulSet'), aPod('agent', 'DaemonSet')].map(entryOf);
  const find = (...nodes: string[]) =>
    findPodsOfRemovedNodes(
      {
        load: async () => new Map(nodes.map((name) => [name, {}])),
        list: async () => pods,
      } as never,
      0,
    );
  t.deepEqual(await find('a'), []);
  t.deepEqual(
    (await find('b')).map(([{ object }]) => object.metadata.name),
    ['db'],
  );
});
