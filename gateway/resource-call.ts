/** One authorized request for a resource, as its verb gets it. */
import type { Duplex } from 'node:stream';
import type { ResourceClient } from '../runtime/admission/resource-client.js';
import type { ResourceBehaviour } from '../runtime/host/resource-host.js';
import type { KindCatalog } from '../runtime/kinds/kind-catalog.js';
import type { Clock } from '../runtime/process/clock.js';
import type { Logger } from '../runtime/process/logger.js';
import type { Random } from '../runtime/process/random.js';
import type { Turn } from '../runtime/process/turn.js';
import type { UsageReader } from '../runtime/usage/usage-reader.js';
import type { ResourceCache, ResourceCaches } from '../runtime/views/resource-cache.js';
import type { AnonymousRules } from '../schemas/access/read-authentication.js';
import type { About } from '../schemas/errors.js';
import type { KindDefinition } from '../schemas/kinds/kind.js';
import { keyOf, type ObjectKey } from '../schemas/meta/object.js';
import type { AccessLease } from './access/access-lease.js';
import type { Authorizer } from './access/authorizer.js';
import type { User } from './access/user.js';
import type { ApiRequest, ApiResponse } from './api-request.js';
import type { Fairness } from './fairness/fairness.js';
import type { PostJson } from '../runtime/webhooks/post-json.js';
import type { OfferedTypes } from './offered/offered-types.js';
import type { PlacementExplainer, PodBinder, PodStreams } from './pod-ports.js';
import type { RequestProxy } from './proxy-port.js';
import type { Query } from './query.js';
import type { ResourcePath } from './resource-path.js';
import type { TokenIssuer } from './verbs/token-request.js';
import type { WatchHubs } from './watch/watch-hubs.js';

/** What verbs work with. */
export interface GatewayParts {
  readonly catalog: KindCatalog;
  readonly caches: ResourceCaches;
  readonly client: ResourceClient;
  readonly authorizer: Authorizer;
  /** Absent where this process is the only one that writes. */
  readonly accessLease?: AccessLease | undefined;
  /** Requests without a user, where somebody has said what is to become of them. Otherwise they see health and version alone. */
  readonly anonymous?: AnonymousRules | undefined;
  /** Types that are defined when somebody asks for them. */
  readonly offered?: OfferedTypes | undefined;
  readonly watches: WatchHubs;
  /** Makes requests wait while too much is asked for. Without it none does. */
  readonly fairness?: Fairness | undefined;
  /** What resource actors do with a write, for those that are made through another version than the stored one; 501 without. */
  readonly rules?: Pick<ResourceBehaviour, 'handle'> | undefined;
  /** How webhooks are reached. */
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
  /** metrics.k8s.io; 503 without. */
  readonly usage?: UsageReader | undefined;
  /** POST serviceaccounts/token; 501 without. */
  readonly tokens?: TokenIssuer | undefined;
}

export interface ResourceCall {
  readonly parts: GatewayParts;
  readonly request: ApiRequest;
  readonly path: ResourcePath;
  readonly definition: KindDefinition;
  readonly query: Query;
  readonly user: User;
  /** Writes as this user. */
  readonly client: ResourceClient;
  /** The cache of the requested version, if that isn't the stored one. */
  readonly cache?: ResourceCache;
  /** The write replaces an unused bundled CRD (offered/takeover.ts). */
  readonly isTakeover?: true;
  /** What the client is told beside the answer, also if that is an error. Whoever has something to say adds to it. */
  readonly warnings: string[];
}

/** What needs no waiting is answered without a promise: each wait costs a get a percent. */
export type Verb = (call: ResourceCall) => ApiResponse | Promise<ApiResponse>;
/** Takes over the socket of a request that asks for another protocol. Throws the StatusError to answer with while nothing has been written to it. */
export type UpgradeVerb = (call: ResourceCall, socket: Duplex, head: Uint8Array) => Promise<void>;

export function cacheOf({ parts, definition, cache }: ResourceCall): ResourceCache | Promise<ResourceCache> {
  return cache ?? parts.caches.loaded(definition.type) ?? parts.caches.of(definition.type);
}

/** The key of the object that the path names. */
export function keyOfCall({ path }: ResourceCall): ObjectKey {
  return keyOf(path.namespace, path.name ?? '');
}

export function aboutCall({ definition, path }: ResourceCall): About {
  return { group: definition.group, resource: definition.plural, name: path.name ?? '' };
}
