/** Tells a node in a site whether a pod that it gives up would run elsewhere. */
import type { ActorContext } from '../../../runtime/actor/actor.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { isSpare } from '../../../schemas/kinds/pod/spares.js';
import type { AuctioneerProtocol } from '../../../schemas/messages/auction.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import { controllerOf, keyOf, type Node, type Pod } from '../../../schemas/meta/object.js';

/** Shorter than the agent's timeout. */
const DRY_RUN_MS = 3_000;

export async function canReplacePod({ client, directory }: ActorContext, pod: Pod): Promise<boolean> {
  const { metadata, spec } = pod;
  // A spare runs because its workload has no other pod.
  if (isSpare(metadata) || !controllerOf(pod) || (await isPinnedByTemplate(client, pod))) return false;
  const key = keyOf(metadata.namespace, metadata.name);
  const explanation = await directory.ref<AuctioneerProtocol>('auctioneer', 'main').explain({ key }, DRY_RUN_MS);
  const fitting = explanation.kind === 'explained' ? (explanation.now?.best ?? []) : [];
  for (const { node } of fitting) {
    if (node === spec.nodeName) continue;
    const other = (await client.read('nodes', node))?.object as Node | undefined;
    if (conditionOf(other?.status?.conditions, 'Ready')?.status === 'True') return true;
  }
  return false;
}

const OWNER_TYPES: ReadonlyMap<string, string> = new Map([
  ['ReplicaSet', 'replicasets.apps'],
  ['ReplicationController', 'replicationcontrollers'],
  ['StatefulSet', 'statefulsets.apps'],
  ['Job', 'jobs.batch'],
]);

/** A template with a node name bypasses the scheduler. */
async function isPinnedByTemplate(client: ResourceClient, pod: Pod): Promise<boolean> {
  const { kind, name } = controllerOf(pod)!;
  const type = OWNER_TYPES.get(kind);
  const owner = type === undefined ? undefined : await client.read(type, keyOf(pod.metadata.namespace, name));
  return Boolean(owner?.object['spec']?.template?.spec?.nodeName);
}
