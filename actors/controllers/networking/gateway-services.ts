/** Makes, changes and deletes the Services that go with Gateways. Those of Gateways that are gone are left to the garbage collector. */
import type { ResourceClient } from '../../../runtime/admission/resource-client.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { GATEWAY_GROUP } from '../../../schemas/edge/gateway/gateway-objects.js';
import {
  type GatewayService,
  gatewayServiceKey,
  gatewayServiceName,
} from '../../../schemas/edge/gateway/gateway-service.js';
import type { KubeObject, ObjectKey } from '../../../schemas/meta/object.js';
import { isNamespaceTerminating, unlessGone } from '../write-errors.js';

export interface OwnedService {
  /** The uid of its Gateway. */
  readonly owner: string;
  readonly metadata: KubeObject['metadata'];
  readonly isPooled: boolean;
}

/** Other implementations make Services for their Gateways, too, under other names. */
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

/** Takes one step towards `wanted`; its effect on the view calls for the next. Rejects with AlreadyExists where somebody else's Service has the name. */
export async function keepService(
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
  // No Service gets a cluster IP that began without one.
  if (!wanted || found.isPooled !== (wanted.spec.type === 'LoadBalancer'))
    await unlessGone(client.delete('services', key, { preconditions: { uid } }));
  else if (!bears(found, wanted)) await unlessGone(client.update('services', key, uid, (now) => changed(now, wanted)));
}

async function create(client: ResourceClient, wanted: GatewayService): Promise<void> {
  await client.create('services', wanted).catch((error: unknown) => {
    if (!isNamespaceTerminating(error)) throw error;
  });
}

const bears = ({ metadata }: OwnedService, { metadata: wanted }: GatewayService): boolean =>
  (['labels', 'annotations'] as const).every((field) =>
    Object.entries(wanted[field]).every(([name, value]) => metadata[field]?.[name] === value),
  );

const changed = (now: KubeObject, { metadata: { labels, annotations }, spec }: GatewayService): KubeObject => ({
  ...now,
  metadata: { ...now.metadata, labels, annotations },
  spec: { ...now['spec'], ...spec },
});
