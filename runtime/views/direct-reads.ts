/** Reads single objects from the store, as consistently as through a cache. It needs neither NATS nor a host. */
import { ServiceUnavailableError } from '../../schemas/errors.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { findSpliceOffset, parseCanonical, splice } from '../../schemas/meta/canonical.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import { type SnapshotStore, type StoredSnapshot, StoreUnavailableError } from '../snapshots/snapshot-store.js';
import { resourceVersionOf } from './cache-entry.js';
import { DetachedEntry } from './detached-entry.js';
import { fieldsOf } from './entry-factory.js';
import type { NewestReader } from './newest-reader.js';
import type { CacheEntry } from './resource-cache.js';

export interface DirectReadsDependencies {
  readonly store: Pick<SnapshotStore, 'get'>;
  readonly newest: NewestReader;
  readonly requestGenerationBump: (type: string) => void;
}

export class DirectReads {
  /** By type: the highest store generation that this process has seen. A server with a lower one has been replaced. */
  readonly #generations = new Map<string, number>();

  constructor(private readonly dependencies: DirectReadsDependencies) {}

  seenGeneration(type: string): number {
    return this.#generations.get(type) ?? 0;
  }

  noteGeneration(type: string, storeGeneration: number): void {
    if (storeGeneration > this.seenGeneration(type)) this.#generations.set(type, storeGeneration);
  }

  /** Reflects all commits from before the call. Throws ServiceUnavailableError. */
  async read(definition: KindDefinition, key: ObjectKey): Promise<CacheEntry | undefined> {
    const { type } = definition;
    const history = await this.#history(type);
    const snapshot = await this.dependencies.store.get(type, key).catch((error: Error) => {
      throw error instanceof StoreUnavailableError ? new ServiceUnavailableError(error.message) : error;
    });
    if ((await this.#history(type)) !== history)
      throw new ServiceUnavailableError(`the store was replaced while ${type} was being read`);
    return snapshot && toEntry(definition, snapshot);
  }

  /** Identifies the server process and the store generation that currently answer for the type. */
  async #history(type: string): Promise<string> {
    const { runId, storeGeneration, raiseDue } = await this.dependencies.newest.of(type);
    if (raiseDue) this.dependencies.requestGenerationBump(type);
    if (raiseDue || storeGeneration < this.seenGeneration(type))
      throw new ServiceUnavailableError(`the store returned stale data for ${type}`);
    this.noteGeneration(type, storeGeneration);
    return `${runId}/${storeGeneration}`;
  }
}

function toEntry(definition: KindDefinition, { key, storeGeneration, revision, bytes }: StoredSnapshot): CacheEntry {
  const resourceVersion = resourceVersionOf(storeGeneration, revision);
  const spliced = splice(bytes, findSpliceOffset(bytes), resourceVersion);
  const object = parseCanonical(spliced);
  const { namespace, uid, labels } = object.metadata;
  const facts = { key, namespace, uid, labels, fields: fieldsOf(definition, object) };
  return new DetachedEntry(facts, storeGeneration, revision, resourceVersion, spliced, object);
}
