/** What a run expects while its own faults keep the API or a node away. */
import test from 'ava';
import { ApiOutage } from '../../../chaos/api-outage.js';
import { DownNodes } from '../../../chaos/down-nodes.js';
import { type Sampler, SteadyStateMonitor } from '../../../chaos/steady-state/monitor.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';

const refuse = () => Promise.reject(new Error('connection refused'));

/** A check without tolerance, in a run that has just killed the gateway. */
async function afterKill(sample: Sampler, mayHideHarm = false) {
  const clock = new ManualClock();
  const outage = new ApiOutage({ status: refuse, hosts: refuse }, clock);
  const violations: string[] = [];
  const probe = { name: 'web', tolerateMs: 0, timeoutMs: 5_000, intervalMs: 500, isExcused: outage.excuses };
  const monitor = new SteadyStateMonitor(
    [{ ...probe, sample: async (isBefore) => (isBefore ? undefined : sample(false)) }],
    clock,
    { onChange() {}, onViolation: (why) => violations.push(why) },
  );
  await Promise.all([monitor.begin(1_000, new AbortController().signal), clock.advance(100)]);
  outage.expectAfterKill('gateway', mayHideHarm);
  return { clock, violations };
}

test('an API that a run has killed fails no check at first, but does if it stays away', async (t) => {
  const { clock, violations } = await afterKill(refuse);
  await clock.advance(20_000);
  t.is(violations.length, 0);
  await clock.advance(20_000);
  t.deepEqual(violations, ['"web" failed: connection refused']);
});

test("the API's outage is no excuse while it could hide a fault in the application", async (t) => {
  const { clock, violations } = await afterKill(refuse, true);
  await clock.advance(1_000);
  t.deepEqual(violations, ['"web" failed: connection refused']);
});

test('a failure that the API reports counts during its outage too', async (t) => {
  const { clock, violations } = await afterKill(async () => '0 of 2 pods are ready');
  await clock.advance(1_000);
  t.deepEqual(violations, ['"web" failed: 0 of 2 pods are ready']);
});

test('a pod is down while its node is cut off, and after a power-off until it has started again', async (t) => {
  const clock = new ManualClock();
  const nodes = new DownNodes(clock);
  const startPods = () => {
    const status = { containerStatuses: [{ state: { running: { startedAt: formatTime(clock.now()) } } }] };
    return ['a', 'b', 'c'].map((nodeName) => ({ spec: { nodeName }, status }) as unknown as Pod);
  };
  const areDown = (pods: readonly Pod[]) => pods.map((pod) => nodes.isDown(pod));
  const pods = startPods();
  const fault = { kind: 'outage', select: '*', forMs: 5_000 } as const;
  nodes.add({ ...fault, action: 'power-off', what: 'node' }, 'a');
  nodes.add({ ...fault, action: 'cut-off', what: 'node' }, 'b');
  nodes.add({ ...fault, action: 'cut-off', what: 'site' }, 'c');
  t.deepEqual(areDown(pods), [true, true, false]);
  await clock.advance(5_000);
  t.deepEqual(areDown(pods), [true, false, false]);
  t.deepEqual(areDown(startPods()), [false, false, false]);
});
