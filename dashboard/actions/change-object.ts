/**
 * Requests that change an object which the user has seen. Each carries the object's UID, so that it spares another
 * object that has taken over the name.
 */
import type { KubeObject } from '../../schemas/meta/object.js';
import { type ApiError, UnknownResultError } from '../api/api-error.js';
import { request, withQuery } from '../api/request.js';
import { toApiError } from '../data/live.js';
import { type Resource, resourcePath } from '../data/resource.js';
import { metadataType } from '../data/watched-list.js';
import { FIELD_MANAGER } from './target.js';

/** An object's metadata, or a table's row. */
export interface SeenObject {
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly uid: string;
}

/** The object that the user saw no longer exists. */
export class ObjectGoneError extends Error {
  constructor({ name }: SeenObject) {
    super(`${name} was deleted or replaced after you chose it, so nothing was changed.`);
  }
}

/** A delete or a scale reports another UID as a conflict, and a patch as an attempt to change the field. */
function isGone({ code, message, status }: ApiError): boolean {
  if (code === 409) return /UID in (?:the )?precondition/.test(message);
  return code === 404 || (status.details?.causes ?? []).some(({ field }) => field === 'metadata.uid');
}

function failFor(seen: SeenObject): (error: unknown) => never {
  return (error) => {
    throw !(error instanceof UnknownResultError) && isGone(toApiError(error)) ? new ObjectGoneError(seen) : error;
  };
}

/** Throws ObjectGoneError or ApiError. */
export async function readObject(resource: Resource, seen: SeenObject, signal?: AbortSignal): Promise<KubeObject> {
  // A Secret's values stay out of the page.
  const accept = resource.plural === 'secrets' ? metadataType('PartialObjectMetadata') : undefined;
  const path = resourcePath(resource, seen.namespace, seen.name);
  const object = await request<KubeObject>(path, { accept, signal }).catch(failFor(seen));
  if (object.metadata.uid !== seen.uid) throw new ObjectGoneError(seen);
  return object;
}

/** Sets fields of the spec to fixed values, which is safe to repeat. Throws ObjectGoneError or ApiError. */
export async function patchSpec(
  resource: Resource,
  seen: SeenObject,
  spec: object,
  subresource?: string,
): Promise<void> {
  const { namespace, name, uid } = seen;
  const path = withQuery(resourcePath(resource, namespace, name, subresource), { fieldManager: FIELD_MANAGER });
  await request(path, { method: 'PATCH', body: { metadata: { uid }, spec } }).catch(failFor(seen));
}

/** Throws ObjectGoneError or ApiError. */
export async function deleteObject(resource: Resource, seen: SeenObject): Promise<void> {
  const path = resourcePath(resource, seen.namespace, seen.name);
  const body = { propagationPolicy: 'Background', preconditions: { uid: seen.uid } };
  await request(path, { method: 'DELETE', body }).catch((error: unknown) => {
    const wasDeletedByFirstAttempt = error instanceof UnknownResultError && isGone(error);
    if (!wasDeletedByFirstAttempt) failFor(seen)(error);
  });
}
