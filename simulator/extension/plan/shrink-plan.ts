/** Removes steps and faults from a failing plan for as long as it still fails in the same way. */
import type { Plan, Step } from './plan.js';

/** Calls `stillFails` at most `runsMax` times. The result is the last plan for which it returned true, or `plan`. */
export async function shrinkPlan(
  plan: Plan,
  stillFails: (candidate: Plan) => Promise<boolean>,
  runsMax: number,
): Promise<Plan> {
  const tried = new Set([JSON.stringify(plan)]);
  let smallest = plan;
  const attempt = async (candidate: Plan): Promise<boolean> => {
    const key = JSON.stringify(candidate);
    if (candidate.length === 0 || tried.has(key) || tried.size > runsMax) return false;
    tried.add(key);
    const fails = await stillFails(candidate);
    if (fails) smallest = candidate;
    return fails;
  };
  // With one object less, a fault must hit an earlier call to have the same effect.
  const remove = async (at: number) =>
    at < smallest.length &&
    ((await attempt(withoutStep(smallest, at))) ||
      (smallest[at]!.action.type === 'create' && (await attempt(withoutStep(smallest, at).map(withEarlierFault)))));
  for (let before: Plan | undefined; before !== smallest;) {
    before = smallest;
    await attempt(smallest.map((step) => ({ ...step, fault: undefined })));
    for (let at = 0; at < smallest.length; at++) while (await remove(at));
    for (let at = 0; at < smallest.length; at++)
      await attempt(smallest.with(at, { ...smallest[at]!, fault: undefined }));
    // Steps that do not overlap are easier to follow, and can often be removed in the next pass.
    for (let at = 0; at < smallest.length - 1; at++)
      await attempt(smallest.with(at, { ...smallest[at]!, gapMs: undefined }));
  }
  return smallest;
}

/** If the cluster settled after the step, it then settles after the previous one. */
function withoutStep(plan: Plan, at: number): Plan {
  const [previous, removed] = [plan[at - 1], plan[at]!];
  const rest = plan.toSpliced(at, 1);
  return previous && removed.gapMs === undefined ? rest.with(at - 1, { ...previous, gapMs: undefined }) : rest;
}

function withEarlierFault(step: Step): Step {
  const { fault } = step;
  return fault && 'at' in fault ? { ...step, fault: { ...fault, at: Math.ceil(fault.at / 2) } } : step;
}
