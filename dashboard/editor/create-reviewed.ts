/** Creates an object once, and finds out what became of a request whose response was lost. */
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { isJsonObject, type JsonObject, valueAt } from '../../schemas/patch/json-value.js';
import { FIELD_MANAGER } from '../actions/target.js';
import { ApiError, UnknownResultError } from '../api/api-error.js';
import { requestExactly } from '../api/request.js';
import type { Kind } from '../data/use-discovery.js';
import type { Manifest } from './manifest-text.js';
import { editable, write } from './plan.js';
import { withoutStringData } from './string-data.js';

export interface Creation {
  readonly manifest: Manifest;
  readonly kind: Kind;
  readonly namespace: string | undefined;
  /** The API path to which the object is posted. */
  readonly path: string;
  /** The result of the dry run, if there could be one. */
  readonly reviewed?: KubeObject;
}

/** Compares only the fields that the user wrote, because some defaults are random. */
function agreeOnWritten(written: unknown, reviewed: unknown, stored: unknown): boolean {
  if (Array.isArray(written) && Array.isArray(reviewed) && Array.isArray(stored))
    return written.every((item, index) => agreeOnWritten(item, reviewed[index], stored[index]));
  if (isJsonObject(written) && isJsonObject(reviewed) && isJsonObject(stored))
    return Object.keys(written).every((key) =>
      agreeOnWritten(valueAt(written, key), valueAt(reviewed, key), valueAt(stored, key)),
    );
  return deepEqual(reviewed, stored);
}

/** Whether an object whose name was free at the review now exists with the reviewed content. */
async function existsAsReviewed({ manifest, kind, path, reviewed }: Creation): Promise<boolean> {
  if (!reviewed) return false;
  const objectPath = `${path}/${encodeURIComponent(reviewed.metadata.name)}`;
  const stored = await requestExactly<KubeObject>(objectPath).catch(() => undefined);
  if (!stored) return false;
  const [expected, found] = [editable(kind, reviewed), editable(kind, stored)];
  if (deepEqual(expected, found)) return true;
  const writers = (stored.metadata.managedFields ?? []) as readonly { readonly manager?: string }[];
  const isOwn = writers.some(({ manager }) => manager === FIELD_MANAGER);
  return isOwn && agreeOnWritten(withoutStringData(manifest.value), expected, found);
}

/** Returns the object's name. Throws like `write`. */
export async function createReviewed(creation: Creation): Promise<string> {
  const { manifest, path, reviewed } = creation;
  const metadata = manifest.value['metadata'] as JsonObject | undefined;
  // With the name that the review generated, a repeated request cannot create a second object.
  const name = reviewed?.metadata.name ?? metadata?.['name'];
  const body = { ...manifest.value, metadata: { ...metadata, name } };
  try {
    return (await write(path, manifest, false, { method: 'POST', body, isRepeatable: Boolean(name) })).metadata.name;
  } catch (error) {
    // The browser itself may repeat a request whose connection closes, so even the first answer can be AlreadyExists.
    const mayExist =
      error instanceof UnknownResultError || (error instanceof ApiError && error.reason === 'AlreadyExists');
    if (mayExist && (await existsAsReviewed(creation))) return reviewed!.metadata.name;
    throw error;
  }
}
