/** `troupe chaos FAULT`: injects one fault into a running cluster. A timed fault outlasts the command. */
import { ClusterClient } from '../../../client/cluster-client.js';
import { ForegroundClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { durationText } from '../../../server/process/durations.js';
import { type AdminOptions, type ClusterAdmin, withAdmin } from '../../../server/admin/cluster-admin.js';
import { type Action, actionDurationMs, needsClient } from '../../../chaos/actions.js';
import { ChaosError } from '../../../chaos/chaos-error.js';
import type { FaultWords } from '../../../chaos/fault-table.js';
import { injectAction } from '../../../chaos/inject-action.js';
import { parseFault } from '../../../chaos/parse-action.js';
import { PodFaults } from '../../../chaos/pod-faults.js';

export function act(typed: FaultWords, options: AdminOptions): Promise<void> {
  const action = parseFault(typed);
  if (needsClient(action) && options.bus !== undefined)
    throw new ChaosError('pods and labels are found through the API: use --kubeconfig, not --bus');
  return withAdmin(options, async (admin) => {
    const client = needsClient(action) ? await ClusterClient.connect(options, { retry: 'throttled' }) : undefined;
    const messages = await inject(action, admin, client).finally(() => client?.close());
    if (action.kind === 'kill' || action.kind === 'pause') return messages;
    const expiry = `The fault expires after ${durationText(actionDurationMs(action))}`;
    return [...messages, `${expiry}; \`${followUpLine('chaos', ['calm'])}\` stops it now.`];
  });
}

async function inject(
  action: Action,
  admin: ClusterAdmin,
  client: ClusterClient | undefined,
): Promise<readonly string[]> {
  const namespace = client?.namespace ?? 'default';
  const podFaults = client && new PodFaults(client, namespace, new ForegroundClock());
  try {
    const targets = { admin, client, podFaults, namespace };
    const { messages } = await injectAction(action, targets, new SystemRandom(), () => {});
    return [...messages, ...((await podFaults?.leaveActive()) ?? [])];
  } catch (error) {
    await podFaults?.endAll();
    throw error;
  }
}
