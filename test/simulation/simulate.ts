/** `npm run simulate`: lives of whole clusters in virtual time. */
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
}

function wholeNumber(text: string): number {
  const count = Number(text);
  if (!Number.isSafeInteger(count) || count < 0) throw new InvalidArgumentError('It is a whole number.');
  return count;
}

const values = new Command('npm run simulate --')
  .description(
    'Lives of whole clusters in virtual time, under faults. A seed gives the same life each time. Ends with 1 if an invariant was broken.',
  )
  .option('--seed <n>', 'only this life', wholeNumber)
  .option('--seeds <count>', 'how many lives (100; with --mutations 1000)', wholeNumber)
  .option('--from <n>', 'the first seed', wholeNumber, 1)
  .option('--hosts', 'lives of several hosts over a faulty bus and store')
  .option('--full', 'the same with whole control planes, gateways and machines')
  .option('--keepers', "lives of three machines that keep the store's master")
  .option('--lines <n>', "how many of a failed life's last lines to print", wholeNumber, 40)
  .option('--about <text>', 'print all lines that mention it, also of a life that went well')
  .option('--stop', 'end at the first failure')
  .option('--jobs <n>', 'processes at once (1; as many as there are cores for 1000 lives and more)', wholeNumber)
  .option('--mutations', 'take rules out one at a time, and print which seed notices')
  .option('--only <text>', 'of these, those whose name has it', '')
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
const kind: SimulationKind = values.full ? 'full' : values.hosts ? 'hosts' : values.keepers ? 'keepers' : 'clusters';
const first = values.seed ?? values.from;
const count = values.seed === undefined ? (values.seeds ?? 100) : 1;
const isMany = count >= MANY_SEEDS;
const jobs = values.jobs ?? (isMany ? availableParallelism() : 1);

// Errors are made by the thousand here, and a seed that failed is lived again to be looked at.
if (isMany) Error.stackTraceLimit = 0;
process.exitCode = (await judged()) ? 0 : 1;

async function judged(): Promise<boolean> {
  if (values.mutations) return judgeMutations();
  if (jobs === 1 && (values.stop || !isMany)) return judgeLives();
  const { failures } = await runSeeds({ kind, first, count }, jobs, values.stop === true || isMany, (text) =>
    console.log(text),
  );
  return failures === 0;
}

async function judgeLives(): Promise<boolean> {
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
  console.log(`${lives} lives, ${failures} failed, ${((performance.now() - startedMs) / 1000).toFixed(1)} s`);
  return failures === 0;
}

/** Each rule's absence must be noticed within `--seeds` (1,000) seeds. */
async function judgeMutations(): Promise<boolean> {
  const left = allMutations.filter(
    ({ by, name }) => (by === kind || kind === 'clusters') && name.includes(values.only),
  );
  let isAllFound = true;
  const judge = async () => {
    for (let mutation = left.shift(); mutation; mutation = left.shift())
      if (!(await judgeMutation(mutation))) isAllFound = false;
  };
  await Promise.all(Array.from({ length: values.jobs ?? availableParallelism() }, judge));
  return isAllFound;
}

async function judgeMutation(mutation: JudgedMutation): Promise<boolean> {
  const verdict = runMutation(mutation, values.seeds ?? MANY_SEEDS);
  const { seed, what } = await verdict.catch((error: Error) => ({ seed: undefined, what: error.message }));
  console.log(`${seed === undefined ? 'MISSED' : `seed ${seed}`.padEnd(8)}  ${mutation.name}\n          ${what}`);
  return seed !== undefined;
}

function lineOf({ seed, commits, faults, steps, virtualMs, digest }: SeedReport, tookMs: number): string {
  const kinds = [...faults].map(([fault, times]) => `${fault} ${times}`).join(', ');
  return `seed ${seed}: ${commits} commits, ${steps} steps, ${Math.round(virtualMs / 1000)} s in ${Math.round(tookMs)} ms, ${digest.slice(0, 12)}; ${kinds}`;
}
