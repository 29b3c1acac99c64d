/**
 * Publishes a node's CSI drivers in its CSINode, which the scheduler and provisioners use, and in the Node's labels and
 * annotation.
 */
import type { ActorContext } from '../../runtime/actor/actor.js';
import { ConflictError } from '../../schemas/errors.js';
import { forbiddenNodeLabels } from '../../schemas/kinds/core/node-labels.js';
import type { NodeDriver } from '../../schemas/messages/csi-volumes.js';
import type { NodeUpProtocol } from '../../schemas/messages/node-link.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { KubeObject, Node } from '../../schemas/meta/object.js';
import { aboutObject } from './agent-bounds.js';

const CSI_NODES = 'csinodes.storage.k8s.io';
const NODE_IDS = 'csi.volume.kubernetes.io/nodeid';

const driverOf = ({ name, nodeID, topologyKeys, volumesMax }: NodeDriver) => ({
  name,
  nodeID,
  ...(topologyKeys.length > 0 ? { topologyKeys } : {}),
  ...(volumesMax === undefined ? {} : { allocatable: { count: volumesMax } }),
});

/** Idempotent. Throws ConflictError if a node label contradicts a driver's topology. */
export async function reconcileDrivers(
  { client, name }: Pick<ActorContext, 'client' | 'name'>,
  { drivers: reportedDrivers, topology }: Parameters<NodeUpProtocol['storageDrivers']>[0],
): Promise<void> {
  const node = (await client.read('nodes', name))?.object as Node | undefined;
  if (!node) return;
  const { uid } = node.metadata;
  await client.update<Node>('nodes', name, uid, (now) => markedNode(now, reportedDrivers, topology));
  const drivers = reportedDrivers.map(driverOf);
  const existing = (await client.read(CSI_NODES, name))?.object;
  if (existing) {
    await client.update<KubeObject>(CSI_NODES, name, existing.metadata.uid, (now) =>
      deepEqual((now.spec as { drivers?: unknown }).drivers ?? [], drivers) ? undefined : { ...now, spec: { drivers } },
    );
  } else if (drivers.length > 0) {
    await client.create(CSI_NODES, {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'CSINode',
      metadata: { name, ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name, uid }] },
      spec: { drivers },
    });
  }
}

/** Returns undefined if nothing changes. Topology labels outlive their driver, because its volumes stay in place. */
function markedNode(node: Node, drivers: readonly NodeDriver[], topology: Record<string, string>): Node | undefined {
  const { labels = {}, annotations = {}, name } = node.metadata;
  const [forbidden] = forbiddenNodeLabels({ ...topology, ...labels }, labels);
  if (forbidden !== undefined)
    throw new ConflictError(aboutObject('nodes', name), `a driver may not set the label ${forbidden}`);
  for (const [key, value] of Object.entries(topology)) {
    if (labels[key] === undefined || labels[key] === value) continue;
    const reason = `detected topology value collision: driver reported "${key}":"${value}" but existing label is "${key}":"${labels[key]}"`;
    throw new ConflictError(aboutObject('nodes', name), reason);
  }
  const { [NODE_IDS]: _, ...others } = annotations;
  const ids = JSON.stringify(Object.fromEntries(drivers.map((driver) => [driver.name, driver.nodeID])));
  const next = {
    labels: { ...labels, ...topology },
    annotations: drivers.length > 0 ? { ...others, [NODE_IDS]: ids } : others,
  };
  if (deepEqual(next, { labels, annotations })) return undefined;
  return { ...node, metadata: { ...node.metadata, ...next } };
}
