/**
 * Creates, updates and deletes the Service of each Gateway. The garbage collector deletes those of deleted Gateways.
 */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { GATEWAY_GROUP } from '../../../schemas/messages/gateway-objects.js';
import {
  type GatewayService,
  gatewayServiceKey,
  gatewayServiceName,
} from '../../../networking/gateway-api/gateway-service.js';
import type { KubeObject, ObjectKey } from '../../../schemas/meta/object.js';
import { isNamespaceTerminating, unlessGone } from '../write-errors.js';

export interface OwnedService {
  /** The UID of the owning Gateway. */
  readonly owner: string;
  readonly metadata: KubeObject['metadata'];
  readonly isPooled: boolean;
}

/** Matches by name as well as owner, because other implementations also create Services for their Gateways. */
export const ownedServicesView: ViewSpec<OwnedService> = {
  type: 'services',
  project({ metadata, spec }) {
    const owner = metadata.ownerReferences?.find(
      ({ apiVersion, kind, name }) =>
        kind === 'Gateway' && apiVersion.startsWith(`${GATEWAY_GROUP}/`) && gatewayServiceName(name) === metadata.name,
    );
    return owner && { owner: owner.uid, metadata, isPooled: spec?.type === 'LoadBalancer' };
  },
};

/**
 * Takes one step towards `wanted`; the resulting view change triggers the next. Rejects with AlreadyExists if an
 * unrelated Service has the name.
 */
export async function reconcileService(
  client: ResourceClient,
  services: View<OwnedService>,
  gateway: { readonly key: ObjectKey; readonly uid: string },
  wanted: GatewayService | undefined,
): Promise<void> {
  const key = gatewayServiceKey(gateway.key);
  const found = services.get(key);
  if (!found) return wanted && create(client, wanted);
  const { uid, deletionTimestamp } = found.metadata;
  if (found.owner !== gateway.uid || deletionTimestamp) return;
  // A Service created without a cluster IP cannot get one later, so a change of type recreates it.
  if (!wanted || found.isPooled !== (wanted.spec.type === 'LoadBalancer'))
    await unlessGone(client.delete('services', key, { preconditions: { uid } }));
  else if (!hasDesiredMetadata(found, wanted))
    await unlessGone(client.update('services', key, uid, (now) => withDesiredFields(now, wanted)));
}

async function create(client: ResourceClient, wanted: GatewayService): Promise<void> {
  await client.create('services', wanted).catch((error: unknown) => {
    if (!isNamespaceTerminating(error)) throw error;
  });
}

const hasDesiredMetadata = ({ metadata }: OwnedService, { metadata: wanted }: GatewayService): boolean =>
  (['labels', 'annotations'] as const).every((field) =>
    Object.entries(wanted[field]).every(([name, value]) => metadata[field]?.[name] === value),
  );

const withDesiredFields = (
  now: KubeObject,
  { metadata: { labels, annotations }, spec }: GatewayService,
): KubeObject => ({
  ...now,
  metadata: { ...now.metadata, labels, annotations },
  spec: { ...now['spec'], ...spec },
});
