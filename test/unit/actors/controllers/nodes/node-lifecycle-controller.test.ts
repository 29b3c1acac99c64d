import test from 'ava';
import { NodeLifecycleController } from '../../../../../actors/controllers/nodes/node-lifecycle-controller.js';
import { SilentNodes } from '../../../../../actors/controllers/nodes/silent-nodes.js';
import { TaintEvictionController } from '../../../../../actors/controllers/nodes/taint-eviction-controller.js';
import { RELEASE_TAINT } from '../../../../../schemas/kinds/core/node-failure.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const aNode = (name: string, ready = 'True', spec = {}) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name },
  spec,
  status: {
    conditions: [{ type: 'Ready', status: ready, reason: 'KubeletReady', lastTransitionTime: '2026-01-01T00:00:00Z' }],
  },
});
const aPod = (name: string, spec = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default' },
  spec: { nodeName: 'n1', ...spec },
  status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
});
const effects = (stage: Stage, name: string) =>
  (stage.get('nodes', undefined, name).spec.taints ?? []).map(({ key, effect }: any) => `${key}:${effect}`);

const watchOver = async (...names: string[]) => {
  const stage = new Stage();
  const seen = new Map<string, number>();
  const answering = new Set<string>();
  const heartbeats = {
    connectedSinceMs: 0,
    lastSeen: (node: string) => seen.get(node),
    confirmSilent: async (nodes: readonly string[]) => {
      const silent = nodes.filter((node) => !answering.has(node));
      for (const node of nodes) if (answering.has(node)) seen.set(node, stage.clock.monotonic());
      return new Set(silent);
    },
  };
  let controller!: NodeLifecycleController;
  /** Starts a controller. A second call simulates a failover to another host, with no prior state. */
  const begin = async () => {
    controller = new NodeLifecycleController(heartbeats, new SilentNodes());
    heartbeats.connectedSinceMs = stage.clock.monotonic();
    await stage.start(controller);
    await stage.run(controller);
  };
  for (const name of names) stage.store.put('nodes', aNode(name));
  await begin();
  /** Advances time, with heartbeats from these nodes only. */
  const pass = async (seconds: number, ...heard: string[]) => {
    for (let i = 0; i < seconds; i += 5) {
      stage.clock.jump(5_000);
      for (const name of heard) seen.set(name, stage.clock.monotonic());
      stage.queue.add('*');
      await stage.run(controller);
    }
  };
  return { stage, begin, run: () => stage.run(controller), pass, answering };
};

test('a silent node becomes Unknown and unreachable after the grace period, and its pods unready', async (t) => {
  const { stage, pass } = await watchOver('n1', 'n2', 'n3');
  stage.store.put('pods', aPod('web'));
  await pass(20, 'n2', 'n3');
  t.deepEqual(effects(stage, 'n1'), []);
  await pass(10, 'n2', 'n3');
  const ready = stage.get('nodes', undefined, 'n1').status.conditions[0];
  t.like(ready, { status: 'Unknown', reason: 'NodeStatusUnknown', message: 'Kubelet stopped posting node status.' });
  t.deepEqual(effects(stage, 'n1'), [
    'node.kubernetes.io/unreachable:NoSchedule',
    'node.kubernetes.io/unreachable:NoExecute',
  ]);
  t.deepEqual(effects(stage, 'n2'), []);
  t.is(stage.get('pods', 'default', 'web').status.conditions[0].status, 'False');
  t.deepEqual(stage.messages, ['NodeNotReady: Node n1 status is now: NodeNotReady', 'NodeNotReady: Node is not ready']);
  // The node sends heartbeats again and reports Ready.
  stage.store.put('nodes', { ...stage.get('nodes', undefined, 'n1'), status: aNode('n1').status });
  await pass(5, 'n1', 'n2', 'n3');
  t.deepEqual(effects(stage, 'n1'), []);
});

test('a node whose heartbeats are lost stays Ready while it answers a direct probe', async (t) => {
  const { stage, pass, answering } = await watchOver('n1', 'n2', 'n3');
  answering.add('n1');
  await pass(120, 'n2', 'n3');
  t.deepEqual(effects(stage, 'n1'), []);
  t.is(stage.get('nodes', undefined, 'n1').status.conditions[0].status, 'True');
  answering.clear();
  await pass(60, 'n2', 'n3');
  t.is(effects(stage, 'n1').length, 2);
});

test('a node that is in contact again loses its unreachable taints while it waits to register', async (t) => {
  const { stage, pass } = await watchOver('n1', 'n2', 'n3');
  await pass(30, 'n2', 'n3');
  t.is(effects(stage, 'n1').length, 2);
  await pass(5, 'n1', 'n2', 'n3');
  t.is(stage.get('nodes', undefined, 'n1').status.conditions[0].status, 'Unknown');
  t.deepEqual(effects(stage, 'n1'), []);
});

test('a node that reports Ready again is not marked Unknown before its next heartbeat arrives', async (t) => {
  const { stage, pass, run } = await watchOver('n1', 'n2', 'n3');
  await pass(30, 'n2', 'n3');
  t.is(effects(stage, 'n1').length, 2);
  const events = stage.messages.length;
  stage.store.put('nodes', { ...stage.get('nodes', undefined, 'n1'), status: aNode('n1').status });
  await run();
  t.is(stage.get('nodes', undefined, 'n1').status.conditions[0].status, 'True');
  t.deepEqual(effects(stage, 'n1'), []);
  t.is(stage.messages.length, events);
  // The node fails again before any of its heartbeats has arrived.
  await pass(30, 'n2', 'n3');
  t.is(effects(stage, 'n1').length, 2);
});

test('no node is tainted while more than 55% of the nodes are silent, even after a controller failover', async (t) => {
  const { stage, begin, pass } = await watchOver('n1', 'n2', 'n3');
  await pass(60, 'n3');
  t.is(stage.get('nodes', undefined, 'n1').status.conditions[0].status, 'Unknown');
  t.deepEqual([...effects(stage, 'n1'), ...effects(stage, 'n2')], []);
  await begin();
  t.deepEqual([...effects(stage, 'n1'), ...effects(stage, 'n2')], []);
  await pass(60, 'n3');
  t.deepEqual([...effects(stage, 'n1'), ...effects(stage, 'n2')], []);
  // Once n2 is back, only one node of three is silent. The previous controller already marked it Unknown.
  await begin();
  await pass(25, 'n2', 'n3');
  t.is(effects(stage, 'n1').length, 2);
  await begin();
  t.is(effects(stage, 'n1').length, 2);
});

test('time during which the controller was paused does not count toward the grace period', async (t) => {
  const { stage, pass } = await watchOver('n1', 'n2', 'n3');
  await pass(20, 'n1', 'n2', 'n3');
  stage.clock.jump(3_600_000);
  await pass(20, 'n2', 'n3');
  t.is(stage.get('nodes', undefined, 'n1').status.conditions[0].status, 'True');
});

test('cordoned and not-ready nodes get their taints, and other taints are kept', async (t) => {
  const { stage, run } = await watchOver();
  const taints = [{ key: 'mine', effect: 'NoSchedule' }];
  stage.store.put('nodes', aNode('n1', 'False', { unschedulable: true, taints }));
  await run();
  t.deepEqual(effects(stage, 'n1').sort(), [
    'mine:NoSchedule',
    'node.kubernetes.io/not-ready:NoExecute',
    'node.kubernetes.io/not-ready:NoSchedule',
    'node.kubernetes.io/unschedulable:NoSchedule',
  ]);
  stage.store.put('nodes', aNode('n1', 'True', { taints: stage.get('nodes', undefined, 'n1').spec.taints }));
  await run();
  t.deepEqual(effects(stage, 'n1'), ['mine:NoSchedule']);
});

const leaving = test.macro(async (t, timeAdded?: string) => {
  const stage = new Stage();
  const silence = new SilentNodes();
  const controller = new TaintEvictionController(silence);
  const tolerating = (tolerationSeconds?: number) => ({
    tolerations: [{ key: 'k', operator: 'Exists', effect: 'NoExecute', tolerationSeconds }],
  });
  stage.store.put('pods', aPod('now'));
  stage.store.put('pods', aPod('later', tolerating(300)));
  stage.store.put('pods', aPod('never', tolerating()));
  await stage.start(controller);
  stage.store.put('nodes', aNode('n1', 'True', { taints: [{ key: 'k', effect: 'NoExecute', timeAdded }] }));
  await stage.run(controller);
  const going = () =>
    stage
      .list('pods')
      .filter(({ metadata }) => metadata.deletionTimestamp)
      .map(({ metadata }) => metadata.name);
  t.deepEqual(going(), ['now']);
  t.deepEqual(
    stage.outcomes.find(({ kind }) => kind === 'again'),
    { kind: 'again', afterMs: 300_000 },
  );
  t.true(stage.client.calls.includes('evict(DeletionByTaintManager) pods default/now'));
  t.deepEqual(stage.messages, ['TaintManagerEviction: Marking for deletion Pod default/now']);
  stage.clock.jump(300_000);
  silence.set(new Set(['n1']), new Set());
  stage.queue.add('n1');
  await stage.run(controller);
  t.deepEqual(going(), ['now']);
  silence.set(new Set(), new Set());
  stage.queue.add('n1');
  await stage.run(controller);
  t.deepEqual(going(), ['now', 'later']);
  // A replacement pod on the same node gets the full tolerationSeconds, however long it was pending. Otherwise pods
  // would be evicted and replaced in an endless loop.
  const next = aPod('next', tolerating(300));
  const scheduled = { type: 'PodScheduled', status: 'True', lastTransitionTime: '2026-06-01T00:05:00Z' };
  stage.store.put('pods', { ...next, status: { ...next.status, conditions: [scheduled] } });
  await stage.run(controller);
  t.deepEqual(going(), ['now', 'later']);
  t.deepEqual(stage.outcomes.at(-1), { kind: 'again', afterMs: 300_000 });
});

test('a NoExecute taint evicts pods at once, after their tolerationSeconds, or never', leaving, '2026-06-01T00:00:00Z');
test('without timeAdded, as from kubectl taint, tolerationSeconds count from when the taint is first seen', leaving);

test('a silent node is checked when its grace period ends, not at the next periodic check', async (t) => {
  const { stage, pass, run } = await watchOver('n1', 'n2', 'n3');
  await pass(15, 'n2', 'n3');
  stage.clock.jump(3_000);
  stage.queue.add('*');
  await run();
  t.deepEqual(stage.outcomes.at(-1), { kind: 'again', afterMs: 2_001 });
});

test("a release ends when the node is Ready again, but an administrator's out-of-service taint stays", async (t) => {
  const { stage, run } = await watchOver('n1', 'n2', 'n3');
  stage.store.put('nodes', aNode('n1', 'True', { taints: [RELEASE_TAINT] }));
  stage.store.put('nodes', aNode('n2', 'False', { taints: [RELEASE_TAINT] }));
  stage.store.put('nodes', aNode('n3', 'True', { taints: [{ ...RELEASE_TAINT, value: 'nodeshutdown' }] }));
  await run();
  const isReleased = (name: string) => effects(stage, name).includes(`${RELEASE_TAINT.key}:NoExecute`);
  t.deepEqual(['n1', 'n2', 'n3'].map(isReleased), [false, true, true]);
});
