/**
 * Proxies requests to extension API servers:
 * https://kubernetes.io/docs/concepts/extend-kubernetes/api-extension/apiserver-aggregation/.
 */
import type { Duplex } from 'node:stream';
import { type RemoteApi, serverNameOf } from '../../runtime/aggregation/remote-api.js';
import type { RemoteApis } from '../../runtime/aggregation/remote-apis.js';
import type { RemoteServers } from '../../runtime/aggregation/remote-servers.js';
import { userHeaders } from '../../runtime/aggregation/remote-user.js';
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { Clock } from '../../runtime/process/clock.js';
import { StatusError } from '../../schemas/errors.js';
import type { User } from '../access/user.js';
import type { ApiRequest, ApiResponse } from '../api-request.js';
import { UnavailableApiError } from '../http-errors.js';
import type { ProxyCall, RequestProxy } from '../proxy-port.js';
import { splitTarget } from '../query.js';
import { RemoteDiscovery } from './remote-discovery.js';
import { isTakenOver, type ServedVersion, servedVersions } from './served-versions.js';

/** The path prefix of a group version's OpenAPI document. */
const OPENAPI = '/openapi/v3';

export interface AggregationDependencies {
  readonly apis: RemoteApis;
  readonly servers: RemoteServers;
  readonly proxy: RequestProxy;
}

function toUnavailableApiError(error: Error): never {
  throw error instanceof StatusError && error.code === 503 ? new UnavailableApiError(error.message) : error;
}

export class Aggregator {
  readonly discovery: RemoteDiscovery;

  constructor(
    private readonly deps: AggregationDependencies,
    private readonly catalog: KindCatalog,
    clock: Clock,
  ) {
    this.discovery = new RemoteDiscovery(deps.servers, clock);
    deps.apis.onChange(() => this.discovery.retainOnly(deps.apis.all));
  }

  /** Returns the aggregated API that serves the target, if any. Called for every request. */
  apiOf(target: string): RemoteApi | undefined {
    const { apis } = this.deps;
    if (apis.size === 0) return undefined;
    const { path } = splitTarget(target);
    const requestedPath = path.startsWith(OPENAPI) ? path.slice(OPENAPI.length) : path;
    const [, root = '', group = '', version = ''] = requestedPath.split('/', 4);
    const api = root === 'apis' ? apis.of(`${group}/${version}`) : undefined;
    if (!api) return undefined;
    const own = this.catalog.groupVersions.find(
      (candidate) => candidate.group === group && candidate.version === version,
    );
    return !own || isTakenOver(own, api) ? api : undefined;
  }

  /** Returns all local and aggregated versions, in discovery order. */
  versions(): readonly ServedVersion[] {
    const { apis } = this.deps;
    return apis.size === 0 ? this.catalog.groupVersions : servedVersions(this.catalog.groupVersions, apis.all);
  }

  onChange(listener: () => void): void {
    this.deps.apis.onChange(listener);
  }

  /** Throws UnavailableApiError, or any other error that occurs before the response starts. */
  async pass(api: RemoteApi, request: ApiRequest, user: User): Promise<ApiResponse> {
    return this.deps.proxy.pass(await this.#callOf(api, request, user)).catch(toUnavailableApiError);
  }

  async upgrade(api: RemoteApi, request: ApiRequest, user: User, socket: Duplex, head: Uint8Array): Promise<void> {
    await this.deps.proxy.upgrade(await this.#callOf(api, request, user), socket, head).catch(toUnavailableApiError);
  }

  async #callOf(api: RemoteApi, request: ApiRequest, user: User): Promise<ProxyCall> {
    if (!api.isAvailable) throw new UnavailableApiError();
    const { to, tls } = await this.deps.servers.resolve(api).catch(() => {
      throw new UnavailableApiError();
    });
    const host = `${serverNameOf(api)}:${api.service.port}`;
    const identityHeaders = { ...userHeaders(user), host };
    return {
      request,
      user,
      target: { ...to, isTls: true, tls, host },
      prefix: '',
      path: request.target,
      identityHeaders,
    };
  }
}
