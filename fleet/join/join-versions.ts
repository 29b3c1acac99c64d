/** Refuses a join between a machine and a control plane unless both run `OLDEST_PEER` or later. Pure. */
import { isSupportedPeer, OLDEST_PEER, release } from '../../schemas/release.js';
import type { FleetFacts, JoinRequest } from './join-messages.js';

/** Returns why this control plane refuses the machine's version. 0.3.0 sends none, but is the first to know the port. */
export function findMachineVersionProblem({
  version,
  knowsStorePort,
}: Pick<JoinRequest, 'version' | 'knowsStorePort'>): string | undefined {
  if (isSupportedPeer(version ?? (knowsStorePort ? '0.3.0' : undefined))) return undefined;
  return `this machine runs a version of Troupe older than ${OLDEST_PEER}, which the cluster does not support: install Troupe ${release.version} here, and repeat the command`;
}

/** Returns why this machine refuses the control plane's version. 0.3.0 sends none, but is the first with the check. */
export function findClusterVersionProblem(
  address: string,
  { version, hasNetworkCheck }: Pick<FleetFacts, 'version' | 'hasNetworkCheck'>,
): string | undefined {
  if (isSupportedPeer(version ?? (hasNetworkCheck ? '0.3.0' : undefined))) return undefined;
  return `${address} runs a version of Troupe older than ${OLDEST_PEER}, which ${release.version} does not support: run \`troupe upgrade\` on the control-plane nodes first, or install their version here`;
}
