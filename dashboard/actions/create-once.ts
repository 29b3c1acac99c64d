import { request } from '../api/request.js';
import { toApiError } from '../data/live.js';
import { type Resource, resourcePath } from '../data/resource.js';
import { FIELD_MANAGER } from './target.js';

/** Leaves room for the suffix within a label value. */
const PREFIX_LENGTH_MAX = 54;

/** Creates an object under a random name. Unlike with `generateName`, a retry creates no second one. */
export async function createOnce(
  resource: Resource,
  namespace: string | undefined,
  prefix: string,
  objectFor: (name: string) => object,
): Promise<void> {
  const name = `${prefix.slice(0, PREFIX_LENGTH_MAX).replace(/[.-]$/, '')}-${crypto.randomUUID().slice(0, 8)}`;
  const path = `${resourcePath(resource, namespace)}?fieldManager=${FIELD_MANAGER}`;
  await request(path, { method: 'POST', body: objectFor(name), isRepeatable: true }).catch((error: unknown) => {
    if (toApiError(error).reason !== 'AlreadyExists') throw error;
  });
}
