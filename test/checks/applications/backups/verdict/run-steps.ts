/** Runs one sequence in a lab of its own. */
import { BareLab } from '../../../../../tools/lab/bare-lab.js';
import { ACTIONS } from './actions.js';
import type { Programs } from './machine.js';
import { Operator } from './operator.js';
import type { Step } from './stories.js';
import { TEAM_ACCESS } from './workloads.js';

export const nameOf = (step: Step): string => (typeof step === 'string' ? step : step.name);

async function startCluster(operator: Operator): Promise<void> {
  await operator.addMachine();
  await operator.machine.startTroupe();
  await operator.machine.apply(TEAM_ACCESS);
  await operator.machine.run(`user add dev --out ${operator.teamKubeconfig}`);
}

/** Returns the wrong results, each with its step. A step that cannot be completed is the last. */
export async function runSteps(steps: readonly Step[], programs: Programs): Promise<string[]> {
  const lab = await BareLab.start({ machines: 0, hasEngine: true, onPowerChange: () => {} });
  const operator = new Operator(lab, programs);
  const faults: string[] = [];
  for (const [index, step] of [startCluster, ...steps].entries()) {
    const action = typeof step === 'string' ? ACTIONS[step] : step;
    const failure = await action(operator).catch((error: Error) => error);
    if (failure) operator.faults.push(failure.message);
    faults.push(...operator.faults.splice(0).map((fault) => `step ${index}, ${nameOf(step)}: ${fault.trim()}`));
    if (failure) break;
  }
  await operator.leave();
  return faults;
}
