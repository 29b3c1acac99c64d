/** Node feeds of Gateways and their routes. They are active once the Gateway API CRDs are installed. */
import { INGRESS_PROXY_CONTROLLER } from '../kinds/networking/default-ingress-class.js';
import type { Labels } from '../meta/label-selector.js';
import type { KubeObject } from '../meta/object.js';
import {
  GATEWAY_GROUP,
  type GatewayItem,
  type GrantItem,
  type ListenerSetItem,
  type PolicyItem,
  type RouteItem,
  type RouteKind,
} from './gateway-objects.js';
import type { NodeFeed } from './node-link-feeds.js';

const typeOf = (plural: string): string => `${plural}.${GATEWAY_GROUP}`;
const ageOf = ({ metadata }: KubeObject) => ({
  created: metadata.creationTimestamp,
  generation: metadata.generation ?? 1,
});

/** Includes only the classes that name Troupe's controller. */
export const gatewayClassFeed: NodeFeed<true> = {
  name: 'gateway-classes',
  type: typeOf('gatewayclasses'),
  isCustom: true,
  project: (object) => (object['spec']?.controllerName === INGRESS_PROXY_CONTROLLER ? true : undefined),
};

export const gatewayFeed: NodeFeed<GatewayItem> = {
  name: 'gateways',
  type: typeOf('gateways'),
  isCustom: true,
  project(object) {
    const {
      gatewayClassName = '',
      listeners = [],
      addresses: wanted,
      allowedListeners,
      tls,
      infrastructure,
    } = object['spec'] ?? {};
    if (object.metadata.deletionTimestamp) return undefined;
    const addresses = (object['status']?.addresses ?? []).map(({ value }: { value: string }) => value);
    return {
      ...ageOf(object),
      className: gatewayClassName,
      listeners,
      ...(addresses.length > 0 && { addresses }),
      ...(wanted && { wanted }),
      ...(allowedListeners && { allowedListeners }),
      ...(tls && { tls }),
      ...(infrastructure?.parametersRef && { parameters: infrastructure.parametersRef.kind }),
    };
  },
};

export const listenerSetFeed: NodeFeed<ListenerSetItem> = {
  name: 'listener-sets',
  type: typeOf('listenersets'),
  isCustom: true,
  project(object) {
    const { parentRef, listeners = [] } = object['spec'] ?? {};
    return object.metadata.deletionTimestamp || !parentRef ? undefined : { ...ageOf(object), parentRef, listeners };
  },
};

export const backendPolicyFeed: NodeFeed<PolicyItem> = {
  name: 'backend-tls-policies',
  type: typeOf('backendtlspolicies'),
  isCustom: true,
  project(object) {
    const { targetRefs = [], validation, options } = object['spec'] ?? {};
    return object.metadata.deletionTimestamp || !validation
      ? undefined
      : { ...ageOf(object), targetRefs, validation, ...(options && { options }) };
  },
};

const routeFeed = (name: string, kind: RouteKind, plural: string): NodeFeed<RouteItem> => ({
  name,
  type: typeOf(plural),
  isCustom: true,
  project(object) {
    const { parentRefs = [], hostnames = [], rules = [] } = object['spec'] ?? {};
    return object.metadata.deletionTimestamp ? undefined : { ...ageOf(object), kind, parentRefs, hostnames, rules };
  },
});

const requestFeeds = [
  routeFeed('http-routes', 'HTTPRoute', 'httproutes'),
  routeFeed('grpc-routes', 'GRPCRoute', 'grpcroutes'),
];

/** These types are in the Gateway API's standard channel since 1.6. */
const connectionFeeds = [
  routeFeed('tls-routes', 'TLSRoute', 'tlsroutes'),
  routeFeed('tcp-routes', 'TCPRoute', 'tcproutes'),
];

export const routeFeeds: readonly NodeFeed<RouteItem>[] = [...requestFeeds, ...connectionFeeds];

export const grantFeed: NodeFeed<GrantItem> = {
  name: 'reference-grants',
  type: typeOf('referencegrants'),
  isCustom: true,
  project: (object) => ({ from: object['spec']?.from ?? [], to: object['spec']?.to ?? [] }),
};

const typesOf = (feeds: readonly { readonly type: string }[]): readonly string[] => feeds.map(({ type }) => type);

/** The required types, which are all installed by one manifest. */
export const gatewayTypes = typesOf([gatewayClassFeed, gatewayFeed, ...requestFeeds, grantFeed]);
/** Optional types, served if their CRDs are installed. */
export const newerGatewayTypes = typesOf([...connectionFeeds, listenerSetFeed, backendPolicyFeed]);

const OWN_NAME = 'kubernetes.io/metadata.name';

/**
 * Namespace labels, by which Gateways select the routes that they accept. The name label is omitted because it equals
 * the item's key.
 */
export const namespaceLabelFeed: NodeFeed<Labels> = {
  name: 'namespace-labels',
  type: 'namespaces',
  project({ metadata }) {
    const labels = Object.entries(metadata.labels ?? {}).filter(([name]) => name !== OWN_NAME);
    return labels.length > 0 ? Object.fromEntries(labels) : undefined;
  },
};

export const labelsOfNamespace = (items: Pick<ReadonlyMap<string, Labels>, 'get'>, name: string): Labels => ({
  ...items.get(name),
  [OWN_NAME]: name,
});
