/** Finds the nodes outside sites that cannot reach another node, although both reach the control plane. */
import { findingsOf, PEERS_CONDITION } from '../../../schemas/sites/neighbor-condition.js';
import type { KubeObject, Node } from '../../../schemas/meta/object.js';
import { NEIGHBOR_PORT } from '../../../schemas/sites/neighbors.js';
import { conditionWith, type Finding, MINUTE, sentence, sinceOf } from './finding.js';

export function findUnreachableNeighbors(node: KubeObject): Finding[] {
  const condition = conditionWith(node, PEERS_CONDITION, 'False');
  if (!condition) return [];
  const { lost, mute } = findingsOf(node as Node)!;
  // A dead neighbor has a problem of its own, and one that has just returned is not found at once.
  const unless: Finding['unless'] = async (lookup, _, nowMs) => {
    for (const name of [...lost, ...mute]) {
      const neighbor = await lookup('nodes', name);
      const ready = neighbor && conditionWith(neighbor, 'Ready', 'True');
      if (ready && nowMs >= sinceOf(neighbor, ready) + MINUTE) return false;
    }
    return true;
  };
  return [
    {
      reason: 'NeighborUnreachable',
      sinceMs: sinceOf(node, condition),
      graceMs: MINUTE,
      cause: `The node cannot follow another that is Ready: ${sentence(condition.message)}`,
      advice: `Check the network between the machines, and that firewalls allow the pod network and TCP port ${NEIGHBOR_PORT}.`,
      unless,
    },
  ];
}
