/** The inputs from which Gateways and their routes are compiled. */
import { type Labels, matchesSelector } from '../../schemas/meta/label-selector.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { ParsedCaBundle } from '../proxy/read-ca-bundle.js';
import type { ParsedSecret, RoutedService } from '../ingress/ingress-sources.js';
import type {
  AllowedNamespaces,
  GatewayItem,
  GrantItem,
  ListenerSetItem,
  ObjectReference,
  PolicyItem,
  RouteItem,
} from '../../schemas/messages/gateway-objects.js';

type Known<Item> = Pick<ReadonlyMap<string, Item>, 'get'>;

export interface GatewaySources {
  readonly gateways: Iterable<readonly [ObjectKey, GatewayItem]>;
  readonly sets: Iterable<readonly [ObjectKey, ListenerSetItem]>;
  /** The names of the GatewayClasses that Troupe serves. */
  readonly classes: Pick<ReadonlySet<string>, 'has'>;
  /** Keyed by `HTTPRoute/namespace/name`. */
  readonly routes: Iterable<readonly [string, RouteItem]>;
  readonly grants: Iterable<readonly [ObjectKey, GrantItem]>;
  /** The addresses at which clients reach the nodes. */
  readonly addresses: readonly string[];
  readonly labelsOf: (namespace: string) => Labels | undefined;
  readonly services: Known<RoutedService>;
  readonly secrets: Known<ParsedSecret>;
  readonly policies: Iterable<readonly [ObjectKey, PolicyItem]>;
  /** CA bundles, keyed by their ConfigMap. */
  readonly caBundles: Known<ParsedCaBundle>;
}

export const namespaceOf = (key: ObjectKey): string => key.slice(0, key.indexOf('/'));

/** `own` is the namespace of the object that grants the permission. */
export function isAllowed(
  { from, selector }: AllowedNamespaces,
  own: string,
  namespace: string,
  labelsOf: GatewaySources['labelsOf'],
): boolean {
  if (from === 'Same') return namespace === own;
  return from === 'All' || (from === 'Selector' && matchesSelector(selector, labelsOf(namespace)));
}

/** Whether a ReferenceGrant permits the reference. References within a namespace are always permitted. */
export function isGranted(
  grants: GatewaySources['grants'],
  from: { readonly group: string; readonly kind: string; readonly namespace: string },
  { group = '', kind = '', name, namespace = from.namespace }: ObjectReference,
): boolean {
  if (namespace === from.namespace) return true;
  for (const [key, grant] of grants) {
    const isFrom = grant.from.some(
      (entry) => entry.group === from.group && entry.kind === from.kind && entry.namespace === from.namespace,
    );
    const isTo = grant.to.some(
      (entry) => entry.group === group && entry.kind === kind && (entry.name === undefined || entry.name === name),
    );
    if (namespaceOf(key) === namespace && isFrom && isTo) return true;
  }
  return false;
}

/** Sorts the oldest first, and by key if ages are equal. */
export function byAge<Item extends { readonly created: string }>(
  [keyA, a]: readonly [string, Item],
  [keyB, b]: readonly [string, Item],
): number {
  if (a.created !== b.created) return a.created < b.created ? -1 : 1;
  return keyA < keyB ? -1 : 1;
}
