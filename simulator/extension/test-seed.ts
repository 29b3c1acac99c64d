/** Tests one seed: runs its plan, confirms suspicions with control runs, and shrinks a plan that fails. */
import type { Extension } from '../../sdk/definitions/extension.js';
import { confirmSuspicions, type Run } from './confirm-suspicions.js';
import type { Finding } from './findings/finding.js';
import { isAllowed } from './findings/run-context.js';
import type { StoryLine } from './findings/story.js';
import { generatePlan } from './plan/generate-plan.js';
import type { Plan } from './plan/plan.js';
import { shrinkPlan } from './plan/shrink-plan.js';
import { type RunPorts, type RunResult, runPlan } from './run-plan.js';
import type { SeedRequest } from './worker-messages.js';

export interface SeedResult extends Pick<RunResult, 'finding' | 'story' | 'digest' | 'faults' | 'rejection'> {
  readonly seed: number;
  /** The number of steps in the plan that the story is of. */
  readonly steps: number;
}

export interface SeedOptions extends Pick<SeedRequest, 'repeats' | 'shrinkRunsMax'> {
  /** Called with the best result so far, before each attempt to shrink it. */
  readonly onShrink: (result: SeedResult) => void;
  /** Called before each run. */
  readonly onRun: () => void;
}

export async function testSeed(
  extension: Extension,
  seed: number,
  ports: RunPorts,
  { repeats, shrinkRunsMax, onShrink, onRun }: SeedOptions,
): Promise<SeedResult> {
  const run: Run = (plan, control) => {
    onRun();
    return runPlan(seed, plan, ports, control);
  };
  const resultOf = ({ finding, story, digest, faults, rejection, steps }: RunResult): SeedResult => {
    return { seed, finding, story, digest, faults, rejection, steps };
  };
  const plan = generatePlan(extension, seed);
  const first = await run(plan);
  let best = await confirmSuspicions(extension, plan, first, run);
  if ((repeats || best.finding) && !isAllowed(extension, 'nondeterminism')) {
    const second = await run(plan);
    if (second.digest !== first.digest) return { ...resultOf(first), ...describeDivergence(first, second) };
  }
  const type = best.finding?.type;
  const stillFails = async (candidate: Plan) => {
    onShrink(resultOf(best));
    const result = await confirmSuspicions(extension, candidate, await run(candidate), run);
    if (result.finding?.type === type) best = result;
    return best === result;
  };
  if (type) await shrinkPlan(plan.slice(0, best.steps), stillFails, shrinkRunsMax);
  return resultOf(best);
}

function describeDivergence(first: RunResult, second: RunResult): { finding: Finding; story: readonly StoryLine[] } {
  const textOf = (line: StoryLine | undefined) => (line ? `${line.actor} ${line.text}` : 'nothing more happens');
  const at = first.story.findIndex((line, index) => textOf(line) !== textOf(second.story[index]));
  const detail =
    at < 0
      ? 'They took the same steps, but with different data or timing.'
      : `In the first, ${textOf(first.story[at])}\nIn the second, ${textOf(second.story[at])}`;
  const finding = { type: 'nondeterminism', message: `Two runs of the same seed differ.\n${detail}` } as const;
  return { finding, story: first.story.slice(0, at + 1) };
}
