/**
 * The fields of Gateway API objects that the ingress proxy uses (gateway.networking.k8s.io, standard channel of 1.6).
 */
import type { LabelSelector } from '../meta/label-selector.js';

export const GATEWAY_GROUP = 'gateway.networking.k8s.io';

/** A reference to another namespace requires a ReferenceGrant. */
export interface ObjectReference {
  readonly group?: string;
  readonly kind?: string;
  readonly name: string;
  readonly namespace?: string;
}

export interface GatewayListener {
  readonly name: string;
  readonly hostname?: string;
  readonly port: number;
  readonly protocol: string;
  readonly tls?: {
    readonly mode?: string;
    readonly certificateRefs?: readonly ObjectReference[];
    readonly options?: Readonly<Record<string, string>>;
  };
  readonly allowedRoutes?: {
    readonly namespaces?: AllowedNamespaces;
    readonly kinds?: readonly { readonly group?: string; readonly kind: string }[];
  };
}

/** How a Gateway verifies client certificates. */
export interface ClientValidation {
  readonly mode?: string;
  readonly caCertificateRefs?: readonly ObjectReference[];
}

/** A Gateway's client certificate for backends, and its validation of the certificates of its own clients. */
export interface GatewayTls {
  readonly backend?: { readonly clientCertificateRef?: ObjectReference };
  readonly frontend?: {
    readonly default?: { readonly validation?: ClientValidation };
    readonly perPort?: readonly { readonly port: number; readonly tls?: { readonly validation?: ClientValidation } }[];
  };
}

interface Item {
  /** The creationTimestamp. In a conflict, the oldest object wins. */
  readonly created: string;
  readonly generation: number;
}

export interface GatewayItem extends Item {
  readonly className: string;
  readonly listeners: readonly GatewayListener[];
  /** Absent: the Gateway accepts no ListenerSets. */
  readonly allowedListeners?: { readonly namespaces?: AllowedNamespaces };
  readonly tls?: GatewayTls;
  /** The kind that its `parametersRef` refers to. No such kind is supported. */
  readonly parameters?: string;
  /** The addresses in its status, which it keeps. */
  readonly addresses?: readonly string[];
  /** The addresses requested in its spec. */
  readonly wanted?: readonly { readonly type?: string; readonly value?: string }[];
}

/** A ListenerSet: additional listeners for a Gateway, defined in a separate object. */
export interface ListenerSetItem extends Item {
  readonly parentRef: ObjectReference;
  readonly listeners: readonly GatewayListener[];
}

/** The namespaces from which routes or ListenerSets may attach. */
export interface AllowedNamespaces {
  readonly from?: string;
  readonly selector?: LabelSelector;
}

export interface ParentReference extends ObjectReference {
  readonly sectionName?: string;
  readonly port?: number;
}

export interface HeaderModifier {
  readonly set?: readonly { readonly name: string; readonly value: string }[];
  readonly add?: readonly { readonly name: string; readonly value: string }[];
  readonly remove?: readonly string[];
}

export interface PathModifier {
  readonly type: string;
  readonly replaceFullPath?: string;
  readonly replacePrefixMatch?: string;
}

export interface CorsFilter {
  readonly allowOrigins?: readonly string[];
  readonly allowMethods?: readonly string[];
  readonly allowHeaders?: readonly string[];
  readonly exposeHeaders?: readonly string[];
  readonly allowCredentials?: boolean;
  readonly maxAge?: number;
}

export interface RouteFilter {
  readonly type: string;
  readonly requestHeaderModifier?: HeaderModifier;
  readonly responseHeaderModifier?: HeaderModifier;
  readonly requestRedirect?: {
    readonly scheme?: string;
    readonly hostname?: string;
    readonly path?: PathModifier;
    readonly port?: number;
    readonly statusCode?: number;
  };
  readonly cors?: CorsFilter;
  readonly urlRewrite?: { readonly hostname?: string; readonly path?: PathModifier };
  readonly extensionRef?: ObjectReference;
}

export interface BackendReference extends ObjectReference {
  readonly port?: number;
  readonly weight?: number;
  readonly filters?: readonly RouteFilter[];
}

export interface ValueMatch {
  readonly type?: string;
  readonly name: string;
  readonly value: string;
}

export interface RouteMatch {
  readonly path?: { readonly type?: string; readonly value?: string };
  readonly headers?: readonly ValueMatch[];
  readonly queryParams?: readonly ValueMatch[];
  /** The HTTP method for an HTTPRoute, or the service and method for a GRPCRoute. */
  readonly method?: string | { readonly type?: string; readonly service?: string; readonly method?: string };
}

export interface RouteRule {
  readonly matches?: readonly RouteMatch[];
  readonly filters?: readonly RouteFilter[];
  readonly backendRefs?: readonly BackendReference[];
  readonly timeouts?: { readonly request?: string; readonly backendRequest?: string };
  readonly retry?: object;
  readonly sessionPersistence?: object;
}

export type RouteKind = 'HTTPRoute' | 'GRPCRoute' | 'TLSRoute' | 'TCPRoute';

export interface RouteItem extends Item {
  readonly kind: RouteKind;
  readonly parentRefs: readonly ParentReference[];
  readonly hostnames: readonly string[];
  readonly rules: readonly RouteRule[];
}

/** A BackendTLSPolicy: the pods of a Service use TLS, and their certificates are verified as specified. */
export interface PolicyItem extends Item {
  readonly targetRefs: readonly (ObjectReference & { readonly sectionName?: string })[];
  readonly validation: {
    readonly hostname: string;
    readonly caCertificateRefs?: readonly ObjectReference[];
    /** `System`: the root CAs of the node. */
    readonly wellKnownCACertificates?: string;
    readonly subjectAltNames?: readonly { readonly type: string; readonly hostname?: string; readonly uri?: string }[];
  };
  readonly options?: Readonly<Record<string, string>>;
}

export interface GrantItem {
  readonly from: readonly { readonly group: string; readonly kind: string; readonly namespace: string }[];
  readonly to: readonly { readonly group: string; readonly kind: string; readonly name?: string }[];
}

/** Why a condition is not in its normal state. */
export interface ConditionCause {
  readonly reason: string;
  readonly message: string;
}

/** Without lastTransitionTime and observedGeneration, which are added when the status is written. */
export interface GatewayCondition {
  readonly type: string;
  readonly status: 'True' | 'False';
  readonly reason: string;
  readonly message: string;
}
