/** Formats kube-scheduler's message for an unschedulable pod. */
import type { Decline } from '../../../schemas/messages/auction.js';
import { histogram } from '../facts/reason-histogram.js';

const NO_NODES = 'no nodes available to schedule pods';

export function mergeDeclines(declines: readonly Decline[]): Decline {
  const reasons: Record<string, number> = {};
  let [nodes, hopeless] = [0, 0];
  for (const decline of declines) {
    nodes += decline.nodes;
    hopeless += decline.hopeless;
    for (const reason in decline.reasons) reasons[reason] = (reasons[reason] ?? 0) + (decline.reasons[reason] ?? 0);
  }
  return { nodes, reasons, hopeless };
}

/**
 * Builds a message such as `0/5 nodes are available: 3 Insufficient cpu, ….` The explanation from preemption is
 * appended unless `preemptionMessage` is empty.
 */
export function declineMessage(decline: Decline, preemptionMessage: string): string {
  if (decline.nodes === 0) return NO_NODES;
  const reasons = decline.isOfPod ? Object.keys(decline.reasons).join(', ') : histogram(decline.reasons);
  const reason = `0/${decline.nodes} nodes are available: ${reasons}.`;
  return preemptionMessage ? `${reason} no new claims to deallocate, preemption: ${preemptionMessage}` : reason;
}
