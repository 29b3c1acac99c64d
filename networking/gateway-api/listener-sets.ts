/** ListenerSets: listeners that others than its owner give to a Gateway. Pure. */
import type { ObjectKey } from '../../schemas/meta/object.js';
import { GATEWAY_GROUP, type GatewayItem, type ListenerSetItem } from './gateway-objects.js';
import { byAge, type GatewaySources, isAllowed, namespaceOf } from './gateway-sources.js';

export interface OwnSet {
  readonly gateway: ObjectKey;
  readonly item: ListenerSetItem;
  /** Its Gateway takes none from there. */
  readonly flaw?: { readonly reason: string; readonly message: string };
}

/** Those of our classes, the oldest first. */
export const ownGateways = ({ gateways, classes }: GatewaySources): (readonly [ObjectKey, GatewayItem])[] =>
  [...gateways].filter(([, { className }]) => classes.has(className)).sort(byAge);

/** Those of our Gateways, the oldest first. */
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
    const flaw = { reason: 'NotAllowed', message: `Gateway ${gateway} takes no listeners of this namespace` };
    sets.set(key, { gateway, item, ...(!isIn && { flaw }) });
  }
  return sets;
}
