/** Lists the machine's networks for a Node annotation, so that pod ranges can avoid them. Pure. */
import { ipRangeText } from '../../../schemas/go/ip-address.js';
import { NETWORKS_MAX } from '../../../schemas/addresses/pod-ranges.js';
import type { MachineRoute } from '../machine-routes.js';

/**
 * Sorts the widest networks first, so that they survive truncation. Skips per-pod interfaces, whose range is already
 * known.
 */
export function networksOfMachine(routes: readonly MachineRoute[]): string {
  const others = routes.filter(({ device }) => !device.startsWith('veth'));
  const sorted = others.map(({ range }) => range).sort((a, b) => a.bits - b.bits || Number(a.base - b.base));
  return [...new Set(sorted.map(ipRangeText))].slice(0, NETWORKS_MAX).join(',');
}
