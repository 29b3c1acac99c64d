/** Runs the cases that the command line selects, one after the other, and prints a table. */
import path from 'node:path';
import { Progress } from '../../../server/process/progress.js';
import { selectParts } from '../../checks/runner/parts.js';
import type { Platform } from './platform.js';

/** Must import the harness lazily, because that reads TROUPE_TEST_PROGRAM when it loads. */
type LoadCase = (name: string) => Promise<Platform>;

interface Outcome {
  readonly name: string;
  readonly passed: boolean;
  readonly seconds: number;
  readonly facts: readonly string[];
}

const build = path.resolve(import.meta.dirname, '../../..');
const progress = new Progress();
/** The clean-ups of the running case. */
const teardowns: (() => unknown)[] = [];

class CaseProgress extends Progress {
  constructor(private readonly name: string) {
    super();
  }

  override step<T>(title: string, work: () => Promise<T>): Promise<T> {
    return super.step(`${this.name}: ${title}`, work);
  }

  override print(line: string): void {
    super.print(`${this.name}: ${line}`);
  }
}

const describe = (error: unknown): string =>
  (process.env['TROUPE_DEBUG'] ? (error as Error).stack : undefined) ?? (error as Error).message;

/** Runs all clean-ups, and returns the errors of those that failed. */
async function tearDown(): Promise<string[]> {
  const errors: string[] = [];
  for (let undo = teardowns.pop(); undo; undo = teardowns.pop()) {
    try {
      await undo();
    } catch (error) {
      errors.push(`clean-up failed: ${describe(error)}`);
    }
  }
  return errors;
}

async function runCase(name: string, load: LoadCase): Promise<Outcome> {
  const [startedAt, own] = [performance.now(), new CaseProgress(name)];
  const facts: string[] = [];
  const errors: string[] = [];
  try {
    const platform = await load(name);
    facts.push(platform.summary);
    await platform.run({ progress: own, teardown: (undo) => teardowns.push(undo), note: (fact) => facts.push(fact) });
  } catch (error) {
    errors.push(describe(error));
  }
  errors.push(...(await tearDown()));
  for (const error of errors) own.print(`FAILED: ${error}`);
  const seconds = Math.round((performance.now() - startedAt) / 1_000);
  const causes = errors.map((error) => error.split('\n', 1)[0]!);
  return { name, passed: errors.length === 0, seconds, facts: [...facts, ...causes] };
}

async function main(names: readonly string[], load: LoadCase): Promise<boolean> {
  process.env['TROUPE_TEST_PROGRAM'] ??= path.join(build, 'bundle', 'main.js');
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.once(signal, () => void tearDown().then(() => process.exit(1)));
  const outcomes: Outcome[] = [];
  for (const name of names) outcomes.push(await runCase(name, load));
  const width = Math.max(...outcomes.map(({ name }) => name.length));
  process.stdout.write('\n');
  for (const { name, passed, seconds, facts } of outcomes) {
    const columns = [name.padEnd(width), passed ? 'passed' : 'FAILED', `${seconds} s`.padStart(6), facts.join('; ')];
    process.stdout.write(`${columns.join('  ')}\n`);
  }
  return outcomes.every(({ passed }) => passed);
}

export async function runCases(
  known: readonly string[],
  load: LoadCase,
  selected = process.argv.slice(2),
): Promise<void> {
  try {
    if (!(await main(selectParts(known, selected), load))) process.exitCode = 1;
  } catch (error) {
    progress.print(`troupe: ${describe(error)}`);
    process.exitCode = 1;
  }
}
