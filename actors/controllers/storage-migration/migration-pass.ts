/** One pass over the objects of a type, which stores each in the current storage version and with the current key. */
import type { CustomType } from '../../../runtime/kinds/custom-type.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { Views } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { customResourceDefinition } from '../../../schemas/custom/custom-resource-definition.js';
import { StatusError } from '../../../schemas/errors.js';
import { readManagedFields } from '../../../schemas/meta/canonical.js';
import type { KubeObject, ObjectKey } from '../../../schemas/meta/object.js';
import { inBatches } from '../in-batches.js';
import { objectsView } from '../object-view.js';
import { unlessGone } from '../write-errors.js';

/** Converts a custom resource to its type's storage version, by webhook if the CRD has one. */
export type ToStorageVersion = (type: CustomType, object: KubeObject) => Promise<KubeObject>;

/** Few enough for a conversion webhook to answer at once. */
const BATCH_MAX = 50;
const NOT_FOUND = [404];
const DEFINITIONS = customResourceDefinition.type;

const isSameSpec = (a: KubeObject | undefined, b: KubeObject | undefined): boolean =>
  a?.metadata.uid === b?.metadata.uid && a?.metadata.generation === b?.metadata.generation;

export class MigrationPass {
  #next = 0;

  constructor(
    private readonly type: string,
    private readonly keys: readonly ObjectKey[],
    private readonly custom: CustomType | undefined,
    private readonly kinds: KindCatalog,
    private readonly toStorageVersion: ToStorageVersion,
  ) {}

  /** False once the CRD has changed, because it may now have another storage version. */
  get isCurrent(): boolean {
    return isSameSpec(this.custom?.definition, this.kinds.customType(this.type)?.definition);
  }

  get progress(): string {
    return `${this.#next} of ${this.keys.length} objects migrated`;
  }

  /** Migrates the next batch, and returns whether the pass is complete. After an error, it repeats that batch. */
  async advance(client: ResourceClient): Promise<boolean> {
    const batch = this.keys.slice(this.#next, this.#next + BATCH_MAX);
    await inBatches(batch, (key) =>
      unlessGone(this.#migrate(key, client), NOT_FOUND).catch((error: Error) => {
        const { code = 500, reason = '' } = error instanceof StatusError ? error : {};
        throw new StatusError(code, reason, `failed to migrate ${key}: ${error.message}`);
      }),
    );
    this.#next += batch.length;
    return this.#next === this.keys.length && (await this.#dropOldVersions(client));
  }

  /** The object's actor skips a write that changes nothing, unless the object is encrypted with an old key. */
  async #migrate(key: ObjectKey, client: ResourceClient): Promise<unknown> {
    const { type, custom } = this;
    if (!custom) return client.patch(type, key, { patchType: 'merge', patch: {}, target: '' });
    const stored = await client.read(type, key);
    if (!stored) return undefined;
    const { uid, resourceVersion } = stored.object.metadata;
    // The object was valid in its own version, and its fields keep their managers.
    return client.replace(type, await this.toStorageVersion(custom, stored.object), {
      preconditions: { uid, resourceVersion },
      managers: readManagedFields(stored.bytes),
      isJudged: true,
    });
  }

  /** Lets the CRD's earlier versions be removed. Returns false if the CRD has changed during the pass. */
  async #dropOldVersions(client: ResourceClient): Promise<boolean> {
    if (!this.custom) return true;
    const definition = (await client.read(DEFINITIONS, this.type))?.object;
    if (!definition || !isSameSpec(definition, this.custom.definition)) return false;
    const { uid, resourceVersion } = definition.metadata;
    const patch = { status: { storedVersions: [this.custom.stored.version] } };
    const preconditions = { uid, resourceVersion };
    return unlessGone(
      client.patch(DEFINITIONS, this.type, { patchType: 'merge', patch, target: 'status', preconditions }),
    );
  }
}

/** Objects that are created after the start need no migration. */
export async function startPass(type: string, kinds: KindCatalog, views: Views, convert: ToStorageVersion) {
  const custom = kinds.customType(type);
  const objects = await views.of(objectsView(type));
  await objects.fresh();
  const keys = Array.from(objects.all(), ([key]) => key);
  return new MigrationPass(type, keys, custom, kinds, convert);
}
