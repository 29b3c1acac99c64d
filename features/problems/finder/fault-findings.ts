/** Finds the chaos faults that are active in a pod. Pure. */
import { type ActivePodFault, activePodFaults, FAULT_CONDITION } from '../../../schemas/chaos/active-pod-faults.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../schemas/meta/pod-phase.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { conditionWith, type Finding, sinceOf } from './finding.js';

/** Each finding expires with one fault and names those that last longer, so the first that applies names them all. */
export function findFaults(pod: Pod): Finding[] {
  if (isTerminalPhase(pod.status?.phase)) return [];
  const faults = activePodFaults(pod, 0).toSorted((a, b) => a.endsAtMs - b.endsAtMs);
  return faults.map(({ endsAtMs }, index) => ({
    reason: 'FaultInjected',
    sinceMs: sinceOf(pod, conditionWith(pod, FAULT_CONDITION, 'True')),
    untilMs: endsAtMs,
    cause: `A chaos fault is active: the pod is ${faults.slice(index).map(describeFault).join(', and ')}.`,
    advice: 'The pod may be reported as ready although it cannot serve. Wait, or end the faults in its namespace.',
    command: `troupe chaos calm -n ${pod.metadata.namespace}`,
  }));
}

const describeFault = ({ description, endsAtMs }: ActivePodFault): string =>
  `${description} until ${formatTime(endsAtMs)}`;
