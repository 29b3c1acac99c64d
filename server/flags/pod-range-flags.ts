/** Pod CIDR flags, as in kube-controller-manager, for every command that runs controllers. */
import type { Command } from 'commander';
import { type PodRanges, parsePodRanges } from '../../schemas/addresses/pod-ranges.js';

export interface PodRangeFlags {
  readonly clusterCidr?: string;
  readonly nodeCidrMaskSize?: string;
}

export const withPodRangeFlags = (command: Command): Command =>
  command
    .option('--cluster-cidr <range>', 'CIDR for pod addresses; must match on all hosts (default: 10.208.0.0/12)')
    .option('--node-cidr-mask-size <bits>', "Prefix length of each node's pod CIDR (default: 24)");

/** Returns undefined for the default. Throws a one-line Error for invalid flags. */
export function parsePodRangeFlags({ clusterCidr, nodeCidrMaskSize }: PodRangeFlags): PodRanges | undefined {
  if (clusterCidr === undefined && nodeCidrMaskSize === undefined) return undefined;
  const ranges = parsePodRanges(clusterCidr, nodeCidrMaskSize === undefined ? undefined : Number(nodeCidrMaskSize));
  if (typeof ranges === 'string') throw new Error(ranges);
  return ranges;
}
