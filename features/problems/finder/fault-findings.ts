/** Finds the chaos faults that are active in a pod or on a node. Pure. */
import { type ActivePodFault, activePodFaults } from '../../../schemas/chaos/active-pod-faults.js';
import { nodeOutageOf } from '../../../schemas/chaos/node-outage.js';
import { FAULT_CONDITION } from '../../../schemas/messages/chaos.js';
import type { KubeObject, Pod } from '../../../schemas/meta/object.js';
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

export function findOutage(node: KubeObject): Finding[] {
  const outage = nodeOutageOf(node);
  if (!outage) return [];
  const effect = outage.action === 'power-off' ? 'powered off' : 'cut off';
  return [
    {
      reason: 'FaultInjected',
      sinceMs: outage.startsAtMs,
      untilMs: outage.endsAtMs,
      cause: `A chaos fault is active: the node is ${effect} until ${formatTime(outage.endsAtMs)}.`,
      ...WAIT_FOR_OUTAGE,
    },
  ];
}

/** Replaces the advice for a node that has failed, if that is a chaos fault. */
export const outageAdviceOf = (node: KubeObject): Pick<Finding, 'advice' | 'command'> | undefined =>
  nodeOutageOf(node) && WAIT_FOR_OUTAGE;

const WAIT_FOR_OUTAGE = { advice: 'Wait for the end of the chaos fault, or end it.', command: 'troupe chaos calm' };

const describeFault = ({ description, endsAtMs }: ActivePodFault): string =>
  `${description} until ${formatTime(endsAtMs)}`;
