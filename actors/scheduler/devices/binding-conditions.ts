/** A device with binding conditions must be attached by its driver before its pod is bound. Pure. */
import type { ResourceClaim } from '../../../schemas/kinds/devices/resource-claim.js';
import { deviceIdOf } from '../../../schemas/kinds/devices/resource-claim-status.js';
import { parseTime } from '../../../schemas/meta/time.js';

export type BindingState =
  | { readonly kind: 'ready' }
  | { readonly kind: 'pending'; readonly leftMs: number }
  | { readonly kind: 'failed'; readonly reason: string };

export function bindingStateOf({ status }: ResourceClaim, nowMs: number, timeoutMs: number): BindingState {
  const { allocation, devices = [] } = status ?? {};
  let pending: string | undefined;
  for (const result of allocation?.devices?.results ?? []) {
    const [share, whole] = [deviceIdOf(result), deviceIdOf({ ...result, shareID: undefined })];
    const { conditions = [] } = devices.find((each) => [share, whole].includes(deviceIdOf(each))) ?? {};
    const isTrue = (type: string) => conditions.some((each) => each.type === type && each.status === 'True');
    const failure = result.bindingFailureConditions?.find(isTrue);
    if (failure) return { kind: 'failed', reason: `device binding failed: ${whole} has the condition ${failure}` };
    if (result.bindingConditions?.every(isTrue) === false) pending ??= whole;
  }
  if (pending === undefined) return { kind: 'ready' };
  const { allocationTimestamp } = allocation!;
  const leftMs = allocationTimestamp ? parseTime(allocationTimestamp) + timeoutMs - nowMs : timeoutMs;
  return leftMs > 0 ? { kind: 'pending', leftMs } : { kind: 'failed', reason: `device binding timeout: ${pending}` };
}
