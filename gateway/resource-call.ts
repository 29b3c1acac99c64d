/** An authorized resource request, as a verb receives it. */
import type { Duplex } from 'node:stream';
import type { ResourceClient } from '../runtime/writes/resource-client.js';
import type { ResourceBehaviour } from '../runtime/host/resource-host.js';
import type { KindCatalog } from '../runtime/kinds/kind-catalog.js';
import type { Clock } from '../runtime/process/clock.js';
import type { Logger } from '../runtime/process/logger.js';
import type { Random } from '../runtime/process/random.js';
import type { Turn } from '../runtime/process/turn.js';
import type { UsageReader } from '../runtime/usage/usage-reader.js';
import type { ResourceCache, ResourceCaches } from '../runtime/views/resource-cache.js';
import type { HostClockOffset } from '../schemas/clock-offset.js';
import type { UnsupportedHost } from '../schemas/messages/hosts.js';
import type { AnonymousRules } from '../schemas/access/read-authentication.js';
import type { ErrorSubject } from '../schemas/errors.js';
import type { KindDefinition } from '../schemas/kinds/kind.js';
import { keyOf, type ObjectKey } from '../schemas/meta/object.js';
import type { AccessLease } from './access/access-lease.js';
import type { Authorizer } from './access/authorizer.js';
import type { PolledUserRegistry } from './access/polled-user-registry.js';
import type { User } from './access/user.js';
import type { LinkReport } from '../schemas/sites/site-report.js';
import type { ApiRequest, ApiResponse } from './api-request.js';
import type { Fairness } from './fairness/fairness.js';
import type { PostJson } from '../runtime/webhooks/post-json.js';
import type { Bus } from '../bus/bus.js';
import type { OfferedTypes } from './offered/offered-types.js';
import type { PlacementExplainer, PodBinder, PodStreams } from './pod-ports.js';
import type { RequestProxy } from './proxy-port.js';
import type { Query } from './query.js';
import type { ResourcePath } from './resource-path.js';
import type { TokenIssuer } from './verbs/token-request.js';
import type { WatchHubs } from './watch/watch-hubs.js';
import type { QueryRoutes } from './node-queries/query-routes.js';
import type { Contained } from '../runtime/containment/containment.js';
import type { SnapshotStore } from '../runtime/snapshots/snapshot-store.js';
import type { FederationPort } from './federation-port.js';

/** The dependencies of verbs. */
export interface GatewayDependencies extends Contained {
  readonly catalog: KindCatalog;
  readonly caches: ResourceCaches;
  readonly client: ResourceClient;
  readonly authorizer: Authorizer;
  /** Absent if this process is the only writer. */
  readonly accessLease?: AccessLease | undefined;
  /** Absent if this process is the only writer, whose cache has the registry. */
  readonly userRegistry?: Pick<PolledUserRegistry, 'entry'> | undefined;
  /** The configuration of anonymous access. Without it, anonymous clients can read only health and version. */
  readonly anonymous?: AnonymousRules | undefined;
  /** Bundled types that are installed on first use. */
  readonly offered?: OfferedTypes | undefined;
  readonly watches: WatchHubs;
  /** Priority and fairness. Without it, requests are never queued. */
  readonly fairness?: Fairness | undefined;
  /** The resource actors' write logic, for writes through a version other than the storage version; 501 without. */
  readonly rules?: Pick<ResourceBehaviour, 'handle'> | undefined;
  /** Calls webhooks. */
  readonly post: PostJson;
  readonly clock: Clock;
  readonly random: Random;
  readonly turn: Turn;
  readonly logger: Logger;
  /** Logs, exec, attach, port-forward; 501 without. */
  readonly podStreams?: PodStreams | undefined;
  /** nodes/proxy, pods/proxy, services/proxy; 501 without. */
  readonly proxy?: RequestProxy | undefined;
  /** POST pods/binding; 501 without. */
  readonly podBinder?: PodBinder | undefined;
  /** GET pods/placement, which is Troupe's own; 404 without. */
  readonly placements?: PlacementExplainer | undefined;
  /** GET sites/report, which is Troupe's own; 404 without. Rejects if the node's link does not respond. */
  readonly readLinkReport?: ((node: string) => Promise<LinkReport>) | undefined;
  /** The handlers of the paths below `/troupe/v1`; 404 without. */
  readonly queries?: QueryRoutes;
  /** Cluster-wide records, which some of those handlers read. */
  readonly records?: Pick<SnapshotStore, 'getRecord'> | undefined;
  /** Reaches nodes for the queries below `/troupe/v1`; 404 without. */
  readonly nodeStreams?: Pick<Bus, 'openStream'> | undefined;
  /** Returns why this gateway cannot reach all hosts. */
  readonly findHostFailure?: (() => string | undefined | Promise<string | undefined>) | undefined;
  /** Returns the hosts whose clocks differ from this gateway's. */
  readonly findClockOffsets?: (() => readonly HostClockOffset[]) | undefined;
  /** Returns the running hosts that are too old for this gateway. */
  readonly findUnsupportedHosts?: (() => readonly UnsupportedHost[]) | undefined;
  /** GET /troupe/v1/findings; 404 without. */
  readonly readSecuritySettings?: (() => Promise<SecuritySettings>) | undefined;
  /** Reaches hosts for `/troupe/v1/hosts`, `actors` and `faults`; 404 without. */
  readonly hostBus?: Pick<Bus, 'ask' | 'gather'> | undefined;
  /** `/clusters`, the members' endpoints, and the pods of federated namespaces; 404 without. */
  readonly federation?: FederationPort | undefined;
  /** metrics.k8s.io; 503 without. */
  readonly usage?: UsageReader | undefined;
  /** POST serviceaccounts/token; 501 without. */
  readonly tokens?: TokenIssuer | undefined;
  /**
   * Go's typed clients get the list items of built-in kinds without kind and apiVersion, as from Kubernetes. Only test
   * clusters set this, because the manual promises those fields.
   */
  readonly omitsItemTypeMeta?: boolean | undefined;
}

export interface SecuritySettings {
  /** The certificate that this gateway serves, and the CAs that it trusts. */
  readonly certificatePem: string;
  readonly caPem: string;
  readonly isAudited: boolean;
  readonly isEncrypted: boolean;
  /** Whether the last reload has refused the file of `--encryption-config`. */
  readonly isKeyFileRefused?: boolean;
}

export interface ResourceCall {
  readonly deps: GatewayDependencies;
  readonly request: ApiRequest;
  readonly path: ResourcePath;
  readonly definition: KindDefinition;
  readonly query: Query;
  readonly user: User;
  /** Writes as this user. */
  readonly client: ResourceClient;
  /** The cache of the requested version, if that is not the storage version. */
  readonly cache?: ResourceCache;
  /** The write replaces an unused bundled CRD (offered/takeover.ts). */
  readonly isTakeover?: true;
  /** Warnings for the client, which are sent with error responses too. Any stage may add to them. */
  readonly warnings: string[];
}

/** Returns synchronously if it can, because each await adds 1% to the cost of a get. */
export type Verb = (call: ResourceCall) => ApiResponse | Promise<ApiResponse>;
/**
 * Takes over the socket of an Upgrade request. If it fails before writing to the socket, throws the StatusError to
 * respond with.
 */
export type UpgradeVerb = (call: ResourceCall, socket: Duplex, head: Uint8Array) => Promise<void>;

export function cacheOf({ deps, definition, cache }: ResourceCall): ResourceCache | Promise<ResourceCache> {
  return cache ?? deps.caches.forList(definition.type);
}

/** The key of the object that the path names. */
export function keyOfCall({ path }: ResourceCall): ObjectKey {
  return keyOf(path.namespace, path.name ?? '');
}

export function aboutCall({ definition, path }: ResourceCall): ErrorSubject {
  return { group: definition.group, resource: definition.plural, name: path.name ?? '' };
}
