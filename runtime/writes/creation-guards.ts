/**
 * Looks up what must still exist when a new object is committed: its namespace and its CRD. The commit is guarded by
 * their UIDs, so a stale cache does no harm.
 */
import { ForbiddenError, NotFoundError, StatusError } from '../../schemas/errors.js';
import { definitionTerminating } from '../../schemas/custom/terminating.js';
import { customResourceDefinition } from '../../schemas/custom/custom-resource-definition.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { CacheEntry, ResourceCaches } from '../views/resource-cache.js';
import { ObjectLookup, andThen } from './object-lookup.js';
import { nameForDenial } from './name-for-denial.js';

export class CreationGuards {
  readonly #known: ObjectLookup;

  constructor(
    private readonly caches: ResourceCaches,
    /** Creates a missing namespace, if auto-provisioning is enabled. Throws StatusError. */
    private readonly provide?: (namespace: string) => Promise<void>,
  ) {
    this.#known = new ObjectLookup(caches);
  }

  /**
   * `mayProvide` is true for a user's write that is not a dry run. Throws NotFoundError, or ForbiddenError if the
   * namespace is terminating.
   */
  namespaceUid(
    definition: KindDefinition,
    draft: KubeObject,
    mayProvide = false,
  ): string | undefined | Promise<string | undefined> {
    const { namespace } = draft.metadata;
    if (!definition.namespaced || !namespace) return undefined;
    const uidOf = (entry: CacheEntry | undefined) => {
      if (!entry) throw new NotFoundError({ group: '', resource: 'namespaces', name: namespace });
      if (entry.object.metadata.deletionTimestamp) throw terminatingError(definition, draft, namespace);
      return entry.uid;
    };
    return andThen(this.#known.find('namespaces', namespace), (entry) => {
      if (entry || !mayProvide || !this.provide) return uidOf(entry);
      return this.#provided(definition, draft, namespace, this.provide).then(uidOf);
    });
  }

  async #provided(
    { group, plural: resource }: KindDefinition,
    draft: KubeObject,
    namespace: string,
    provide: (namespace: string) => Promise<void>,
  ): Promise<CacheEntry | undefined> {
    await provide(namespace).catch((error: unknown) => {
      throw error instanceof StatusError
        ? new ForbiddenError({ group, resource, name: nameForDenial(draft) }, error.message)
        : error;
    });
    return this.#known.find('namespaces', namespace);
  }

  /** Returns the UID of a custom resource's CRD. Throws ForbiddenError if the CRD is being deleted. */
  definitionUid(definition: KindDefinition, { metadata }: KubeObject): string | undefined {
    if (!definition.custom) return undefined;
    const entry = this.caches.loaded(customResourceDefinition.type)?.get(definition.type);
    if (entry?.object.metadata.deletionTimestamp)
      throw definitionTerminating({ group: definition.group, resource: definition.plural, name: metadata.name ?? '' });
    return entry?.uid;
  }
}

function terminatingError(definition: KindDefinition, draft: KubeObject, namespace: string): ForbiddenError {
  const about = { group: definition.group, resource: definition.plural, name: nameForDenial(draft) };
  return new ForbiddenError(
    about,
    `unable to create new content in namespace ${namespace} because it is being terminated`,
    [
      {
        reason: 'NamespaceTerminating',
        message: `namespace ${namespace} is being terminated`,
        field: 'metadata.namespace',
      },
    ],
  );
}
