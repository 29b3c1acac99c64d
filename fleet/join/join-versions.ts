/** Refuses a join between a machine and a control plane unless both run `OLDEST_PEER` or later. Pure. */
import { isSupportedPeer, OLDEST_PEER, release } from '../../schemas/release.js';
import type { JoinRequest } from './join-messages.js';

/** 0.3.0 sends no version, but is the first to know this setting. */
const SETTING_OF_030 = '--fast-replacement';

/** Returns why this control plane refuses the machine's version. The request is not validated. */
export function findMachineVersionProblem({
  version,
  knownFlags,
}: Pick<JoinRequest, 'version' | 'knownFlags'>): string | undefined {
  const is030 = Array.isArray(knownFlags) && knownFlags.includes(SETTING_OF_030);
  if (isSupportedPeer(typeof version === 'string' ? version : is030 ? '0.3.0' : undefined)) return undefined;
  return `this machine runs a version of Troupe older than ${OLDEST_PEER}, which the cluster does not support: install Troupe ${release.version} here, and repeat the command`;
}

/** Returns why this machine refuses the version of the control-plane node at `address`. */
export function findClusterVersionProblem(address: string, version: string | undefined): string | undefined {
  if (isSupportedPeer(version)) return undefined;
  return `${address} runs a version of Troupe older than ${OLDEST_PEER}, which ${release.version} does not support: run \`troupe upgrade\` on the control-plane nodes first, or install their version here`;
}
