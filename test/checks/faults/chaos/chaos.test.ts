/**
 * Kills, freezes, partitions and restarts real processes under load for about a minute. `npm run check -- chaos` does
 * so for half an hour.
 */
import test, { type ExecutionContext } from 'ava';
import { deadlineFor } from '../../../harness/deadlines.js';
import { findServer } from '../../../harness/programs/debian-binary.js';
import { testSeed } from '../../../harness/test-size.js';
import { chaosRun } from './chaos-run.js';
import { faultNamed } from './faults/faults.js';
import { isGood, reportOf } from './report/report.js';
import { usualSize, usualTraffic } from './scenarios/scenario.js';
import { runOfMutants } from './without-fence.js';

const missing = (['nats-server', 'redis-server'] as const).map(findServer).find(({ binary }) => binary === undefined);
const real: typeof test.serial = missing ? (test.skip as never) : test.serial;
const reason = missing && 'why' in missing ? ` (skipped: ${missing.why})` : '';
const saysTo = (t: ExecutionContext) => (line: string) => t.log(line);

/** These faults occur in every run. The seed selects one more. */
const always = ['kill-host', 'freeze-host', 'restart-redis', 'restart-nats', 'kill-gateway', 'roll-host'];
const bySeed = [
  'cut-host-redis',
  'cut-host-nats',
  'cut-host',
  'kill-two-hosts',
  'kill-agent',
  'roll-gateway',
  'freeze-gateway',
];

real(
  `crashes, freezes, partitions and restarts under load lose no acknowledged write, and all responses and watches match one history${reason}`,
  async (t) => {
    t.timeout(deadlineFor(240_000));
    const names = [...always, bySeed[testSeed % bySeed.length]!];
    t.log(`seed ${testSeed}: ${names.join(', ')}`);
    const result = await chaosRun(
      { seed: testSeed, size: usualSize, traffic: usualTraffic, say: saysTo(t) },
      async (scene) => {
        for (const name of names) await faultNamed(name).act(scene);
      },
    );
    if (!isGood(result)) t.fail(reportOf(result));
    const { checked } = result.verdict;
    for (const what of ['acknowledged writes', 'reads', 'lists', 'watch events', 'acknowledged deletes'])
      t.true((checked.get(what) ?? 0) >= 20, `${what}: ${checked.get(what)}`);
  },
);

real(`the checks detect hosts that miss the loss of their shards and bypass fencing${reason}`, async (t) => {
  t.timeout(deadlineFor(300_000));
  const result = await runOfMutants('unfenced-host', testSeed, saysTo(t));
  t.regex(reportOf(result), /a write happens at most once/);
});
