/** Sets the protected labels of the nodes of `troupe up --bus`. A node link cannot tell their agents from any other. */
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import { isProtectedFromAgents } from '../../schemas/kinds/core/node-labels.js';
import type { Node } from '../../schemas/meta/object.js';
import { SITE_LABEL } from '../../schemas/sites/site.js';

/** `node` is what the agent is about to register. Idempotent. Throws StatusError. */
export async function grantOwnLabels(client: ResourceClient, node: Node): Promise<void> {
  const { name, annotations, labels: { [SITE_LABEL]: _site, ...labels } = {} } = node.metadata;
  if (!Object.keys(labels).some(isProtectedFromAgents)) return;
  if (await client.read('nodes', name))
    await client.patch('nodes', name, { patchType: 'merge', patch: { metadata: { labels } }, target: '' });
  else await client.create('nodes', { ...node, metadata: { name, labels, ...(annotations && { annotations }) } });
}
