/** Decides whether a node may be declared off. Pure. */
import { findingsOf } from '../../../schemas/sites/neighbor-condition.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import type { Node } from '../../../schemas/meta/object.js';
import { SITE_NODES_MAX } from '../../../schemas/sites/neighbors.js';
import { siteOfNode } from '../../../schemas/sites/site.js';

const readinessOf = ({ status }: Node): string | undefined => conditionOf(status?.conditions, 'Ready')?.status;

/** Returns the evidence that the machine is still on, if there is any. */
export function findSignOfLife(node: Node, all: readonly Node[]): string | undefined {
  const { name } = node.metadata;
  if (readinessOf(node) !== 'Unknown') return 'its agent still reports to the control plane';
  const group = all.filter((other) => siteOfNode(other) === siteOfNode(node));
  const watchers = group.filter((other) => readinessOf(other) === 'True' && findingsOf(other));
  const hearing = watchers.find((other) => findingsOf(other)!.mute.includes(name));
  if (hearing) return `its pods still answer node ${hearing.metadata.name}`;
  // Only in a small group does each node watch all others, so that no finding means that it gets answers.
  if (!findingsOf(node) || group.length > SITE_NODES_MAX) return undefined;
  const reaching = watchers.find((other) => !findingsOf(other)!.lost.includes(name));
  return reaching && `node ${reaching.metadata.name} still reaches it`;
}
