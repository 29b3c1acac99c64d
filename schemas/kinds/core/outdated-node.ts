/** A node is outdated if its agent is older than `OLDEST_PEER`. It keeps its pods, and gets no new ones. Pure. */
import type { Node } from '../../meta/object.js';
import { isSupportedPeer, OLDEST_PEER, troupeVersionIn } from '../../release.js';

/** The type of the condition that an outdated Node has once its agent has connected. */
export const AGENT_OUTDATED = 'AgentOutdated';

export const UPGRADE_NODE_ADVICE =
  'Run `troupe upgrade workers start` on a control-plane node, or install the new version on the machine and run `troupe upgrade` there.';

const versionOf = (status: Node['status']): string | undefined => troupeVersionIn(status?.nodeInfo?.kubeletVersion);

/** A Node that no agent of Troupe has registered is not outdated. */
export function isOutdatedNode(status: Node['status']): boolean {
  const version = versionOf(status);
  return version !== undefined && !isSupportedPeer(version);
}

export const describeOutdatedNode = (status: Node['status']): string =>
  `The node runs Troupe ${versionOf(status)}, but the control plane supports ${OLDEST_PEER} and later. It keeps its pods and gets no new ones.`;
