/** When the pods of a claim must be evicted because one of its devices is tainted. Pure. */
import type { IDeviceRequestAllocationResult, IDeviceTaint } from '../../../schemas/api/resource-v1.js';
import { toleratesDeviceTaint } from '../../../schemas/kinds/devices/device-taints.js';
import type { ResourceClaim } from '../../../schemas/kinds/devices/resource-claim.js';
import { parseTime } from '../../../schemas/meta/time.js';

export const NEVER = Number.POSITIVE_INFINITY;

/** A toleration without a limit wins. Otherwise the shortest one counts. */
function timeOf(taint: IDeviceTaint, { tolerations = [] }: IDeviceRequestAllocationResult): number {
  const matching = tolerations.filter((toleration) => toleratesDeviceTaint(toleration, taint));
  if (matching.length === 0) return 0;
  if (matching.some(({ tolerationSeconds }) => tolerationSeconds === undefined)) return NEVER;
  const seconds = Math.max(0, Math.min(...matching.map(({ tolerationSeconds }) => tolerationSeconds!)));
  return (taint.timeAdded ? parseTime(taint.timeAdded) : 0) + seconds * 1_000;
}

/** Returns milliseconds since the epoch, or NEVER. */
export function evictionTimeOf(
  { status }: ResourceClaim,
  taintsOf: (result: IDeviceRequestAllocationResult) => readonly IDeviceTaint[],
): number {
  const times = (status?.allocation?.devices?.results ?? []).flatMap((result) =>
    taintsOf(result)
      .filter(({ effect }) => effect === 'NoExecute')
      .map((taint) => timeOf(taint, result)),
  );
  return times.reduce((soonest, time) => Math.min(soonest, time), NEVER);
}
