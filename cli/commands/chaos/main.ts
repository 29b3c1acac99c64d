/** `troupe chaos`: injects faults into a running cluster that allows it. */
import { durationText } from '../../../server/process/durations.js';
import { Operator, type OperatorOptions } from '../actors/operator.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { columnsOf } from '../../output/table.js';
import { type Action, actionText, actionDurationMs } from './actions.js';
import { ClusterFaults } from './cluster-faults.js';

export function act(action: Action, options: OperatorOptions): Promise<void> {
  return withFaults(options, async (faults) => {
    const { lines } = await faults.act(action);
    const isTemporary = action.kind === 'bus';
    return isTemporary
      ? [
          ...lines,
          `The fault expires after ${durationText(actionDurationMs(action))}; \`troupe chaos calm\` stops it now.`,
        ]
      : [...lines];
  });
}

export function calm(options: OperatorOptions): Promise<void> {
  return withFaults(options, async (faults) => {
    await faults.processes();
    return faults.clear();
  });
}

/** Lists the processes that accept faults, with their active faults. */
export function status(options: OperatorOptions): Promise<void> {
  return withFaults(options, async (faults) => {
    const processes = [...(await faults.processes()), ...(await faults.agents()).values()];
    const sorted = processes.sort((a, b) => (`${a.role} ${a.name}` < `${b.role} ${b.name}` ? -1 : 1));
    const rows = sorted.map(({ role, name, pid, faults: on }) => {
      const texts = on.map(({ struck, leftMs, ...fault }) => {
        const left = durationText(Math.ceil(leftMs / 1_000) * 1_000);
        return `${actionText({ kind: 'bus', fault })} (${left} left, ${struck} messages affected)`;
      });
      return [role, name, String(pid), texts.join('; ') || '<none>'];
    });
    return columnsOf([['ROLE', 'NAME', 'PID', 'FAULTS'], ...rows]);
  });
}

async function withFaults(options: OperatorOptions, work: (faults: ClusterFaults) => Promise<string[]>): Promise<void> {
  const operator = await Operator.connect(options);
  try {
    const lines = await work(new ClusterFaults(operator, new SystemRandom()));
    process.stdout.write(`${lines.join('\n')}\n`);
  } finally {
    await operator.close();
  }
}
