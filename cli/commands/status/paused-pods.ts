/** The pods that this machine's node has paused. They come from its agent's file, because it is usually offline. */
import { waitingOf } from '../../../health/container-health.js';
import type { AgentState } from '../../../node-agent/node/agent-state.js';
import { pausedContainersOf } from '../../../schemas/kinds/pod/paused-containers.js';
import { isTerminalPhase } from '../../../schemas/meta/pod-phase.js';

export interface PausedPod {
  readonly namespace: string;
  readonly name: string;
  readonly cause: string;
}

/** The rest is in the JSON output. */
const NAMED_MAX = 10;

/** Returns undefined if there is none, or if the user may not read the file. */
export async function readPausedPods(state: AgentState): Promise<PausedPod[] | undefined> {
  const pods = (await state.load())?.pods ?? [];
  const paused = pods.flatMap(({ metadata: { namespace = '', name, deletionTimestamp }, status }) => {
    const [container] = pausedContainersOf(status);
    if (!container || deletionTimestamp || isTerminalPhase(status?.phase)) return [];
    return [{ namespace, name, cause: waitingOf(container)?.message?.trim() ?? '' }];
  });
  return paused.length > 0 ? paused : undefined;
}

export function describePausedPods(pods: readonly PausedPod[] | undefined): string[] {
  if (!pods) return [];
  return [
    '',
    'This node has paused pods that could not be replaced. They run again once the cause has ended:',
    ...pods.slice(0, NAMED_MAX).map(({ namespace, name, cause }) => `  - ${namespace}/${name}: ${cause}`),
    ...(pods.length > NAMED_MAX ? [`  - and ${pods.length - NAMED_MAX} more`] : []),
  ];
}
