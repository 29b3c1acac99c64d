import type { KubeObject } from '../../schemas/meta/object.js';

const NAMES_MAX = 3;

/** Names nodes in a warning, as in `nodes a, b, c and 2 more`. */
export function namesOfNodes(nodes: readonly KubeObject[]): string {
  const names = nodes.slice(0, NAMES_MAX).map(({ metadata }) => metadata.name);
  const rest = nodes.length - names.length;
  return `${nodes.length === 1 ? 'node' : 'nodes'} ${names.join(', ')}${rest > 0 ? ` and ${rest} more` : ''}`;
}
