/** The networks that a machine knows, for an annotation of its Node: pods of the cluster must have other addresses. Pure. */
import { ipRangeText } from '../../../schemas/go/ip-address.js';
import { NETWORKS_MAX } from '../../../schemas/addresses/pod-ranges.js';
import type { MachineRoute } from '../machine-routes.js';

/** The widest first: they say the most. Interfaces of single pods belong to a range that is known. */
export function networksOfMachine(routes: readonly MachineRoute[]): string {
  const others = routes.filter(({ device }) => !device.startsWith('veth'));
  const sorted = others.map(({ range }) => range).sort((a, b) => a.bits - b.bits || Number(a.base - b.base));
  return [...new Set(sorted.map(ipRangeText))].slice(0, NETWORKS_MAX).join(',');
}
