/** GET /troupe/v1/actors: lists or watches the actors that match a search, or describes the one at `address`. */
import type { ActorItem, ActorList } from '../../../schemas/chaos/actors-api.js';
import { BadRequestError } from '../../../schemas/errors.js';
import { actorSearchLimits as limits } from '../../../schemas/messages/admin.js';
import type { ApiResponse } from '../../api-request.js';
import { jsonResponse } from '../../respond.js';
import type { QueryCall } from '../query-call.js';
import { admitAdminCall } from './admin-call.js';

const DEFAULT_LIMIT = 200;

export async function listActors(call: QueryCall): Promise<ApiResponse> {
  const { query } = call;
  const isOne = query.has('address');
  const { hosts, streams } = await admitAdminCall(call, isOne ? ['address'] : ['search', 'limit', 'watch']);
  if (isOne) return jsonResponse(200, await hosts.actor(query.get('address')));
  const [search, limit] = [query.get('search').trim(), query.integer('limit') ?? DEFAULT_LIMIT];
  if (search.length > limits.lengthMax)
    throw new BadRequestError(`search must have at most ${limits.lengthMax} characters`);
  if (limit < 1 || limit > limits.rowsMax) throw new BadRequestError(`limit must be between 1 and ${limits.rowsMax}`);
  if (!query.boolean('watch')) return jsonResponse(200, await hosts.search({ search, limit }));
  return streams.respond(call.attributes.user.name, `actors ${limit} ${search}`, async () =>
    itemsOf(await hosts.search({ search, limit })),
  );
}

const itemsOf = ({ actors, hasMore }: ActorList): (ActorItem & { readonly id: string })[] => [
  { id: 'list', item: 'list', hasMore },
  ...actors.map((actor) => ({ id: `actor ${actor.host} ${actor.address}`, item: 'actor' as const, ...actor })),
];
