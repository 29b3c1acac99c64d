/** Tests an extension over a range of seeds. */
import type { SimulatorThread } from './simulator-thread.js';
import type { SeedResult } from './test-seed.js';

const SHRINK_RUNS_MAX = 60;
/** Repeating every seed would double the time. A failing seed is always repeated. */
const REPEAT_EVERY = 25;

export interface TestOptions {
  readonly file: string;
  readonly first: number;
  readonly count: number;
  readonly shrinkRunsMax?: number;
  /** Called for each seed that has passed. */
  readonly onPass?: (result: SeedResult) => void;
  /** Called with the shortest failure so far, before each attempt to shorten it. */
  readonly onShrink?: (best: SeedResult) => void;
}

/** Resolves with the first seed that fails, if any. Throws if the test cannot run. */
export async function testExtension(
  thread: SimulatorThread,
  { file, first, count, shrinkRunsMax = SHRINK_RUNS_MAX, onPass, onShrink }: TestOptions,
): Promise<SeedResult | undefined> {
  for (let index = 0; index < count; index++) {
    const request = { file, seed: first + index, repeats: index % REPEAT_EVERY === 0, shrinkRunsMax };
    const result = await thread.testSeed(request, onShrink);
    if (result.finding) return result;
    onPass?.(result);
  }
  return undefined;
}
