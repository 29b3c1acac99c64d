/** A request for one of the paths below `/troupe/v1`. */
import { NodeQuerier } from '../../runtime/services/node-querier.js';
import { NotFoundError } from '../../schemas/errors.js';
import type { AccessAttributes } from '../access/authorizer.js';
import type { ApiRequest } from '../api-request.js';
import { UnknownPathError } from '../http-errors.js';
import type { Query } from '../query.js';
import type { GatewayDependencies } from '../resource-call.js';

/** Authenticated, but not authorized yet. */
export interface QueryCall {
  readonly deps: GatewayDependencies;
  readonly request: ApiRequest;
  readonly query: Query;
  /** The user, the route's permission and the parameter `namespace`. */
  readonly attributes: AccessAttributes;
  /** Collects the permissions that a streamed response must keep. */
  readonly grants?: Map<string, AccessAttributes>;
}

export function querierOf({ deps }: QueryCall): NodeQuerier {
  if (!deps.nodeStreams) throw new UnknownPathError();
  return new NodeQuerier(deps.nodeStreams, deps.clock);
}

/** Returns the nodes in the repeatable parameter `node`, or all nodes. */
export async function nodesOf({ deps, query }: QueryCall): Promise<readonly string[]> {
  const cache = await deps.caches.of('nodes');
  await cache.fresh();
  const named = [...new Set(query.all('node'))].filter((name) => name !== '');
  const unknown = named.find((name) => !cache.get(name));
  if (unknown !== undefined) throw new NotFoundError({ group: '', resource: 'nodes', name: unknown });
  return named.length > 0 ? named : cache.list().map(({ name }) => name);
}
