/** Pod CIDR flags, as in kube-controller-manager, for every command that runs controllers. */
import type { Command } from 'commander';
import { type PodRanges, podRangesOf } from '../../schemas/addresses/pod-ranges.js';

export interface PodRangeFlags {
  readonly clusterCidr?: string;
  readonly nodeCidrMaskSize?: string;
}

export const withPodRangeFlags = (command: Command): Command =>
  command
    .option('--cluster-cidr <range>', 'the addresses of all pods (default 10.208.0.0/12); the same for all hosts')
    .option('--node-cidr-mask-size <bits>', 'how long the prefix of a node is among these (default 24)');

/** Returns undefined for the default. Throws a one-line Error for invalid flags. */
export function podRangesIn({ clusterCidr, nodeCidrMaskSize }: PodRangeFlags): PodRanges | undefined {
  if (clusterCidr === undefined && nodeCidrMaskSize === undefined) return undefined;
  const ranges = podRangesOf(clusterCidr, nodeCidrMaskSize === undefined ? undefined : Number(nodeCidrMaskSize));
  if (typeof ranges === 'string') throw new Error(ranges);
  return ranges;
}
