/** The API of any Kubernetes cluster, over HTTP. */
import type { Clock } from '../../../../runtime/process/clock.js';
import { StatusError } from '../../../../schemas/errors.js';
import type { Manifest } from '../../../../schemas/federation/work.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import type { MemberApi, ObjectKind, ObjectListener, ObjectRef, Selection } from '../member-api.js';
import type { ApiEndpoint } from '../../../../client/transport/api-endpoint.js';
import { ApiRequests, type RequestSettings } from '../../../../client/transport/api-requests.js';
import { type Collection, followCollection, listCollection } from '../../../../client/transport/follow-collection.js';
import { STORED_ONLY, unknownKindMessage } from '../../../../schemas/custom/crd-bundles.js';

const FIELD_MANAGER = 'troupe-federation';
const API_VERSION = /^([a-z0-9]([-a-z0-9.]*[a-z0-9])?\/)?[a-z0-9][-a-z0-9]*$/;

interface Resource {
  readonly name: string;
  readonly kind: string;
  readonly namespaced: boolean;
}

const unlessNotFound = (error: unknown): undefined => {
  if (error instanceof StatusError && error.code === 404) return undefined;
  throw error;
};

/** A name from the hub must stay one segment of the path. */
function segment(name: string): string {
  if (/^\.{0,2}$|[/%]/.test(name)) throw new StatusError(422, 'Invalid', `${JSON.stringify(name)} is not a valid name`);
  return encodeURIComponent(name);
}

export class HttpMemberApi implements MemberApi {
  readonly requests: ApiRequests;
  readonly #resources = new Map<string, readonly Resource[]>();

  constructor(
    endpoint: ApiEndpoint,
    private readonly clock: Clock,
    settings?: RequestSettings,
  ) {
    this.requests = new ApiRequests(endpoint, FIELD_MANAGER, settings);
  }

  async version(): Promise<string> {
    return (await this.requests.json<{ gitVersion: string }>('GET', '/version')).gitVersion;
  }

  get(ref: ObjectRef): Promise<KubeObject | undefined> {
    return this.#pathOf(ref)
      .then((path) => this.requests.json<KubeObject>('GET', path))
      .catch(unlessNotFound);
  }

  async list(selection: Selection): Promise<readonly KubeObject[]> {
    return (await listCollection(this.requests, await this.#collectionOf(selection))).items;
  }

  read(path: string): Promise<unknown> {
    return this.requests.json('GET', path);
  }

  async apply(manifest: Manifest, { dryRun = false, subresource = '' } = {}): Promise<KubeObject> {
    const query = `fieldManager=${FIELD_MANAGER}&force=true&fieldValidation=Strict${dryRun ? '&dryRun=All' : ''}`;
    const call = { body: manifest, contentType: 'application/apply-patch+yaml' };
    const [path, { namespace }] = [await this.#pathOf(manifest), manifest.metadata];
    // Otherwise a kind that is namespaced only at the hub would let a namespace's users write to the whole member.
    if (namespace && !path.includes(`/namespaces/${segment(namespace)}/`))
      throw new StatusError(422, 'Invalid', `${manifest.kind} is cluster-scoped in this member, but has a namespace`);
    return this.requests.json('PATCH', `${path}${subresource && `/${subresource}`}?${query}`, call);
  }

  async delete(ref: ObjectRef, uid?: string): Promise<void> {
    // Without a UID it is one of the agent's own Secrets, which have no dependents to wait for.
    const options = uid === undefined ? {} : { propagationPolicy: 'Foreground', preconditions: { uid } };
    const body = { apiVersion: 'v1', kind: 'DeleteOptions', ...options };
    await this.#pathOf(ref)
      .then((path) => this.requests.json('DELETE', path, { body }))
      .catch(unlessNotFound);
  }

  async watch(selection: Selection, listener: ObjectListener, signal: AbortSignal): Promise<void> {
    return followCollection(this.requests, this.clock, await this.#collectionOf(selection), { listener }, signal);
  }

  async #collectionOf({ apiVersion, kind, namespace, label = '', fieldSelector = '' }: Selection): Promise<Collection> {
    const path = await this.#collectionPath({ apiVersion, kind }, namespace);
    const query = `labelSelector=${encodeURIComponent(label)}&fieldSelector=${encodeURIComponent(fieldSelector)}`;
    // The agent looks for types that may have objects, which must not install a Troupe member's unused bundles.
    const stored = kind === 'CustomResourceDefinition' ? `${STORED_ONLY}&` : '';
    return { apiVersion, kind, path: `${path}?${query}&${stored}` };
  }

  async #pathOf(ref: ObjectRef): Promise<string> {
    return `${await this.#collectionPath(ref, ref.metadata.namespace || 'default')}/${segment(ref.metadata.name)}`;
  }

  /** Throws 404 if the member does not serve the kind. Discovery is read again then, because a CRD may be new. */
  async #collectionPath({ apiVersion, kind }: ObjectKind, namespace: string | undefined): Promise<string> {
    if (!API_VERSION.test(apiVersion))
      throw new StatusError(422, 'Invalid', `invalid apiVersion ${JSON.stringify(apiVersion)}`);
    const root = `/${apiVersion.includes('/') ? 'apis' : 'api'}/${apiVersion}`;
    const find = () => this.#resources.get(root)?.find((one) => one.kind === kind && !one.name.includes('/'));
    if (!find()) {
      const served = await this.requests.json<{ resources: Resource[] }>('GET', root).catch(unlessNotFound);
      if (served) this.#resources.set(root, served.resources);
    }
    const resource = find();
    if (!resource) throw new StatusError(404, 'NotFound', unknownKindMessage(apiVersion, kind));
    return `${root}${resource.namespaced && namespace ? `/namespaces/${segment(namespace)}` : ''}/${resource.name}`;
  }
}
