import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import test from 'ava';
import { nodeAskSubject } from '../../../../bus/subjects.js';
import { InstanceFence } from '../../../../node-agent/node/instance-fence.js';
import { conditionOf } from '../../../../schemas/meta/conditions.js';
import { settle } from '../../../harness/stage/manual-clock.js';
import { type LinkStage, startLinkStage } from '../../actors/node-links/link-stage.js';

const ask = { id: '', address: 'node', method: 'killActor', message: {}, budgetMs: 1_000, from: 'system' } as const;
const kill = ({ bus }: LinkStage) => bus.ask(nodeAskSubject('node-a'), ask);
const machineOf = ({ fleet }: LinkStage) => fleet.machines.get('node-a')!;
const workerOf = (stage: LinkStage) => [...machineOf(stage).agent.pods][0];

async function pass({ clock }: LinkStage, ms: number): Promise<void> {
  for (let leftMs = ms; leftMs > 0; leftMs -= 50) await clock.advance(50);
}

async function startWithReadyPod(): Promise<LinkStage> {
  const stage = await startLinkStage();
  const readinessProbe = { tcpSocket: { port: 80 }, periodSeconds: 1, successThreshold: 3 };
  await stage.createPod('web', 'node-a', { containers: [{ name: 'c', image: 'app:1', readinessProbe }] });
  await stage.until(() => conditionOf(stage.pod('web')?.status?.conditions, 'Ready')?.status === 'True');
  await pass(stage, 1_000);
  return stage;
}

/** Returns the indexes of those that survive a garbage collection a minute later. */
async function findRetained({ clock }: LinkStage, references: readonly WeakRef<object>[]): Promise<number[]> {
  await clock.advance(60_000);
  await settle();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  return references.flatMap((reference, index) => (reference.deref() ? [index] : []));
}

/** Blocks the creation of sandboxes until the returned object's `release` is called. */
function blockSandboxes(stage: LinkStage) {
  const { runtime } = machineOf(stage);
  const create = runtime.createSandbox.bind(runtime);
  const { promise, resolve } = Promise.withResolvers<void>();
  const blocked = { calls: 0, release: resolve };
  runtime.createSandbox = async (spec) => {
    blocked.calls++;
    await promise;
    return create(spec);
  };
  return blocked;
}

test('a killed agent replaces its workers, and its pod is not written', async (t) => {
  const stage = await startWithReadyPod();
  const [worker, pod] = [workerOf(stage)!, stage.pod('web')];
  t.deepEqual(await kill(stage), { restarts: 1, lastError: 'killed by an operator' });
  await pass(stage, 6_000);
  t.true(worker.closed);
  t.false(workerOf(stage)!.closed);
  t.deepEqual(stage.pod('web'), pod);
  t.like(await kill(stage), { restarts: 2 });
});

test('a restart waits for a call under way, refuses a second kill, and shows the last state of the pods', async (t) => {
  const stage = await startWithReadyPod();
  const blocked = blockSandboxes(stage);
  await stage.createPod('next', 'node-a');
  await stage.until(() => blocked.calls === 1);
  await kill(stage);
  await pass(stage, 3_000);
  await t.throwsAsync(kill(stage), { message: 'it is starting' });
  t.is(conditionOf(workerOf(stage)!.status().conditions, 'Ready')?.status, 'True');
  blocked.release();
  await stage.until(() => stage.pod('next')?.status?.phase === 'Running');
  t.is(blocked.calls, 1, 'the next instance adopts the sandbox');
});

test('a call that hangs does not keep the agent from restarting', async (t) => {
  const stage = await startWithReadyPod();
  const blocked = blockSandboxes(stage);
  await stage.createPod('next', 'node-a');
  await stage.until(() => blocked.calls === 1);
  await kill(stage);
  await stage.until(() => !workerOf(stage)!.closed);
  blocked.release();
  await stage.until(() => stage.pod('next')?.status?.phase === 'Running');
  t.is((await machineOf(stage).runtime.list()).containers.length, 2);
});

test('a start that fails is counted and retried', async (t) => {
  const stage = await startWithReadyPod();
  const { state } = machineOf(stage);
  const load = state.load.bind(state);
  state.load = () => {
    state.load = load;
    return Promise.reject(new Error('broken'));
  };
  await kill(stage);
  await pass(stage, 2_000);
  t.false(workerOf(stage)!.closed);
  t.like(await kill(stage), { restarts: 3 });
});

test('a node whose runtime cannot list its containers after a kill is NotReady until it can', async (t) => {
  const stage = await startWithReadyPod();
  const { runtime } = machineOf(stage);
  const list = runtime.list.bind(runtime);
  const readiness = () => conditionOf(stage.node('node-a')?.status?.conditions, 'Ready')?.status;
  runtime.list = () => Promise.reject(new Error('broken'));
  await kill(stage);
  await stage.until(() => readiness() === 'False');
  runtime.list = list;
  await stage.until(() => readiness() === 'True');
  t.false(workerOf(stage)!.closed);
});

test('the state of killed instances is garbage collected', async (t) => {
  const stage = await startWithReadyPod();
  const workers: WeakRef<object>[] = [];
  for (let kills = 0; kills < 10; kills++) {
    workers.push(new WeakRef(workerOf(stage)!));
    await kill(stage);
    await pass(stage, 300);
  }
  t.deepEqual(await findRetained(stage, workers), []);
});

test('an instance that is killed during a preStop hook is garbage collected', async (t) => {
  const stage = await startLinkStage();
  const lifecycle = { preStop: { sleep: { seconds: 5 } } };
  await stage.createPod('web', 'node-a', { containers: [{ name: 'c', image: 'app:1', lifecycle }] });
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  await stage.controlPlane.clientFor('test').delete('pods', 'default/web', {});
  await pass(stage, 1_000);
  const worker = new WeakRef(workerOf(stage)!);
  await kill(stage);
  await pass(stage, 8_000);
  t.is(stage.pod('web'), undefined);
  t.deepEqual(await findRetained(stage, [worker]), []);
});

test('kills add no heartbeats, probes or watches of the runtime', async (t) => {
  const stage = await startWithReadyPod();
  const { runtime } = machineOf(stage);
  const [watch, after] = [runtime.watch.bind(runtime), stage.clock.after.bind(stage.clock)];
  const counts = { watches: 0, timers: 0 };
  runtime.watch = (...listeners) => {
    const watching = watch(...listeners);
    counts.watches++;
    return {
      close() {
        counts.watches--;
        watching.close();
      },
    };
  };
  stage.clock.after = (ms, fn) => {
    counts.timers++;
    return after(ms, fn);
  };
  const measureAfter = async (kills: number) => {
    for (let i = 0; i < kills; i++, await pass(stage, 300)) await kill(stage);
    await pass(stage, 6_000);
    counts.timers = 0;
    await pass(stage, 20_000);
    return { ...counts };
  };
  const [first, later] = [await measureAfter(1), await measureAfter(20)];
  t.is(later.watches, first.watches);
  t.true(later.timers < 1.5 * first.timers, JSON.stringify({ first, later }));
});

test("a call for a pod waits for a killed instance's, however many instances were between them", async (t) => {
  const first = new InstanceFence();
  const slow = Promise.withResolvers<void>();
  void first.trackForPod('a', () => slow.promise);
  first.close();
  await first.drained();
  await t.throwsAsync(
    first.pass(async () => {}),
    { message: 'the node agent was killed' },
  );
  const third = new InstanceFence(new InstanceFence(first));
  const done: string[] = [];
  for (const uid of ['a', 'b']) void third.trackForPod(uid, async () => done.push(uid));
  await settle();
  t.deepEqual(done, ['b']);
  slow.resolve();
  await settle();
  t.deepEqual(done, ['b', 'a']);
});
