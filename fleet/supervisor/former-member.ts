import { type Fleet, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import { eraOf, findExcludingPeer } from './peer-reports.js';

/** Whether the node with the configuration `theirs` shows that this one is no longer a member. Pure. */
export function isFormerMember(own: Fleet, theirs: Fleet): boolean {
  if (!localControlPlaneNode(own)) return false;
  if (findExcludingPeer(own, new Map([[theirs.machine, theirs]])) !== undefined) return true;
  const isNewer = eraOf(theirs) === eraOf(own) && (theirs.revision ?? 0) > (own.revision ?? 0);
  return isNewer && !theirs.controlMachines.some(({ name }) => name === own.machine);
}
