/** Checks whether a single-process cluster (`npm start`) can be migrated to a fleet. Pure. */
import { isMachineName } from '../../schemas/fleet/machine-record.js';
import { commandLine, dataFlag } from '../../server/process/command-line.js';
import type { OldFacts } from './old-cluster.js';

/**
 * Returns one line per problem, including the fix. `nodes` lists the nodes that the fleet's first machine will have.
 */
export function inTheWayOfMoving(old: OldFacts, nodes: readonly string[]): readonly string[] {
  const start = (...flags: readonly string[]) => commandLine('up', [...dataFlag(old.folder), ...flags]);
  return [
    old.isEncrypted
      ? 'its store is encrypted and cannot be copied: write it in clear text first (docs/access.md), and give --encryption-config to `init`'
      : undefined,
    old.hasIdlePolicies
      ? `its network policies hold nothing back, and would in a fleet: try them first, by \`${start('--network', 'on')}\``
      : undefined,
    old.node === undefined || nodes.includes(old.node) ? undefined : whyOtherNode(old.node),
  ].flatMap((problem) => problem ?? []);
}

const whyOtherNode = (node: string): string =>
  isMachineName(node)
    ? `its pods and volumes are on the node ${node}, which this machine has to be: leave out --name and --runtime`
    : `its pods and volumes are on the node ${node}, and a machine's name has no dots: \`kubectl delete node ${node}\` there gives them up`;
