/** ListenerSets: listeners that are attached to a Gateway from separate objects. */
import type { ObjectKey } from '../../schemas/meta/object.js';
import { GATEWAY_GROUP, type GatewayItem, type ListenerSetItem } from '../../schemas/messages/gateway-objects.js';
import { byAge, type GatewaySources, isAllowed, namespaceOf } from './gateway-sources.js';

export interface OwnSet {
  readonly gateway: ObjectKey;
  readonly item: ListenerSetItem;
  /** Set if the Gateway does not allow ListenerSets from this namespace. */
  readonly problem?: { readonly reason: string; readonly message: string };
}

/** The Gateways of classes that Troupe serves, oldest first. */
export const ownGateways = ({ gateways, classes }: GatewaySources): (readonly [ObjectKey, GatewayItem])[] =>
  [...gateways].filter(([, { className }]) => classes.has(className)).sort(byAge);

/** The ListenerSets of those Gateways, oldest first. */
export function ownSets(sources: GatewaySources): ReadonlyMap<ObjectKey, OwnSet> {
  const gateways = new Map(ownGateways(sources));
  const sets = new Map<ObjectKey, OwnSet>();
  for (const [key, item] of [...sources.sets].sort(byAge)) {
    const own = namespaceOf(key);
    const { group = GATEWAY_GROUP, kind = 'Gateway', name, namespace = own } = item.parentRef;
    const gateway = `${namespace}/${name}`;
    const parent = group === GATEWAY_GROUP && kind === 'Gateway' ? gateways.get(gateway) : undefined;
    if (!parent) continue;
    const isIn = isAllowed(parent.allowedListeners?.namespaces ?? {}, namespace, own, sources.labelsOf);
    const problem = {
      reason: 'NotAllowed',
      message: `Gateway ${gateway} does not allow ListenerSets from this namespace`,
    };
    sets.set(key, { gateway, item, ...(!isIn && { problem }) });
  }
  return sets;
}
