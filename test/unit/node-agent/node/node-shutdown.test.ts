import test from 'ava';
import { NodeShutdown } from '../../../../node-agent/node/node-shutdown.js';
import { SimulatedRuntime } from '../../../../node-agent/containers/simulated-runtime.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import { aContainer, aSandbox } from '../../../contract/container-runtime.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

interface Wanted {
  readonly name: string;
  readonly spec?: object;
  /** Seconds that each container takes to exit, by container name. */
  readonly containers: Readonly<Record<string, number>>;
}

const preStop = { lifecycle: { preStop: { exec: { command: ['save'] } } } };

/** Runs a node shutdown and returns its actions in the form `3 s: TERM web/main`. */
async function endedBy(wanted: readonly Wanted[], known = wanted) {
  const clock = new ManualClock();
  const runtime = new SimulatedRuntime({ clock, random: new SystemRandom() });
  const titles = new Map<string, string>();
  for (const { name, containers } of wanted) {
    const pod = { uid: name, namespace: 'default', name };
    const { id: sandboxId } = await runtime.createSandbox(aSandbox(pod));
    for (const [container, seconds] of Object.entries(containers)) {
      const labels = { 'simulated.troupe.dev/stop-delay': `${seconds}s` };
      const id = await runtime.createContainer(sandboxId, aContainer(pod, 'app:1', { name: container, labels }));
      await runtime.startContainer(id);
      titles.set(id, `${name}/${container}`);
    }
  }
  const done: string[] = [];
  const startMs = clock.monotonic();
  const note = (what: string, id: string) =>
    done.push(`${Math.round((clock.monotonic() - startMs) / 1_000)} s: ${what} ${titles.get(id)}`);
  const [exec, stop] = [runtime.execSync.bind(runtime), runtime.stopContainer.bind(runtime)];
  runtime.execSync = (id, command) => {
    note(command.join(' '), id);
    return exec(id, command);
  };
  runtime.stopContainer = (id, graceSeconds) => {
    note('TERM', id);
    return stop(id, graceSeconds);
  };
  const pods = known.map(
    ({ name, spec }) =>
      ({ metadata: { uid: name, namespace: 'default', name }, spec: { containers: [], ...spec } }) as unknown as Pod,
  );
  const services = { clock, runtime, logger: silentLogger, event: () => {}, transport: {} as never };
  const shutdown = await NodeShutdown.of(services, pods);
  const { secondsMax } = shutdown;
  let isOver = false;
  const over = shutdown.run().then(() => (isOver = true));
  while (!isOver) await clock.advance(500);
  await over;
  const seconds = (clock.monotonic() - startMs) / 1_000;
  return { done, left: shutdown.remaining, isInTime: seconds <= secondsMax + 1, secondsMax };
}

const critical = { priority: 2_000_000_000, terminationGracePeriodSeconds: 30 };

test('preStop hooks run before SIGTERM, sidecars stop after app containers, and critical pods stop last', async (t) => {
  const spec = {
    containers: [{ name: 'main', ...preStop }],
    initContainers: [{ name: 'proxy', restartPolicy: 'Always' }],
  };
  const { done, left, isInTime } = await endedBy([
    { name: 'dns', spec: critical, containers: { main: 0 } },
    { name: 'web', spec, containers: { main: 3, proxy: 0 } },
  ]);
  t.deepEqual(done, ['0 s: save web/main', '0 s: TERM web/main', '3 s: TERM web/proxy', '3 s: TERM dns/main']);
  t.deepEqual(left, []);
  t.true(isInTime);
});

test('shutdown stays within its announced duration, regardless of grace periods and slow containers', async (t) => {
  const slow = { terminationGracePeriodSeconds: 3_600 };
  const long = await endedBy([
    { name: 'slow', spec: slow, containers: { main: 10_000 } },
    { name: 'dns', spec: critical, containers: { main: 10_000 } },
  ]);
  t.is(long.secondsMax, 34);
  t.true(long.isInTime);
  t.deepEqual(long.done, ['0 s: TERM slow/main', '20 s: TERM dns/main']);
  const short = await endedBy([
    { name: 'a', spec: { terminationGracePeriodSeconds: 1 }, containers: { main: 10_000 } },
  ]);
  t.is(short.secondsMax, 3);
  t.true(short.isInTime);
});

test('containers of unknown pods are stopped too', async (t) => {
  const { done, secondsMax } = await endedBy([{ name: 'lost', containers: { main: 1 } }], []);
  t.deepEqual(done, ['0 s: TERM lost/main']);
  t.is(secondsMax, 12);
});
