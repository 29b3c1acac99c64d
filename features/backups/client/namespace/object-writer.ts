/** Creates restored objects, and then ties them to their new owners. Idempotent. */
import { type ClusterClient, ServerError } from '../../../../client/cluster-client.js';
import { pathOf, type ResourceTypes } from '../../../../client/resource-types.js';
import { retryRequests } from '../../../../client/retry-requests.js';
import type { IObjectMeta } from '../../../../schemas/api/meta-v1.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { stderr } from '../../../../server/process/terminal.js';
import { ignoreCodes } from '../cluster/list-items.js';
import { tryPod } from '../cluster/try-pod.js';
import { dropNodePorts } from '../objects/copied-objects.js';
import { mergeNamespaceMetadata } from '../objects/namespace-metadata.js';
import { CLAIM, nameOf, typeOf } from '../objects/restored-objects.js';

export class ObjectWriter {
  /** By the UID in the backup. */
  readonly #uids = new Map<string, string>();

  constructor(
    private readonly client: ClusterClient,
    private readonly types: ResourceTypes,
    private readonly namespace: string,
  ) {}

  /** Keeps an existing object. Without owners, because the garbage collector would delete it before they exist. */
  async create(object: KubeObject): Promise<void> {
    const { name, labels, annotations, uid } = object.metadata;
    const body = { ...object, metadata: { name, labels, annotations } };
    const post = () =>
      retryRequests(() => this.client.json<KubeObject>('POST', this.#pathOf(object), { body })).catch(ignoreCodes(409));
    const retryWithOtherPorts = (error: unknown) => {
      if (typeOf(object) !== 'Service' || !(error instanceof ServerError) || !/nodePort/i.test(error.message))
        throw error;
      stderr.line(`Warning: ${nameOf(object)} gets other node ports: ${error.status.message}`);
      dropNodePorts(object);
      return post();
    };
    const existing = await this.find(object);
    if (!existing && typeOf(object) === 'Pod') await tryPod(this.client, this.namespace, body).catch(ignoreCodes(409));
    const created = existing ? undefined : await post().catch(retryWithOtherPorts);
    const stored = existing ?? created ?? (await this.find(object));
    // These may have existed before the restore.
    if (typeOf(object) === 'Namespace' && stored && !created)
      await this.patch(object, { metadata: mergeNamespaceMetadata(stored.metadata, body.metadata) });
    if (typeOf(object) === 'ServiceAccount') await this.patch(object, body);
    if (typeOf(object) === CLAIM) await this.patch(object, { metadata: body.metadata });
    if (stored) this.#uids.set(uid, stored.metadata.uid);
  }

  /** With its old field managers, the next apply by Helm or a stack does not conflict with this command. */
  async link(object: KubeObject): Promise<void> {
    const { ownerReferences: owners = [], managedFields: managers = [] } = object.metadata as IObjectMeta;
    const ownerReferences = owners
      .map((owner) => ({ ...owner, uid: this.#uids.get(owner.uid) }))
      .filter(({ uid }) => uid);
    const managedFields = managers.filter(({ subresource }) => subresource !== 'status');
    for (const [field, items] of Object.entries({ ownerReferences, managedFields }))
      if (items.length > 0) await this.patch(object, { metadata: { [field]: items } }).catch(ignoreCodes(404));
  }

  find(object: KubeObject): Promise<KubeObject | undefined> {
    return retryRequests(() => this.client.get<KubeObject>(this.#pathOf(object, object.metadata.name))).catch(
      ignoreCodes(404),
    );
  }

  async patch(object: KubeObject, body: object, subresource = ''): Promise<void> {
    const path = this.#pathOf(object, object.metadata.name) + subresource;
    await retryRequests(() => this.client.json('PATCH', path, { body, contentType: 'application/merge-patch+json' }));
  }

  /** Such as `deployments.apps`, as quotas name it. */
  resourceOf({ apiVersion, kind }: KubeObject): string {
    const { plural, group } = this.types.requireForObject(apiVersion, kind);
    return group ? `${plural}.${group}` : plural;
  }

  #pathOf({ apiVersion, kind }: KubeObject, name?: string): string {
    return pathOf(this.types.requireForObject(apiVersion, kind), this.namespace, name);
  }
}
