import test from 'ava';
import { SimulatedUsage } from '../../../../node-agent/kubelet-api/simulated-usage.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const resources = { requests: { cpu: '1', memory: '1Gi' }, limits: { cpu: '2', memory: '2Gi' } };

function aPod(clock: ManualClock, annotations: Record<string, string> = {}) {
  const identity = { namespace: 'n', name: 'p', uid: 'u' };
  const state = { id: 'c1', name: 'main', pod: identity, createdAtMs: clock.now(), startedAtMs: clock.now() };
  const pod = { metadata: { annotations } } as never;
  return {
    pod,
    cgroup: undefined,
    sandboxId: '',
    containers: [{ state: state as never, spec: { name: 'main', resources } }],
  };
}

test('a simulated container uses a fraction of its requests, and its CPU time grows with the clock', async (t) => {
  const clock = new ManualClock();
  const reader = new SimulatedUsage(clock);
  const pod = aPod(clock);
  await clock.advance(10_000);
  const before = (await reader.pod(pod, true)).containers[0]!;
  t.true(before.cpuSeconds > 1 && before.cpuSeconds < 10);
  t.true(before.workingSetBytes > 100 * 1024 ** 2 && before.workingSetBytes < 1024 ** 3);
  await clock.advance(10_000);
  const after = (await reader.pod(pod, true)).containers[0]!;
  t.is(after.cpuSeconds.toFixed(6), (2 * before.cpuSeconds).toFixed(6));
  const { usage } = await reader.machine([pod], false);
  t.true(usage.workingSetBytes > after.workingSetBytes, 'the node uses more than its pods');
});

test('annotations set the simulated usage, capped by the limits, and CPU time never decreases', async (t) => {
  const clock = new ManualClock();
  const reader = new SimulatedUsage(clock);
  const usage = async (cpu: string, memory: string) => {
    const annotations = { 'simulated.troupe.dev/cpu-usage': cpu, 'simulated.troupe.dev/memory-usage': memory };
    return (await reader.pod({ ...pod, pod: { metadata: { annotations } } as never }, false)).whole;
  };
  const pod = aPod(clock);
  await clock.advance(10_000);
  t.like(await usage('1500m', '300Mi'), { cpuSeconds: 15, workingSetBytes: 300 * 1024 ** 2 });
  await clock.advance(10_000);
  t.like(await usage('100m', '8Gi'), { cpuSeconds: 16, workingSetBytes: 2 * 1024 ** 3 });
});
