/** `troupe chaos`: injects faults into a running cluster. */
import { ClusterClient } from '../../../client/cluster-client.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { durationText } from '../../../server/process/durations.js';
import { columnsOf } from '../../output/table.js';
import { type AdminOptions, withAdmin } from '../actors/cluster-admin.js';
import { type CommandAction, actionText, actionDurationMs, isPodKill } from './actions.js';
import { ChaosError } from './chaos-error.js';
import { killPod } from './kill-pod.js';

export function act(action: CommandAction, options: AdminOptions): Promise<void> {
  if (isPodKill(action)) return actOnPod(action.select, options);
  return withAdmin(options, async (admin) => {
    const { messages } = await admin.inject(action, new SystemRandom());
    if (action.kind !== 'bus') return messages;
    const expiry = `The fault expires after ${durationText(actionDurationMs(action))}; \`troupe chaos calm\` stops it now.`;
    return [...messages, expiry];
  });
}

async function actOnPod(select: string, options: AdminOptions): Promise<void> {
  if (options.bus !== undefined) throw new ChaosError('pods are killed through the API: use --kubeconfig, not --bus');
  return withAdmin(options, async () => {
    const client = await ClusterClient.connect(options, { retry: 'throttled' });
    const result = await killPod(client, client.namespace, select, new SystemRandom()).finally(() => client.close());
    return result.messages;
  });
}

export function calm(options: AdminOptions): Promise<void> {
  return withAdmin(options, (admin) => admin.clear());
}

/** Lists the processes that accept faults, with their active faults. */
export function status(options: AdminOptions): Promise<void> {
  return withAdmin(options, async (admin) => {
    const sorted = (await admin.processes()).toSorted((a, b) =>
      `${a.role} ${a.name}` < `${b.role} ${b.name}` ? -1 : 1,
    );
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
