/** Finds the CRDs whose objects are stored in a version that the CRD no longer records, or no longer has. */
import type { CacheEntry, ResourceCaches } from '../../../runtime/views/resource-cache.js';
import { CRD_TYPE, type CustomResourceDefinition } from '../../../schemas/custom/definition.js';
import { describeStored, isRecordedVersion, storedVersionOf } from '../../../schemas/custom/stored-versions.js';
import { type Finding, timeOr } from './finding.js';
import type { ProblemScope } from './problem-scope.js';

const MIGRATE = 'Create a StorageVersionMigration for the resource, while its conversion webhook, if any, is running.';

function findingOf(definition: CustomResourceDefinition, left: readonly CacheEntry[]): Finding {
  const versions = definition.spec.versions.map(({ name }) => name);
  const isRemoved = left.some((entry) => !versions.includes(storedVersionOf(entry)));
  const state = isRemoved
    ? 'which the CRD no longer has. Renamed fields are hidden until that version is restored'
    : 'which status.storedVersions no longer lists. That version cannot be removed yet';
  return {
    reason: 'ObjectsNotMigrated',
    sinceMs: timeOr(definition),
    cause: `A storage migration is incomplete: ${describeStored(left)}, ${state}.`,
    advice: isRemoved ? `Add the version and its conversion to the CRD again. ${MIGRATE}` : MIGRATE,
  };
}

export class UnmigratedObjects {
  /** The states of CRDs without such objects. No write stores one, so their objects need not be read again. */
  readonly #migrated = new WeakSet<CacheEntry>();

  constructor(private readonly caches: ResourceCaches) {}

  async find(scope: ProblemScope): Promise<[CacheEntry, Finding][]> {
    const found: [CacheEntry, Finding][] = [];
    for (const entry of (await scope.includes(CRD_TYPE, undefined)) ? await scope.list(CRD_TYPE) : []) {
      if (this.#migrated.has(entry) || !(await scope.includes(entry.name, undefined))) continue;
      const definition = entry.object as CustomResourceDefinition;
      const left = definition.metadata.generation === 1 ? [] : await this.#unmigrated(definition);
      if (left.length > 0) found.push([entry, findingOf(definition, left)]);
      else this.#migrated.add(entry);
    }
    return found;
  }

  async #unmigrated(definition: CustomResourceDefinition): Promise<readonly CacheEntry[]> {
    const { cache, release } = this.caches.borrow(definition.metadata.name);
    try {
      await (await cache).fresh();
      return (await cache).list().filter((entry) => !isRecordedVersion(definition, storedVersionOf(entry)));
    } finally {
      release();
    }
  }
}
