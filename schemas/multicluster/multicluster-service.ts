/** Multi-cluster Services (KEP-1645): their names and labels, and what a member publishes about its exports. */
import { hash } from 'node:crypto';

export const SERVICES_VERSION = 'multicluster.x-k8s.io/v1beta1';
export const SERVICE_EXPORT_TYPE = 'serviceexports.multicluster.x-k8s.io';
export const CLUSTERSET_DOMAIN = 'clusterset.local';

export const SERVICE_NAME_LABEL = 'multicluster.kubernetes.io/service-name';
export const SOURCE_CLUSTER_LABEL = 'multicluster.kubernetes.io/source-cluster';
/** Marks the objects that the agent has created for an import. The value is the name of the ServiceImport. */
export const IMPORT_LABEL = 'troupe.dev/service-import';

/** The Service through which other members reach this one's gateway. It is in the agent's namespace. */
export const GATEWAY_KEY = 'troupe-federation-agent/gateway';
/** The gateway's ports are above Linux's ephemeral range. */
export const gatewayPorts = { first: 61_000, count: 4_000 } as const;

const DERIVED_SUFFIX = '-clusterset';
const NAME_CHARS_MAX = 63 - DERIVED_SUFFIX.length;
const HASH_CHARS = 8;

/** The name of the Service that holds an import's ClusterSet IP and endpoints. */
export function derivedNameOf(name: string): string {
  if (name.length <= NAME_CHARS_MAX) return name + DERIVED_SUFFIX;
  return name.slice(0, NAME_CHARS_MAX - HASH_CHARS) + hash('sha256', name).slice(0, HASH_CHARS) + DERIVED_SUFFIX;
}

export interface ExportedPort {
  /** Empty for a single unnamed port. */
  readonly name: string;
  readonly protocol: string;
  readonly port: number;
  readonly appProtocol?: string | undefined;
}

/** The properties on which all exports of one name should agree. */
export interface ServiceProperties {
  readonly type: 'ClusterSetIP' | 'Headless';
  readonly ports: readonly ExportedPort[];
  readonly ipFamilies: readonly string[];
  /** Present with ClientIP session affinity. */
  readonly affinitySeconds?: number | undefined;
  readonly internalTrafficPolicy?: string | undefined;
  readonly trafficDistribution?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

/** The ready endpoints of one EndpointSlice. */
export interface ExportedSlice {
  readonly id: string;
  readonly addressType: string;
  readonly ports: readonly ExportedPort[];
  readonly endpoints: readonly { readonly address: string; readonly hostname?: string | undefined }[];
}

export interface ExportedService extends ServiceProperties {
  readonly namespace: string;
  readonly name: string;
  /** The creation time of the ServiceExport. The oldest wins a conflict. */
  readonly createdAt: string;
  /** Only for a headless Service. The endpoints of others stay behind the gateway, so their changes cost nothing. */
  readonly slices?: readonly ExportedSlice[] | undefined;
}

export interface MemberGateway {
  /** The SHA-256 digest of the gateway's certificate, whose key never leaves the member. */
  readonly fingerprint: string;
  /** As `HOST:PORT`. Empty if the member only imports. */
  readonly addresses: readonly string[];
}

/** All that one member publishes. */
export interface MemberServices {
  readonly exports: readonly ExportedService[];
  readonly gateway?: MemberGateway | undefined;
  /** Only with headless exports. */
  readonly podRanges?: readonly string[] | undefined;
}

export const serviceLimits = {
  /** These two keep a member's record within one Secret in each importing member. */
  exportsMax: 500,
  exportCharsMax: 400_000,
  portsMax: 100,
  /** The limit for one headless export. More would not fit into a DNS response. */
  endpointsMax: 250,
  slicesMax: 20,
  /** The limit for exported labels, and separately for exported annotations. */
  metadataCharsMax: 8_192,
  addressesMax: 4,
  podRangesMax: 64,
  namespacesMax: 10_000,
  peersMax: 10_000,
} as const;
