/** DELETE of a collection: lists the matching objects, deletes each one and responds with the list. */
import { ConflictError, NotFoundError } from '../../schemas/errors.js';
import type { Delete } from '../../schemas/messages/resource.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import type { ApiResponse } from '../api-request.js';
import { listResponse } from '../lists/list-response.js';
import { negotiate } from '../negotiation.js';
import { cacheOf, type ResourceCall } from '../resource-call.js';
import { deleteMessageOf, deleteOptionsOf } from './delete-options.js';
import { LIST_SHAPES, listMetadata, pageOf } from './list.js';
import { listOptionsOf } from '../lists/list-options.js';

/** Deletes in flight: enough for group commit, few enough to leave room for others. */
const IN_FLIGHT_MAX = 64;

async function deleteEntry({ client, definition }: ResourceCall, entry: CacheEntry, message: Delete): Promise<void> {
  try {
    // The UID precondition protects an object that was recreated under the same name after the list.
    const preconditions = { uid: entry.uid, ...message.preconditions };
    await client.delete(definition.type, entry.key, { ...message, preconditions }, { isUnnamed: true });
  } catch (error) {
    const isAnother = error instanceof ConflictError && Object.keys(message.preconditions).length === 0;
    if (!isAnother && !(error instanceof NotFoundError)) throw error;
  }
}

export async function deleteCollection(call: ResourceCall): Promise<ApiResponse> {
  const negotiated = negotiate(call.request, call.query.get('pretty'), LIST_SHAPES);
  const options = listOptionsOf(call);
  const message = deleteMessageOf(call, deleteOptionsOf(call));
  const listed = await pageOf(await cacheOf(call), options);
  const { entries } = listed.page;
  for (let at = 0; at < entries.length; at += IN_FLIGHT_MAX) {
    await Promise.all(entries.slice(at, at + IN_FLIGHT_MAX).map((entry) => deleteEntry(call, entry, message)));
  }
  return listResponse(call, entries, listMetadata(listed, options), negotiated);
}
