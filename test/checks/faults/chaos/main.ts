/**
 * `npm run check -- chaos…` injects faults into a cluster of real processes under client load, prints a report, and
 * exits with 1 if the run failed. Arguments: `[SCENARIO] [FAULT…]`. Environment: TROUPE_CHAOS_SEED,
 * TROUPE_CHAOS_MINUTES (30), TROUPE_CHAOS_PAIRS (0.25, the share of faults that overlap with a second one) and
 * TROUPE_CHAOS_COUNT (100 kills, 20 restarts, 12 changes of shard counts or 2000 pods).
 */
import { parseAmount, selectParts } from '../../runner/parts.js';
import { chaosRun } from './chaos-run.js';
import { isGood, reportOf } from './report/report.js';
import { outages } from './scenarios/outages.js';
import { randomFaults } from './scenarios/random-faults.js';
import { indexes } from './scenarios/indexes.js';
import { kills } from './scenarios/kills.js';
import { lostTail } from './scenarios/lost-tail.js';
import { reshard } from './scenarios/reshard.js';
import { rollout } from './scenarios/rollout.js';
import { rolls } from './scenarios/rolls.js';
import { silence } from './scenarios/silence.js';
import type { Scenario } from './scenarios/scenario.js';
import { storeMoves } from './scenarios/store-moves.js';
import { upgrade } from './scenarios/upgrade.js';
import { LAST_RELEASE } from '../../../harness/releases/release.js';
import { runOfMutants } from './without-fence.js';

const [name = 'by-chance', ...names] = process.argv.slice(2);
const setting = (variable: string, otherwise: number) => Number(process.env[variable] ?? otherwise);
const amount = (variable: string, otherwise: number): number =>
  parseAmount(variable, process.env[variable] ?? String(otherwise));
const count = (otherwise: number) => amount('TROUPE_CHAOS_COUNT', otherwise);
const seed = setting('TROUPE_CHAOS_SEED', Math.floor(Math.random() * 1_000_000));
const say = (line: string) => void process.stdout.write(`${line}\n`);

const scenarios: Readonly<Record<string, () => Scenario>> = {
  'by-chance': () => randomFaults(amount('TROUPE_CHAOS_MINUTES', 30), names, setting('TROUPE_CHAOS_PAIRS', 0.25)),
  kills: () => kills(count(100)),
  rolls: () => rolls(count(20)),
  rollout: () => rollout(count(2_000)),
  reshard: () => reshard(count(12)),
  silence: () => silence(30_000),
  away: () => outages(30_000),
  'lost-tail': () => lostTail,
  'store-moves': () => storeMoves(count(12)),
  indexes: () => indexes(names[0] ?? LAST_RELEASE, say),
  upgrade: () => upgrade(names[0] ?? LAST_RELEASE, say),
};

selectParts([...Object.keys(scenarios), 'fence'], [name]);
// The cluster's processes exit with this one.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130));
process.exit((await (name === 'fence' ? fence() : runScenario())) ? 0 : 1);

async function runScenario(): Promise<boolean> {
  const scenario = scenarios[name]!();
  say(`seed ${seed}: ${scenario.about}`);
  const { size, traffic } = scenario;
  const result = await chaosRun({ seed, size, traffic, say }, scenario.act);
  say(reportOf(result));
  return isGood(result);
}

async function fence(): Promise<boolean> {
  say(`seed ${seed}: starting hosts that miss the loss of their shards, without fencing`);
  const unfenced = await runOfMutants('unfenced-host', seed, say);
  say(reportOf(unfenced));
  say(`seed ${seed}: starting the same hosts with fencing`);
  const blind = await runOfMutants('blind-host', seed, say);
  say(reportOf(blind));
  const isProven = unfenced.verdict.count > 0 && blind.verdict.count === 0;
  say(
    isProven
      ? 'PASSED: fencing stops a host that misses the loss of its shards, and the checks detect when fencing is removed'
      : 'FAILED: expected violations without fencing, and none with it',
  );
  return isProven;
}
