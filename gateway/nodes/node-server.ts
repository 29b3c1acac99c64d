/**
 * Serves the kubelet API of one node: the agent's HTTP endpoints and streams to its pods. Every request is authorized
 * against the Node. The gateway listens on the agent's behalf, because it already has the users and permissions, and
 * reaches the agent over the bus.
 */
import type { Duplex } from 'node:stream';
import {
  BadRequestError,
  ForbiddenError,
  NotFoundError,
  StatusError,
  UnauthorizedError,
} from '../../schemas/errors.js';
import { keyOf, type Pod } from '../../schemas/meta/object.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import type { Authenticator } from '../access/authenticator.js';
import type { User } from '../access/user.js';
import type { ApiRequest, ApiResponse, RequestHandler } from '../api-request.js';
import { MethodNotAllowedError, NotImplementedError } from '../http-errors.js';
import type { UpgradeSubresource } from '../pod-ports.js';
import { Query } from '../query.js';
import type { GatewayDependencies } from '../resource-call.js';
import { textResponse } from '../respond.js';
import { accessTo, subresourcesOf } from './node-access.js';

type NodeServerDependencies = Pick<
  GatewayDependencies,
  'accessLease' | 'authorizer' | 'caches' | 'logger' | 'podStreams' | 'proxy'
>;

const STREAMS: Readonly<Record<string, UpgradeSubresource>> = {
  attach: 'attach',
  exec: 'exec',
  portForward: 'portforward',
};

export class NodeServer implements RequestHandler {
  constructor(
    private readonly node: string,
    private readonly deps: NodeServerDependencies,
    private readonly authenticator: Authenticator,
  ) {}

  async handle(request: ApiRequest): Promise<ApiResponse> {
    try {
      const { proxy } = this.deps;
      if (!proxy) throw new NotImplementedError('proxies are not supported by this server');
      const { pathname, search } = urlOf(request);
      await this.#admit(request, pathname);
      const target = { node: this.node, open: { kind: 'nodeHttp' }, isTls: false, host: this.node } as const;
      return await proxy.pass({ request, target, prefix: '', path: pathname + search });
    } catch (error) {
      if (error instanceof StatusError) return textResponse(error.code, `${error.message}\n`);
      this.deps.logger.error(
        { error, node: this.node, target: request.target },
        'request to a node failed unexpectedly',
      );
      return textResponse(500, 'unexpected error\n');
    }
  }

  async upgrade(request: ApiRequest, socket: Duplex, head: Uint8Array): Promise<void> {
    const { pathname, searchParams } = urlOf(request);
    const user = await this.#admit(request, pathname);
    const [, what = '', namespace = '', name = '', ...others] = splitPath(pathname);
    const subresource = Object.hasOwn(STREAMS, what) ? STREAMS[what] : undefined;
    if (!subresource) throw new MethodNotAllowedError();
    const { podStreams } = this.deps;
    if (!podStreams) throw new NotImplementedError(`${subresource} is not supported by this server`);
    const pod = await this.#podOf(namespace, name);
    const query = queryOf(searchParams, subresource === 'portforward' ? undefined : others.at(-1));
    await podStreams.upgrade(subresource, { request, query, user, pod }, socket, head);
  }

  /** Throws UnauthorizedError or ForbiddenError. */
  async #admit(request: ApiRequest, path: string): Promise<User> {
    await this.deps.accessLease?.held();
    const user = await this.authenticator.authenticate(request);
    if (!user) throw new UnauthorizedError();
    const subresources = subresourcesOf(path);
    for (const subresource of subresources) {
      const { allowed } = await this.deps.authorizer.authorize(accessTo(this.node, subresource, request.method, user));
      if (allowed) return user;
    }
    const what = `resource "nodes/${subresources.join(',')}" in API group "" at the cluster scope`;
    const reason = `User ${JSON.stringify(user.name)} cannot ${request.method} ${what}`;
    throw new ForbiddenError({ group: '', resource: 'nodes', name: this.node }, reason);
  }

  /** Throws NotFoundError for a pod of another node. */
  async #podOf(namespace: string, name: string): Promise<CacheEntry> {
    const cache = await this.deps.caches.of('pods');
    await cache.fresh();
    const entry = cache.get(keyOf(namespace, name));
    if (entry && (entry.object as Pod).spec.nodeName === this.node) return entry;
    throw new NotFoundError({ group: '', resource: 'pods', name });
  }
}

/** Resolves dot segments first, so that permission for one path cannot reach another. Throws BadRequestError. */
function urlOf({ target }: ApiRequest): URL {
  const url = URL.parse(`https://node${target}`);
  if (!url || url.host !== 'node') throw new BadRequestError('invalid path');
  return url;
}

function splitPath(path: string): string[] {
  try {
    return path.split('/').map((part) => decodeURIComponent(part));
  } catch {
    throw new BadRequestError('invalid path');
  }
}

/** The kubelet's names for what the API calls stdin, stdout and stderr. */
const RENAMED: Readonly<Record<string, string>> = { input: 'stdin', output: 'stdout', error: 'stderr' };

function queryOf(params: URLSearchParams, container: string | undefined): Query {
  const query = new URLSearchParams();
  for (const [name, value] of params) query.append(RENAMED[name] ?? name, value);
  if (container) query.set('container', container);
  return new Query(query.toString());
}
