/** The Gateway API's objects, as far as the edge reads them (gateway.networking.k8s.io, standard channel of 1.6). */
import type { LabelSelector } from '../../schemas/meta/label-selector.js';

export const GATEWAY_GROUP = 'gateway.networking.k8s.io';

/** Of an object in another namespace only where a ReferenceGrant says so. */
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

/** Whom a Gateway trusts. */
export interface ClientValidation {
  readonly mode?: string;
  readonly caCertificateRefs?: readonly ObjectReference[];
}

/** Of a Gateway: its own certificate for pods that ask for one, and what it asks of clients. */
export interface GatewayTls {
  readonly backend?: { readonly clientCertificateRef?: ObjectReference };
  readonly frontend?: {
    readonly default?: { readonly validation?: ClientValidation };
    readonly perPort?: readonly { readonly port: number; readonly tls?: { readonly validation?: ClientValidation } }[];
  };
}

interface Item {
  /** As in metadata: of several that want the same, the oldest has it. */
  readonly created: string;
  readonly generation: number;
}

export interface GatewayItem extends Item {
  readonly className: string;
  readonly listeners: readonly GatewayListener[];
  /** Absent: it takes no ListenerSets. */
  readonly allowedListeners?: { readonly namespaces?: AllowedNamespaces };
  readonly tls?: GatewayTls;
  /** The kind of the object with its settings: there is none that is known here. */
  readonly parameters?: string;
  /** Where it is by its status: it stays there. */
  readonly addresses?: readonly string[];
  /** Where it asks to be. */
  readonly wanted?: readonly { readonly type?: string; readonly value?: string }[];
}

/** More listeners of a Gateway, by somebody else. */
export interface ListenerSetItem extends Item {
  readonly parentRef: ObjectReference;
  readonly listeners: readonly GatewayListener[];
}

/** Which namespaces may have something. */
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
  /** Of an HTTPRoute a word, of a GRPCRoute a service and its method. */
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

/** BackendTLSPolicy: that pods of a Service speak TLS, and whose certificates they have. */
export interface PolicyItem extends Item {
  readonly targetRefs: readonly (ObjectReference & { readonly sectionName?: string })[];
  readonly validation: {
    readonly hostname: string;
    readonly caCertificateRefs?: readonly ObjectReference[];
    /** `System`: those that the machine trusts. */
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

/** Without its time and the object's generation, which whoever writes it adds. */
export interface GatewayCondition {
  readonly type: string;
  readonly status: 'True' | 'False';
  readonly reason: string;
  readonly message: string;
}
