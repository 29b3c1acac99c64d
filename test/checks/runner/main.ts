/** `npm run check` lists and runs the checks of the catalogue. See docs/development/testing.md. */
import { Command, InvalidArgumentError } from 'commander';
import { root } from '../../harness/source-rules.js';
import { CHECKS } from './catalogue.js';
import type { Check } from './check.js';
import { findLacking } from './needs.js';
import { coversAny, planRun, type Request } from './plan.js';
import {
  describeCommit,
  describeOutcome,
  exitCodeOf,
  findResult,
  isReusable,
  LOCAL_DIRECTORY,
  type Result,
  readLocalResults,
} from './results.js';
import { findUnmetNeeds, runCheck } from './run-check.js';
import { changedFiles, followTreeState } from './working-tree.js';

/** A Docker Engine gets 30 s to stop. */
const GRACE_MS = 45_000;
/** Node's timers overflow after 24 days. */
const DEADLINE_MINUTES_MAX = 20_000;
const NAME_WIDTH = Math.max(...CHECKS.map(({ name }) => name.length));

interface Options extends Partial<Record<'list' | 'all' | 'short' | 'resume' | 'allowSkips', true>> {
  readonly changed?: string | true;
  readonly deadline?: number;
}

const command = new Command('npm run check --')
  .description('Run checks. Exits with 1 if one failed, and with 2 if one could not run or skipped something.')
  .argument('[name]', 'The check. Options of this command come before it')
  .argument('[args...]', "The check's own arguments")
  .option('--all', 'Select every check')
  .option('--changed [base]', 'Select the checks that cover what has changed since the base (default: main)')
  .option('--list', "Run nothing; show each check's duration, its latest result here and what this machine lacks")
  .option('--short', 'Use the shortest form of each check')
  .option('--resume', 'Keep the results of checks that have finished without a failure on the same source')
  .option('--deadline <minutes>', 'Stop and fail a check after this time', parseMinutes)
  .option('--allow-skips', 'Exit with 0 if a check is incomplete')
  .passThroughOptions()
  .parse();
const options = command.opts<Options>();
const [name, ...args] = command.args;
const request: Request = { args, env: process.env, short: options.short, deadline: options.deadline };

try {
  const checks = select();
  if (checks.length === 0) console.log('No check covers a changed file.');
  else if (options.list) await list(checks);
  else process.exitCode = await run(checks);
} catch (error) {
  console.error(`troupe: ${(error as Error).message}`);
  process.exitCode = 1;
}

function parseMinutes(text: string): number {
  if (Number(text) > 0 && Number(text) <= DEADLINE_MINUTES_MAX) return Number(text);
  throw new InvalidArgumentError(`Expected a positive number up to ${DEADLINE_MINUTES_MAX}.`);
}

function select(): readonly Check[] {
  const { all, changed } = options;
  // npm keeps the options that come before `--`, and passes them on only as variables.
  const swallowed = ['short', 'list', 'resume', 'changed', 'deadline'].find((key) => process.env[`npm_config_${key}`]);
  if (swallowed) throw new Error(`npm took --${swallowed} as its own option: write npm run check -- --${swallowed} …`);
  const selectors = [name, all, changed].filter((given) => given !== undefined).length;
  if (selectors > 1 || (selectors === 0 && !options.list))
    throw new Error('give one of NAME, --all and --changed; `npm run check -- --list` shows the names');
  const misplaced = command.options.find(({ long }) => args.some((arg) => arg.split('=')[0] === long));
  if (misplaced) throw new Error(`put ${misplaced.long} before the name: npm run check -- [options] ${name}`);
  if (changed !== undefined) {
    const files = changedFiles(root, changed === true ? 'main' : changed);
    return CHECKS.filter((check) => coversAny(check, files));
  }
  const checks = CHECKS.filter((check) => name === undefined || check.name === name);
  if (checks.length === 0) throw new Error(`unknown check "${name}"; \`npm run check -- --list\` shows the names`);
  return checks;
}

async function list(checks: readonly Check[]): Promise<void> {
  const results = readLocalResults(LOCAL_DIRECTORY);
  for (const check of checks) {
    const plan = planRun(check, request);
    const latest = findResult(results, plan);
    const notes = [
      latest ? `${latest.outcome} at ${describeCommit(latest)}` : 'no result',
      ...(await findUnmetNeeds(plan)).map((need) => `lacks ${need}`),
      ...(await findLacking(check.partsNeed)).map((need) => `a part lacks ${need}`),
    ];
    console.log(`${check.name.padEnd(NAME_WIDTH)} ${String(plan.minutes).padStart(4)} min  ${notes.join('; ')}`);
  }
}

/** Runs the quickest first, and one at a time, because many checks measure. */
async function run(checks: readonly Check[]): Promise<number> {
  const interruption = new AbortController();
  const { signal } = interruption;
  for (const event of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(event, () => interruption.abort());
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => interruption.abort());
  signal.addEventListener('abort', () => console.error('Stopping the check, and cleaning up …'));
  const readTree = followTreeState(root);
  const tree = readTree();
  const kept = options.resume ? readLocalResults(LOCAL_DIRECTORY).filter((result) => isReusable(result, tree)) : [];
  const plans = checks.map((check) => planRun(check, request)).sort((a, b) => a.minutes - b.minutes);
  const onOutput = (stream: 'stdout' | 'stderr', bytes: Buffer) => void process[stream].write(bytes);
  const results: Result[] = [];
  for (const plan of plans) {
    if (signal.aborted) break;
    const earlier = findResult(kept, plan);
    const title = `Check ${results.length + 1} of ${plans.length}: ${plan.name}, ${plan.form} form`;
    console.error(`${title} (${earlier ? 'keeping its result' : `deadline: ${plan.deadlineMinutes} min`})`);
    results.push(
      earlier ?? (await runCheck(plan, { directory: LOCAL_DIRECTORY, readTree, signal, graceMs: GRACE_MS, onOutput })),
    );
  }
  console.error(`\nResults at ${describeCommit(readTree())}, with logs in build/checks:`);
  for (const result of results)
    console.error(
      `${result.name.padEnd(NAME_WIDTH)} ${String(result.seconds).padStart(5)} s  ${describeOutcome(result)}`,
    );
  if (signal.aborted && plans.length > 1) console.error('To continue, repeat the command with --resume.');
  if (signal.aborted) return 130;
  const code = exitCodeOf(results, options.allowSkips ?? false);
  return code === 2 && plans[0]!.isHelp ? 0 : code;
}
