/** The condition of a DeviceTaintRule, with Kubernetes' reasons. Pure. */
import type { IDeviceTaint } from '../../../schemas/api/resource-v1.js';
import type { Pod } from '../../../schemas/meta/object.js';

export const EVICTION_CONDITION = 'EvictionInProgress';

const count = (amount: number, noun: string): string => `${amount} ${noun}${amount === 1 ? '' : 's'}`;

/** `pods` are those that the rule evicts, or would evict if its effect were NoExecute. */
export function evictionCondition(
  { effect }: IDeviceTaint,
  pods: readonly Pod[],
  before?: { readonly reason: string },
) {
  const condition = (status: 'True' | 'False', reason: string, message: string) => ({
    type: EVICTION_CONDITION,
    status,
    reason,
    message,
  });
  const namespaces = new Set(pods.map(({ metadata }) => metadata.namespace));
  const affected = `${count(pods.length, 'pod')} in ${count(namespaces.size, 'namespace')}`;
  if (effect === 'None') return condition('False', 'NoEffect', `The effect NoExecute would evict ${affected}.`);
  if (effect !== 'NoExecute') return condition('False', 'OtherEffect', 'Only the effect NoExecute evicts pods.');
  if (pods.length > 0) return condition('True', 'PodsPendingEviction', `${affected} must still be evicted.`);
  const hasEvicted = before?.reason === 'PodsPendingEviction' || before?.reason === 'Completed';
  return condition('False', hasEvicted ? 'Completed' : 'NotStarted', 'No pod is waiting for eviction.');
}
