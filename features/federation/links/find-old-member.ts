import { isSupportedPeer, OLDEST_PEER, troupeVersionIn } from '../../../schemas/release.js';

/**
 * Explains why the hub refuses a member whose API reports this version. Undefined for a supported release of Troupe,
 * and for any other Kubernetes.
 */
export function findOldMember(kubernetesVersion: string): string | undefined {
  const version = troupeVersionIn(kubernetesVersion);
  if (version === undefined || isSupportedPeer(version)) return undefined;
  return `The member runs Troupe ${version}, but the hub requires ${OLDEST_PEER} or later, and sends it no changes.`;
}
