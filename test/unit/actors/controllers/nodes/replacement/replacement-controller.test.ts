import test from 'ava';
import { NodeLifecycleController } from '../../../../../../actors/controllers/nodes/node-lifecycle-controller.js';
import { ReplacementController } from '../../../../../../actors/controllers/nodes/replacement/replacement-controller.js';
import { SilentNodes } from '../../../../../../actors/controllers/nodes/silent-nodes.js';
import type { Controller } from '../../../../../../runtime/reconcile/controller.js';
import {
  FAST_REPLACEMENT,
  type FastReplacement,
  MOVED_PODS_ANNOTATION,
} from '../../../../../../schemas/kinds/core/node-failure.js';
import { BUDGETS } from '../../../../../../schemas/kinds/policy/disruptions.js';
import type { Explanation } from '../../../../../../schemas/messages/placement.js';
import { controllerRef, type KubeObject } from '../../../../../../schemas/meta/object.js';
import { aBudget, anObject, inShop } from '../../../../../harness/fixtures/rehearsal-manifests.js';
import { aWatchingNode } from '../../../../../harness/fixtures/watching-node.js';
import { Stage } from '../../../../../harness/stage/controller-fakes.js';

const NODES = ['a', 'b', 'c', 'd', 'e'];
const POD_SPEC = { containers: [{ name: 'main', image: 'app:1' }], topologySpreadConstraints: [{ maxSkew: 1 }] };
const scored = (node: string, spread: number) => ({ node, parts: { PodTopologySpread: spread } });

/** Five nodes and the ReplicaSet `web`. The scheduler prefers `a` while that is Ready, and otherwise `e`. */
class Rack {
  readonly stage = new Stage();
  readonly silent = new Set<string>();
  dryRuns = 0;
  readonly #seenMs = new Map<string, number>();
  #controllers: Controller[] = [];

  async start(podNodes: readonly string[], setting: FastReplacement = 'on'): Promise<this> {
    const { store, clock } = this.stage;
    store.put('namespaces', anObject('v1', 'Namespace', { name: FAST_REPLACEMENT.namespace }));
    for (const name of NODES) this.report(name, 'True');
    const spec = { replicas: podNodes.length, template: { spec: POD_SPEC } };
    store.put('replicasets.apps', anObject('apps/v1', 'ReplicaSet', inShop('web'), { spec }));
    for (const node of podNodes) this.addPod(node);
    const heartbeats = {
      connectedSinceMs: clock.monotonic(),
      lastSeen: (node: string) => this.#seenMs.get(node),
      confirmSilent: async (nodes: readonly string[]) => new Set(nodes),
    };
    const silence = new SilentNodes();
    this.#controllers = [
      new NodeLifecycleController(heartbeats, silence, undefined, undefined, setting),
      new ReplacementController(setting, silence, async (key) => this.#explain(key)),
    ];
    for (const controller of this.#controllers) await this.stage.start(controller);
    await this.pass(1);
    return this;
  }

  /** With `hash`, the pod is of a later ReplicaSet of the same Deployment. */
  addPod(nodeName: string, hash?: string): void {
    const { store } = this.stage;
    const ownerReferences = [controllerRef(this.stage.get('replicasets.apps', 'shop', hash ? `web-${hash}` : 'web'))];
    const labels = { app: 'web', ...(hash && { 'pod-template-hash': hash }) };
    const metadata = { ...inShop(`web-${store.revision}`), labels, ownerReferences };
    const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
    store.put('pods', anObject('v1', 'Pod', metadata, { spec: { ...POD_SPEC, nodeName }, status }));
  }

  /** Writes a node's status as its agent does. */
  report(name: string, ready: string, lost: readonly string[] = [], mute: readonly string[] = []): void {
    const node = aWatchingNode(name, ready, { lost, mute });
    this.stage.store.put('nodes', { ...node, ...this.stage.get('nodes', undefined, name), status: node.status });
  }

  powerOff(...nodes: string[]): void {
    for (const name of nodes) this.silent.add(name);
    for (const name of NODES) if (!this.silent.has(name)) this.report(name, 'True', nodes);
  }

  powerOn(): void {
    this.silent.clear();
    for (const name of NODES) this.report(name, 'True');
  }

  /** Reconciles every key once a second. */
  async pass(seconds: number): Promise<void> {
    const { clock, client } = this.stage;
    for (let second = 0; second < seconds; second++) {
      clock.jump(1_000);
      for (const name of NODES) if (!this.silent.has(name)) this.#seenMs.set(name, clock.monotonic());
      for (const controller of this.#controllers)
        for (const key of this.#keysOf(controller)) await controller.reconcile(key, client as never);
    }
  }

  get evictedFrom(): string[] {
    const pods: KubeObject[] = this.stage.list('pods');
    return pods.filter(({ metadata }) => metadata.deletionTimestamp).map((pod) => pod['spec'].nodeName);
  }

  #keysOf(controller: Controller): string[] {
    const isOff = controller instanceof ReplacementController && controller['setting'] === 'off';
    return isOff ? ['*'] : ['*', ...NODES];
  }

  #explain(key: string): Explanation {
    this.dryRuns++;
    const { metadata, spec } = this.stage.store.of('pods').get(key)!;
    const isBack = this.stage.get('nodes', undefined, 'a').status.conditions[0].status === 'True';
    const now = isBack ? { best: [scored('a', 100)], runsOn: scored(spec.nodeName, 0) } : { best: [scored('e', 0)] };
    return { kind: 'explained', uid: metadata.uid, now } as never;
  }
}

test("a dead node's 100 pods are evicted at once, after one dry run, and despite their budget", async (t) => {
  const rack = await new Rack().start(Array(100).fill('a'));
  rack.stage.store.put(BUDGETS, { ...aBudget('web', { maxUnavailable: 0 }), status: { disruptionsAllowed: 0 } });
  rack.powerOff('a');
  await rack.pass(10);
  t.deepEqual(rack.evictedFrom, []);
  await rack.pass(1);
  t.deepEqual([rack.evictedFrom.length, rack.dryRuns], [100, 1]);
});

test('no pod moves early while most nodes are lost, but those of a minority do', async (t) => {
  const [most, few] = [await new Rack().start(NODES), await new Rack().start(NODES)];
  most.powerOff('a', 'b', 'c');
  few.powerOff('a', 'b');
  for (const rack of [most, few]) await rack.pass(60);
  t.deepEqual([most.evictedFrom, few.evictedFrom], [[], ['a', 'b']]);
});

test('the brake also counts the silent nodes that have no witness left', async (t) => {
  const rack = await new Rack().start(NODES);
  rack.silent.add('b').add('c');
  rack.powerOff('a');
  await rack.pass(60);
  t.deepEqual(rack.evictedFrom, []);
});

test('the pods of a node that still reports move only if it is NotReady and its neighbors have lost it', async (t) => {
  const [accused, unready, both] = await Promise.all([1, 2, 3].map(() => new Rack().start(NODES)));
  for (const rack of [accused!, both!]) for (const name of ['b', 'c']) rack.report(name, 'True', ['a']);
  for (const rack of [unready!, both!]) rack.report('a', 'False');
  for (const rack of [accused!, unready!, both!]) await rack.pass(60);
  t.deepEqual([accused!.evictedFrom, unready!.evictedFrom, both!.evictedFrom], [[], [], ['a']]);
});

test('a silent node that its neighbors still reach keeps its pods', async (t) => {
  const rack = await new Rack().start(NODES);
  rack.silent.add('a');
  await rack.pass(60);
  t.is(rack.stage.get('nodes', undefined, 'a').status.conditions[0].status, 'Unknown');
  t.deepEqual(rack.evictedFrom, []);
});

test('the setting is published, and no pod moves early while it is off', async (t) => {
  for (const setting of ['on', 'off'] as const) {
    const rack = await new Rack().start(NODES, setting);
    rack.powerOff('a');
    await rack.pass(60);
    const { annotations } = rack.stage.get('namespaces', undefined, FAST_REPLACEMENT.namespace).metadata;
    const expected = setting === 'on' ? ['on', ['a']] : [undefined, []];
    t.deepEqual([annotations?.[FAST_REPLACEMENT.annotation], rack.evictedFrom], expected);
  }
});

test('the setting is published as soon as its namespace exists', async (t) => {
  const stage = new Stage();
  const controller = new ReplacementController('on', new SilentNodes(), () => Promise.reject(new Error('unused')));
  await stage.start(controller);
  await stage.run(controller);
  stage.store.put('namespaces', anObject('v1', 'Namespace', { name: FAST_REPLACEMENT.namespace }));
  await stage.run(controller);
  t.deepEqual(stage.list('namespaces')[0].metadata.annotations, { [FAST_REPLACEMENT.annotation]: 'on' });
});

test('a pod moves back only within its budget, and no more pods than were moved away', async (t) => {
  const rack = await new Rack().start(['a', 'e']);
  const allow = (disruptionsAllowed: number) =>
    rack.stage.store.put(BUDGETS, { ...aBudget('web', { minAvailable: 2 }), status: { disruptionsAllowed } });
  allow(0);
  rack.powerOff('a');
  await rack.pass(15);
  rack.addPod('e');
  rack.powerOn();
  await rack.pass(120);
  t.deepEqual(rack.evictedFrom, ['a']);
  allow(5);
  await rack.pass(1);
  t.deepEqual(rack.evictedFrom, ['a', 'e']);
  rack.addPod('e');
  await rack.pass(60);
  t.deepEqual(rack.evictedFrom, ['a', 'e']);
  t.is(rack.stage.get('nodes', undefined, 'a').metadata.annotations?.[MOVED_PODS_ANNOTATION], undefined);
});

test('no pod moves back while its workload lacks a pod', async (t) => {
  const rack = await new Rack().start(['a', 'e']);
  rack.powerOff('a');
  await rack.pass(15);
  rack.powerOn();
  await rack.pass(120);
  t.deepEqual(rack.evictedFrom, ['a']);
});

test('a pod that is bound to a dead node after its last pod has moved is moved too', async (t) => {
  const rack = await new Rack().start(['a']);
  rack.powerOff('a');
  await rack.pass(15);
  rack.stage.queue.clear();
  rack.addPod('a');
  t.true(rack.stage.queue.has('a'));
  await rack.pass(1);
  t.deepEqual(rack.evictedFrom, ['a', 'a']);
});

test('a workload that was rolled out during the failure is spread again, after its rollout', async (t) => {
  const rack = await new Rack().start(['a', 'e']);
  const { store } = rack.stage;
  rack.powerOff('a');
  await rack.pass(15);
  const oldPods = [...store.of('pods').keys()];
  const spec = { replicas: 2, template: { spec: POD_SPEC } };
  store.put('replicasets.apps', anObject('apps/v1', 'ReplicaSet', inShop('web-new'), { spec }));
  for (const node of ['d', 'd']) rack.addPod(node, 'new');
  rack.powerOn();
  await rack.pass(120);
  t.deepEqual(rack.evictedFrom, ['a']);
  for (const key of oldPods) store.remove('pods', key);
  await rack.pass(1);
  t.deepEqual(rack.evictedFrom, ['d']);
});

test("one node's report that a dead node's pods answer delays their eviction, and two prevent it", async (t) => {
  const evictionsWith = async (dissenters: readonly string[]): Promise<string[][]> => {
    const rack = await new Rack().start(['a']);
    rack.powerOff('a');
    for (const name of dissenters) rack.report(name, 'True', [], ['a']);
    await rack.pass(55);
    const early = rack.evictedFrom;
    await rack.pass(15);
    return [early, rack.evictedFrom];
  };
  t.deepEqual(await evictionsWith(['e']), [[], ['a']]);
  t.deepEqual(await evictionsWith(['d', 'e']), [[], []]);
});
