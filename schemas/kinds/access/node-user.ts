/** Nodes as API users: a kubelet is `system:node:<name>` in the group `system:nodes`. */

export const NODES_GROUP = 'system:nodes';
export const NODE_USER_PREFIX = 'system:node:';

/** Returns a node user's node name, which may be ''. Returns undefined for other users. */
export function nodeOfUser(name: string, groups: readonly string[]): string | undefined {
  if (!name.startsWith(NODE_USER_PREFIX) || !groups.includes(NODES_GROUP)) return undefined;
  return name.slice(NODE_USER_PREFIX.length);
}
