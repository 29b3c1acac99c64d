/** The command's and the node's bookkeeping of faults, connected directly, with a fake kernel. */
import test from 'ava';
import { actionText, type TimedPodFault } from '../../../../chaos/actions.js';
import { parseAction } from '../../../../chaos/parse-action.js';
import { parsePlan } from '../../../../chaos/plan.js';
import { PodFaults } from '../../../../chaos/pod-faults.js';
import { type ClusterClient, ServerError } from '../../../../client/cluster-client.js';
import { type Injector, NodeFaults } from '../../../../features/pod-faults/node-faults.js';
import type { PodWorker } from '../../../../node-agent/pod/pod-worker.js';
import { activePodFaults, faultCondition } from '../../../../schemas/chaos/active-pod-faults.js';
import type { PodFaultAction } from '../../../../schemas/chaos/pod-faults-api.js';
import { NotFoundError } from '../../../../schemas/errors.js';
import { FAULT_CONDITION } from '../../../../schemas/messages/chaos.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';

interface Parameters {
  readonly pod: string;
  readonly node?: string;
  readonly uid: string;
  readonly id: string;
  readonly action?: PodFaultAction;
  readonly forMs?: string;
}

function setUp() {
  const clock = new ManualClock();
  const pods = Object.entries({ 'web-0': 'n1', 'web-1': 'n1', 'web-2': 'n2', db: 'n0' }).map(
    ([name, nodeName]) => ({ metadata: { namespace: 'shop', name, uid: name }, spec: { nodeName } }) as Pod,
  );
  const workers = pods.map((pod) => {
    const { uid } = pod.metadata;
    const state = { sandbox: { running: true }, runningIds: [uid], terminating: false, isStartingOrStopping: false };
    const report = (): void => {
      const condition = faultCondition(node.faults.listedFor(uid));
      Object.assign(pod, {
        status: { conditions: condition && [{ type: FAULT_CONDITION, status: 'True', ...condition }] },
      });
    };
    return { pod, uid, ...state, wake: (): void => void (node.reports && report()) };
  });
  const kernel = new Map<string, string>();
  const injectionOf = (id: string) => ({
    isActive: () => kernel.has(id),
    end: async () => ({ interruption: void kernel.delete(id) }),
  });
  const injector: Injector = {
    async inject({ uid }, id, { action }) {
      if (action === 'freeze' && [...kernel.values()].includes(`freeze ${uid}`)) throw new Error('already frozen');
      kernel.set(id, `${action} ${uid}`);
      return injectionOf(id);
    },
    adopt: async (_, id) => (kernel.has(id) ? injectionOf(id) : Promise.reject(new Error('no such table'))),
    removeUnknown: async (_, id) => void kernel.delete(id),
  };
  const startAgent = (): NodeFaults =>
    new NodeFaults({ clock, pods: () => workers as unknown as PodWorker[], event() {} }, injector);
  const node = { faults: startAgent(), losesResponses: false, isDeleted: false, reports: false };
  const client = {
    get: async (_: string, { fieldSelector }: { fieldSelector: string }) => ({
      items: pods.filter(({ metadata }) =>
        [`metadata.name=${metadata.name}`, 'status.phase=Running'].includes(fieldSelector),
      ),
    }),
    async json(_: string, __: string, { query }: { query: Parameters }) {
      const { pod, uid, id, action, forMs } = query;
      if (!pods.some(({ metadata }) => metadata.uid === uid) && (!query.node || node.isDeleted))
        throw new ServerError(new NotFoundError({ group: '', resource: 'pods', name: pod }).toStatus());
      const result = await node.faults.handle({
        pod: `shop/${pod}`,
        uid,
        id,
        fault: action && { action, forMs: Number(forMs) },
      });
      if (node.losesResponses) throw new Error('connection reset');
      return result;
    },
  };
  const command = new PodFaults(client as unknown as ClusterClient, 'shop', clock);
  const interruptions: string[] = [];
  const inject = (line: string) =>
    command.inject(parseAction(line) as TimedPodFault, { next: () => 0 }, (why) => interruptions.push(why));
  const pass = async (ms: number) => {
    await clock.advance(ms);
    await settle();
  };
  const listed = (pod: Pod) => activePodFaults(pod, clock.now());
  return {
    pods,
    workers,
    node,
    kernel,
    listed,
    startAgent,
    command,
    inject,
    interruptions,
    pass,
    inForce: () => [...kernel.values()],
  };
}

test('a fault is formatted as it is parsed, and an invalid one is refused', (t) => {
  for (const line of ['freeze pod a/b --for 5s', 'drop-packets pods a=b --node m1,m2 --rate 0.25 --for 5s'])
    t.is(actionText(parseAction(line)), line);
  for (const [line, message] of Object.entries({
    'freeze host h1 --for 5s': /write freeze pod/,
    'freeze pod a': /--for is missing/,
    'freeze pod a --for 0s': /at least 1s/,
    'freeze pod a --for 11m': /at most 10 minutes/,
    'isolate pod a --rate 1 --for 5s': /has no --rate/,
    'isolate pod a --for 5s --node': /--node takes/,
    'latency pod a --for 5s': /--by must be/,
    'latency pod a --by 11s --for 5s': /--by must be/,
    'delay deployment/a --for 5s': /use latency/,
    'drop-packets pod a --for 5s': /--rate must be/,
    'drop-packets pod a --rate 0 --for 5s': /--rate must be/,
  }))
    t.throws(() => parseAction(line), { message });
});

test('a fault strikes one match, all matches, or those of some nodes, and never none', async (t) => {
  const struck = async (selection: string) => (await setUp().inject(`isolate ${selection} --for 5s`)).name;
  t.is(await struck('pod web-*'), 'shop/web-0');
  t.is(await struck('pods *'), 'shop/web-0, shop/web-1, shop/web-2 and 1 more');
  t.is(await struck('pods web-* --node *'), 'shop/web-0, shop/web-1');
  t.is(await struck('pods web-* --node n0,n2'), 'shop/web-2');
  const { messages } = await setUp().inject('isolate pods web-* --node n2,typo --for 5s');
  t.deepEqual(messages, ['applied to shop/web-2', 'no pod matches on node typo']);
  for (const selection of ['pods cache', 'pods db --node n1', 'pods db --node n1,n2'])
    await t.throwsAsync(struck(selection), { message: /^no .* matches/ });
});

test('overlapping faults end separately, and only an outage counts a pod as down', async (t) => {
  const { pods, command, inject, pass, inForce, interruptions } = setUp();
  await inject('isolate pod web-0 --for 5s');
  await inject('drop-packets pod web-0 --rate 0.5 --for 9s');
  t.deepEqual(pods.map(command.isDown), [true, false, false, false]);
  await pass(5_000);
  t.deepEqual([inForce(), pods.some(command.isDown)], [['drop-packets web-0'], false]);
  await pass(4_000);
  t.deepEqual([inForce(), interruptions, command.isActive], [[], [], false]);
});

test('a fault that one pod refuses, or whose response is lost, fails and leaves nothing', async (t) => {
  const { workers, node, command, inject, inForce } = setUp();
  workers[1]!.terminating = true;
  await t.throwsAsync(inject('freeze pods web-* --for 5s'), { message: 'pod web-1: the pod is not running' });
  await command.endAll();
  node.losesResponses = true;
  await t.throwsAsync(inject('freeze pod db --for 5s'));
  t.deepEqual(inForce(), []);
});

test('a fault is not confirmed by an agent that has restarted or does not respond', async (t) => {
  const { node, startAgent, inject, pass, inForce, interruptions } = setUp();
  await inject('isolate pod db --for 1s');
  await inject('isolate pod db --for 2s');
  node.faults = startAgent();
  await pass(1_000);
  node.losesResponses = true;
  await pass(1_000);
  t.regex(interruptions.join(), /may have restarted,.*expires on its own/);
  t.deepEqual(inForce(), []);
});

test('the fault of a pod that is gone is confirmed only by the agent that applied it', async (t) => {
  const { pods, node, startAgent, inject, pass, interruptions } = setUp();
  for (const seconds of [1, 2, 3]) await inject(`isolate pod db --for ${seconds}s`);
  pods.pop();
  await pass(1_000);
  t.is(interruptions.length, 0);
  node.faults = startAgent();
  await pass(1_000);
  node.isDeleted = true;
  await pass(1_000);
  t.regex(interruptions.join(), /may have restarted,pod db: the pod and its node are gone$/);
});

test("a pod's UID does not let a client of another namespace end its fault", async (t) => {
  const { node, inForce } = setUp();
  await node.faults.handle({ pod: 'shop/db', uid: 'db', id: 'a', fault: { action: 'isolate', forMs: 1_000 } });
  await node.faults.handle({ pod: 'other/db', uid: 'db', id: 'a' });
  t.deepEqual(inForce(), ['isolate db']);
});

test("stopping a container ends only its pod's freeze, and stopping the agent ends all faults", async (t) => {
  const { node, inject, inForce } = setUp();
  for (const fault of ['freeze pod db', 'isolate pod db', 'freeze pod web-0']) await inject(`${fault} --for 5s`);
  node.faults.thaw('db');
  await settle();
  t.deepEqual(inForce(), ['isolate db', 'freeze web-0']);
  t.deepEqual([node.faults.isFrozen('db'), node.faults.isFrozen('web-0')], [false, true]);
  await node.faults.stop();
  t.deepEqual(inForce(), []);
});

test("a node accepts a retry, bounds a pod's faults, and removes abandoned ones", async (t) => {
  const { node, pass, inForce } = setUp();
  const start = (id: number, forMs = 1_000) =>
    node.faults.handle({ pod: 'shop/db', uid: 'db', id: String(id), fault: { action: 'isolate', forMs } });
  for (let id = 0; id < 32; id++) await start(id % 16);
  await t.throwsAsync(start(0, 2_000), { message: /another fault with the id 0/ });
  await t.throwsAsync(start(16), { message: /already has 16/ });
  await pass(61_000);
  t.deepEqual(inForce(), []);
  await t.notThrowsAsync(start(16));
});

test('a freeze defers starts in its own pod, and waits a limited time for those that have begun', async (t) => {
  const { workers, node, inject, pass, inForce } = setUp();
  const deferring = () => workers.map(({ uid }) => uid).filter((uid) => node.faults.defersStarts(uid));
  for (const worker of workers) worker.isStartingOrStopping = true;
  await inject('isolate pod db --for 1m');
  const accepted = inject('freeze pod web-0 --for 1m');
  const refused = t.throwsAsync(inject('freeze pod web-1 --for 1m'), { message: /still starting or stopping/ });
  await settle();
  t.deepEqual([inForce(), deferring()], [['isolate db'], ['web-0', 'web-1']]);
  workers[0]!.isStartingOrStopping = false;
  await pass(16_000);
  await Promise.all([accepted, refused]);
  t.deepEqual([inForce(), deferring()], [['isolate db', 'freeze web-0'], ['web-0']]);
  await pass(60_000);
  t.deepEqual(deferring(), []);
});

test('repeating the request for a fault that has ended does not report it as in force', async (t) => {
  const { faults } = setUp().node;
  const start = () => faults.handle({ pod: 'shop/db', uid: 'db', id: 'a', fault: { action: 'freeze', forMs: 1_000 } });
  await start();
  faults.thaw('db');
  await settle();
  await t.throwsAsync(start(), { message: /has ended/ });
});

test('a plan without a steady state lasts until its pod faults have ended', (t) => {
  t.is(parsePlan('steps: [{ after: 1s, do: freeze pod db --for 20s }, { do: kill pod web }]').forMs, 21_000);
});

test('a freeze can follow directly on another, but cannot overlap it', async (t) => {
  const { inject, pass, inForce, interruptions } = setUp();
  await inject('freeze pod db --for 5s');
  await t.throwsAsync(inject('freeze pod db --for 5s'), { message: /already frozen/ });
  await pass(4_900);
  await inject('freeze pod db --for 5s');
  await pass(4_900);
  t.deepEqual([inForce(), interruptions], [['freeze db'], []]);
});

test('a frozen pod counts as up again once a probe has restarted it, but an isolated one does not', async (t) => {
  const { pods, command, inject } = setUp();
  const withStatus = (pod: Pod, ready: boolean, restartCount: number) =>
    ({ ...pod, status: { containerStatuses: [{ name: 'main', ready, restartCount }] } }) as unknown as Pod;
  for (const [index, pod] of pods.entries()) pods[index] = withStatus(pod, index > 0, 1);
  for (const fault of ['freeze pods web-*', 'isolate pod db']) await inject(`${fault} --for 1m`);
  t.true(pods.every(command.isDown));
  t.deepEqual(
    pods.map((pod) => command.isDown(withStatus(pod, true, 2))),
    [true, false, false, true],
  );
});

test('a latency is no outage, and can follow directly on another, but cannot overlap it', async (t) => {
  const { pods, command, inject, pass, inForce } = setUp();
  await inject('latency pod/db --by 1s --for 5s');
  t.false(pods.some(command.isDown));
  await t.throwsAsync(inject('latency pod/db --by 2s --for 5s'), { message: /already has a latency/ });
  await pass(4_900);
  await inject('latency pod/db --by 2s --for 5s');
  t.deepEqual(inForce(), ['latency db']);
});

test('a pod lists its faults until they expire or are ended, also after their command has left', async (t) => {
  const { pods, node, command, inject, pass, listed } = setUp();
  const db = pods[3]!;
  node.reports = true;
  for (const fault of ['isolate pod/db --for 5s', 'freeze pod/db --for 1m']) await inject(fault);
  await command.leaveActive();
  t.like(listed(db), [{ description: 'isolated' }, { description: 'frozen' }]);
  await pass(5_000);
  t.like(activePodFaults(db, 0), { length: 1, 0: { action: 'freeze' } });
  await node.faults.handle({ pod: 'shop/db', uid: 'db', id: listed(db)[0]!.id });
  t.is(db.status?.conditions, undefined);
});

test('the next agent lists, and can end, only the network faults that the kernel still has', async (t) => {
  const { pods, workers, node, kernel, startAgent, inject, listed, inForce } = setUp();
  const db = pods[3]!;
  node.reports = true;
  for (const fault of ['isolate', 'freeze', 'drop-packets --rate 1']) await inject(`${fault} pod/db --for 1m`);
  const [isolation, , loss] = listed(db);
  kernel.delete(loss!.id);
  node.faults = startAgent();
  node.faults.adopt(workers[3] as unknown as PodWorker, listed(db));
  await settle();
  t.deepEqual(listed(db), [isolation]);
  await node.faults.handle({ pod: 'shop/db', uid: 'db', id: isolation!.id });
  t.deepEqual([listed(db), inForce()], [[], ['freeze db']]);
});
