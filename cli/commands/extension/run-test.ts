/** Runs `troupe extension test`, and prints its progress and result. */
import { commandLine, displayPath } from '../../../server/process/command-line.js';
import { SimulatorThread } from '../../../simulator/extension/simulator-thread.js';
import { testExtension } from '../../../simulator/extension/test-extension.js';
import type { SeedResult } from '../../../simulator/extension/test-seed.js';
import { formatFailure, formatStory } from '../../../simulator/extension/test-report.js';
import { stderr, stdout } from '../../../server/process/terminal.js';

export interface TestFlags {
  readonly seeds: number;
  readonly seed?: number;
}

/** Without a terminal, progress is a new line this often. */
const PROGRESS_MS = 10_000;
/** The test gives up if the API server has rejected all objects of this many seeds. */
const REJECTED_SEEDS_MAX = 5;
const ADD_EXAMPLES = 'add test.samples, or test.accepts for an admission rule';

const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

/** `file` is absolute. Resolves with the exit code. Throws if the test cannot run. */
export async function runTest(file: string, { seeds, seed }: TestFlags): Promise<number> {
  const [startMs, count, progress] = [performance.now(), seed === undefined ? seeds : 1, new StatusLine()];
  const total = { seeds: 0, steps: 0, faults: 0, rejected: 0 };
  let last: SeedResult | undefined;
  const onPass = (result: SeedResult) => {
    last = result;
    total.seeds++;
    total.steps += result.steps;
    total.faults += result.faults;
    if (result.rejection !== undefined) total.rejected++;
    if (total.rejected === total.seeds && total.seeds === Math.min(count, REJECTED_SEEDS_MAX))
      throw new Error(`the API server rejects all generated objects: ${ADD_EXAMPLES}. ${result.rejection!}`);
    progress.show(`${total.seeds} of ${count} seeds passed, with ${counted(total.faults, 'fault')}`);
  };
  const onShrink = (best: SeedResult) =>
    progress.show(`Seed ${best.seed} fails. Looking for fewer steps than ${best.steps}`);

  print(`Testing ${displayPath(file)} with ${seed === undefined ? counted(seeds, 'seed') : `seed ${seed}`}`);
  const thread = new SimulatorThread(new URL('./simulator-worker.js', import.meta.url));
  let failure: SeedResult | undefined;
  try {
    failure = await testExtension(thread, { file, first: seed ?? 1, count, onPass, onShrink });
  } finally {
    progress.clear();
    await thread.close();
  }
  if (failure) {
    const repeat = commandLine('extension', ['test', displayPath(file), '--seed', String(failure.seed)]);
    print(`\n${formatFailure(failure, seed !== undefined)}\n\nTo repeat it: ${repeat}`);
    return 1;
  }
  if (seed !== undefined) print(`\n${formatStory(last!.story, true)}\n\nDigest: ${last!.digest.slice(0, 16)}`);
  const seconds = ((performance.now() - startMs) / 1_000).toFixed(1);
  print(
    `Passed: ${counted(count, 'seed')}, ${counted(total.steps, 'step')} and ${counted(total.faults, 'fault')} in ${seconds} s`,
  );
  if (total.rejected > 0)
    print(`In ${counted(total.rejected, 'seed')}, the API server rejected all generated objects: ${ADD_EXAMPLES}.`);
  return 0;
}

const print = (text: string): void => void stdout.write(`${text}\n`);

/** Unlike `Progress`, it overwrites its line on a terminal. */
class StatusLine {
  #shownMs = performance.now();

  show(text: string): void {
    if (process.stderr.isTTY) return stderr.overwrite(text);
    if (performance.now() - this.#shownMs < PROGRESS_MS) return;
    this.#shownMs = performance.now();
    stderr.write(`${text}\n`);
  }

  clear(): void {
    if (process.stderr.isTTY) stderr.overwrite('');
  }
}
