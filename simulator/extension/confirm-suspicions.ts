/** Identical objects and changes after a restart can be intended, so they are compared with control runs. */
import type { Extension } from '../../sdk/definitions/extension.js';
import { isAllowed } from './findings/run-context.js';
import { findDuplicate } from './findings/settled-checks.js';
import { DAY_MS, HOUR_MS, type Plan, type Step } from './plan/plan.js';
import type { RunResult } from './run-plan.js';
import { findExtraChange, type Observations } from './scenario.js';

export type Run = (plan: Plan, control?: Partial<Observations>) => Promise<RunResult>;

/** What a control run allows for retries and polls, in place of a restart. */
const INSTEAD_OF_RESTART: Step = { action: { type: 'idle', ms: HOUR_MS } };
/** Long enough for a monthly schedule. */
const UNTIL_SCHEDULED: Step = { action: { type: 'idle', ms: 32 * DAY_MS } };

/** If the control runs do not explain what `result` observed, the plan runs again and stops at the finding. */
export async function confirmSuspicions(
  extension: Extension,
  plan: Plan,
  result: RunResult,
  run: Run,
): Promise<RunResult> {
  const siblings = isAllowed(extension, 'duplicate') ? undefined : await expectSiblings(plan, result.observed, run);
  const confirmed = siblings && (await run(plan, { siblings }));
  if (confirmed?.finding) return confirmed;
  const changes = isAllowed(extension, 'missed-change') ? undefined : await expectChanges(plan, result.observed, run);
  return changes ? run(plan, { changes }) : result;
}

/** Returns what a run without faults creates, if that is less than was observed. */
async function expectSiblings(plan: Plan, { siblings }: Observations, run: Run) {
  const hasTwins = [...siblings.values()].some((groups) => [...groups.values()].some(({ twins }) => twins.length > 0));
  if (!hasTwins) return undefined;
  const withoutFaults = plan.map(({ action }) => ({ action }));
  const control = (await run(withoutFaults)).observed.siblings;
  const [step] = [...siblings].find(([index, groups]) => findDuplicate(groups, control.get(index))) ?? [];
  if (step === undefined) return undefined;
  // Faults make a run longer, so an operator that creates objects on a schedule rightly has more of them.
  const { changes } = (await run([...withoutFaults.slice(0, step + 1), UNTIL_SCHEDULED])).observed;
  return changes.get(step + 1)?.some(({ isCreation }) => isCreation) ? undefined : control;
}

/** Returns what a run without the restart changes, if that is less than was observed. */
async function expectChanges(plan: Plan, { changes }: Observations, run: Run) {
  if (![...changes.values()].some(({ length }) => length > 0)) return undefined;
  const idle = plan.map((step) => (step.action.type === 'restart' ? INSTEAD_OF_RESTART : step));
  const control = (await run(idle)).observed.changes;
  return [...changes].some(([step, made]) => findExtraChange(made, control.get(step))) ? control : undefined;
}
