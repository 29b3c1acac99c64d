/** `npm run simulate` runs whole clusters in virtual time, with faults chosen by a seed. */
import '../harness/freeze-caches.js';
import { availableParallelism } from 'node:os';
import { Command, InvalidArgumentError } from 'commander';
import { allMutations, type JudgedMutation } from './all-mutations.js';
import { failureText, type SimulationKind, simulationKinds, type SeedReport } from './simulation-kinds.js';
import { runMutation } from './run-mutations.js';
import { runSeeds } from './seed-workers.js';

interface Options {
  readonly seed?: number;
  readonly seeds?: number;
  readonly from: number;
  readonly lines: number;
  readonly about?: string;
  readonly stop?: true;
  readonly jobs?: number;
  readonly mutations?: true;
  readonly only: string;
  readonly hosts?: true;
  readonly full?: true;
  readonly keepers?: true;
  readonly sites?: true;
  readonly healing?: true;
  readonly neighbors?: true;
  readonly stores?: true;
  readonly sinks?: true;
  readonly reconnects?: true;
  readonly clones?: true;
  readonly outdated?: true;
  readonly agents?: true;
  readonly replacement?: true;
  readonly aging?: true;
  readonly encryption?: true;
  readonly migrations?: true;
  readonly stalls?: true;
  readonly helm?: true;
  readonly backups?: true;
  readonly devices?: true;
  readonly shares?: true;
  readonly federation?: true;
  readonly copies?: true;
  readonly mistakes?: true;
}

function wholeNumber(text: string): number {
  const count = Number(text);
  if (!Number.isSafeInteger(count) || count < 0) throw new InvalidArgumentError('Expected a non-negative integer.');
  return count;
}

const values = new Command('npm run simulate --')
  .description(
    'Simulate clusters in virtual time, with injected faults. A seed always reproduces the same run. Exits with 1 if an invariant is violated.',
  )
  .option('--seed <n>', 'Run only this seed', wholeNumber)
  .option('--seeds <count>', 'Number of seeds (default: 100, or 1000 with --mutations)', wholeNumber)
  .option('--from <n>', 'First seed', wholeNumber, 1)
  .option('--hosts', 'Simulate several hosts with a faulty bus and store')
  .option('--full', 'Like --hosts, with complete control planes, gateways and nodes')
  .option('--keepers', 'Simulate Redis failover on three control-plane nodes')
  .option('--sites', 'Simulate a site with long partitions, offline reboots and wrong clocks')
  .option('--stores', 'Like --hosts, with types that move between two store servers')
  .option('--sinks', 'Simulate log shipping to engines that throttle, hang and lose responses')
  .option('--reconnects', 'Simulate many agents that reconnect to a slow host')
  .option('--clones', "Simulate a copy of a node's disk that boots as a second machine")
  .option('--outdated', 'Simulate a node whose agent is older than the previous release')
  .option('--agents', 'Simulate node agents that are killed as actors during rollouts')
  .option('--replacement', "Simulate the replacement of a failed node's pods, and their return")
  .option('--aging', 'Simulate 400 days of expiry and renewal')
  .option('--encryption', 'Simulate writes of Secrets to an encrypted store by processes that crash')
  .option('--migrations', 'Simulate an upgrade by processes that crash')
  .option('--stalls', 'Simulate objects that stall the control plane, on a machine that is busy or paused')
  .option('--helm', 'Simulate upgrades and rollbacks of a release while Helm and the control plane are killed')
  .option('--backups', 'Simulate backups, restores and moves of a volume while agents and the control plane are killed')
  .option('--devices', 'Like --full, with pods that compete for devices through ResourceClaims')
  .option('--shares', 'Simulate fair shares, gang reservations and ScoringPolicies on three hosts')
  .option('--federation', 'Simulate a hub and its members under crashes, partitions and a restore from an old backup')
  .option('--neighbors', 'Simulate nodes that watch each other through deaths, cuts, flapping and false alarms')
  .option('--healing', 'Simulate a site with spares, whose nodes die, reboot and lose each other')
  .option('--copies', 'Simulate a Placement whose sites lose their links before and during rollouts')
  .option('--mistakes', 'Simulate an operator who relabels, mistypes, deletes and recreates, leaves and rejoins')
  .option('--lines <n>', 'Number of trace lines to print for a failed seed', wholeNumber, 40)
  .option('--about <text>', 'Print the trace lines that contain this text, even if the seed passes')
  .option('--stop', 'Stop at the first failure')
  .option(
    '--jobs <n>',
    'Number of processes (default: 1, or one per core with --mutations or at least 1000 seeds)',
    wholeNumber,
  )
  .option('--mutations', 'Apply one mutation at a time, and print the seed that detects it')
  .option('--only <text>', 'With --mutations, apply only those whose name or path contains this text', '')
  .addHelpText(
    'after',
    `
Examples:
  npm run simulate -- --seed 7
  npm run simulate -- --seed 7 --full --about pods/default/web-1
  npm run simulate -- --seeds 10000 --hosts
  npm run simulate -- --mutations --hosts --only fence`,
  )
  .parse()
  .opts<Options>();

const MANY_SEEDS = 1_000;
const kind: SimulationKind =
  (
    [
      'full',
      'hosts',
      'keepers',
      'sites',
      'healing',
      'neighbors',
      'stores',
      'sinks',
      'helm',
      'backups',
      'reconnects',
      'clones',
      'outdated',
      'agents',
      'replacement',
      'aging',
      'encryption',
      'migrations',
      'stalls',
      'devices',
      'shares',
      'federation',
      'copies',
      'mistakes',
    ] as const
  ).find((flag) => values[flag]) ?? 'clusters';
const first = values.seed ?? values.from;
const count = values.seed === undefined ? (values.seeds ?? 100) : 1;
const isMany = count >= MANY_SEEDS;
const jobs = values.jobs ?? (isMany ? availableParallelism() : 1);

// Long runs create thousands of errors. To see the stack trace of a failed seed, run that seed alone.
if (isMany) Error.stackTraceLimit = 0;
process.exitCode = (await judged()) ? 0 : 1;

async function judged(): Promise<boolean> {
  if (values.mutations) return judgeMutations();
  if (jobs === 1 && (values.stop || !isMany)) return judgeSeeds();
  const { failures } = await runSeeds({ kind, first, count }, jobs, values.stop === true || isMany, (text) =>
    console.log(text),
  );
  return failures === 0;
}

async function judgeSeeds(): Promise<boolean> {
  const startedMs = performance.now();
  let lives = 0;
  let failures = 0;
  for (let seed = first; seed < first + count; seed++) {
    const beganMs = performance.now();
    const report = await simulationKinds[kind](seed);
    lives++;
    console.log(lineOf(report, performance.now() - beganMs));
    if (values.about !== undefined)
      for (const line of report.lastLines) if (line.includes(values.about)) console.log(line);
    if (!report.failure) continue;
    failures++;
    console.log(failureText(kind, report, values.lines));
    if (values.stop) break;
  }
  console.log(`${lives} seeds, ${failures} failed, ${((performance.now() - startedMs) / 1000).toFixed(1)} s`);
  return failures === 0;
}

/** Each mutation must be detected within `--seeds` seeds (1,000 by default). */
async function judgeMutations(): Promise<boolean> {
  const left = allMutations.filter(
    ({ by, name, module }) =>
      (by === kind || kind === 'clusters') && [name, module].some((text) => text.includes(values.only)),
  );
  if (left.length === 0) console.log(`no mutation's name or path contains "${values.only}"`);
  let isAllFound = left.length > 0;
  const judge = async () => {
    for (let mutation = left.shift(); mutation; mutation = left.shift())
      if (!(await judgeMutation(mutation))) isAllFound = false;
  };
  await Promise.all(Array.from({ length: values.jobs ?? availableParallelism() }, judge));
  return isAllFound;
}

async function judgeMutation(mutation: JudgedMutation): Promise<boolean> {
  const verdict = runMutation(mutation, values.seeds ?? MANY_SEEDS);
  const { detectedBy, what } = await verdict.catch((error: Error) => ({ detectedBy: undefined, what: error.message }));
  console.log(`${(detectedBy ?? 'MISSED').padEnd(8)}  ${mutation.name}\n          ${what}`);
  return detectedBy !== undefined;
}

function lineOf({ seed, commits, faults, steps, virtualMs, digest }: SeedReport, tookMs: number): string {
  const kinds = [...faults].map(([fault, times]) => `${fault} ${times}`).join(', ');
  return `seed ${seed}: ${commits} commits, ${steps} steps, ${Math.round(virtualMs / 1000)} virtual s in ${Math.round(tookMs)} ms, digest ${digest.slice(0, 12)}; faults: ${kinds}`;
}
