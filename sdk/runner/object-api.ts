/** Reads and writes single objects of known kinds. */
import type { ApiCall, ApiTransport } from '../../client/transport/api-transport.js';
import { type Status, StatusError } from '../../schemas/errors.js';
import { type KubeObject, keyOf, type ObjectKey, splitKey } from '../../schemas/meta/object.js';
import type { Kind, Manifest } from '../definitions/kind.js';

export const hasCode = (error: unknown, ...codes: readonly number[]): boolean =>
  error instanceof StatusError && codes.includes(error.code);

export function unlessNotFound(error: unknown): undefined {
  if (!hasCode(error, 404)) throw error;
  return undefined;
}

/** Names often come from users' objects, and must stay one segment of the path. */
function segment(name: string): string {
  if (/^\.{0,2}$|[/%]/.test(name)) throw new Error(`${JSON.stringify(name)} is not a valid name`);
  return encodeURIComponent(name);
}

export const apiPath = (apiVersion: string): string => `/${apiVersion.includes('/') ? 'apis' : 'api'}/${apiVersion}`;

export function collectionPath({ apiVersion, plural }: Kind, namespace: string | undefined): string {
  return `${apiPath(apiVersion)}${namespace === undefined ? '' : `/namespaces/${segment(namespace)}`}/${plural}`;
}

function pathOf(kind: Kind, key: ObjectKey): string {
  const { namespace, name } = splitKey(key);
  return `${collectionPath(kind, namespace)}/${segment(name)}`;
}

export const keyOfManifest = ({ metadata }: Manifest): ObjectKey => keyOf(metadata.namespace, metadata.name ?? '');

/** Learns of each write that has succeeded. */
export interface WriteObserver {
  onWritten(object: KubeObject): void;
  onDeleted(kind: Kind, key: ObjectKey, uid: string): void;
}

export class ObjectApi {
  readonly #query: string;

  constructor(
    private readonly api: Pick<ApiTransport, 'json'>,
    fieldManager: string,
    private readonly observer?: WriteObserver,
  ) {
    this.#query = `?fieldManager=${fieldManager}&fieldValidation=Strict`;
  }

  get(kind: Kind, key: ObjectKey, subresource = ''): Promise<KubeObject | undefined> {
    return this.api.json<KubeObject>('GET', pathOf(kind, key) + subresource).catch(unlessNotFound);
  }

  create(kind: Kind, body: Manifest): Promise<KubeObject> {
    return this.#write('POST', collectionPath(kind, body.metadata.namespace) + this.#query, { body });
  }

  /** A `uid` or `resourceVersion` in the body is a precondition, here and in the other writes. */
  replace(kind: Kind, body: Manifest, subresource = ''): Promise<KubeObject> {
    return this.#write('PUT', pathOf(kind, keyOfManifest(body)) + subresource + this.#query, { body });
  }

  apply(kind: Kind, body: Manifest, { force = true, subresource = '', dryRun = false } = {}): Promise<KubeObject> {
    const path = `${pathOf(kind, keyOfManifest(body))}${subresource}${this.#query}&force=${force}${dryRun ? '&dryRun=All' : ''}`;
    return this.#write('PATCH', path, { body, contentType: 'application/apply-patch+yaml' });
  }

  patch(kind: Kind, key: ObjectKey, body: object): Promise<KubeObject> {
    return this.#write('PATCH', pathOf(kind, key) + this.#query, { body, contentType: 'application/merge-patch+json' });
  }

  /** Succeeds if the object does not exist. Without the propagation policy, a Job would leave its pods behind. */
  async delete(kind: Kind, key: ObjectKey, preconditions?: { uid: string; resourceVersion?: string }): Promise<void> {
    const body = { apiVersion: 'v1', kind: 'DeleteOptions', propagationPolicy: 'Background', preconditions };
    const response = await this.api
      .json<Partial<KubeObject> & Pick<Status, 'details'>>('DELETE', pathOf(kind, key), { body })
      .catch(unlessNotFound);
    const uid = response?.metadata?.uid ?? response?.details?.uid;
    if (uid) this.observer?.onDeleted(kind, key, uid);
  }

  async #write(method: string, path: string, call: ApiCall): Promise<KubeObject> {
    const object = await this.api.json<KubeObject>(method, path, call);
    this.observer?.onWritten(object);
    return object;
  }
}

/** Makes a write fail with 409 if the object has changed since it was read. */
export const preconditionsOf = ({ metadata: { uid, resourceVersion } }: KubeObject) => ({ uid, resourceVersion });
