/**
 * The state of a resource actor whose object is not in a cache of this process. It holds the stored bytes and derives
 * everything else on demand.
 */
import { parseCanonical, splice, findSpliceOffset } from '../../schemas/meta/canonical.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import {
  type KubeObject,
  type ObjectKey,
  splitKey,
  type OwnershipInfo,
  ownershipInfoOf,
} from '../../schemas/meta/object.js';
import { resourceVersionOf } from '../views/cache-entry.js';
import { freezeInTests } from '../process/frozen-objects.js';
import type { ParsedRing } from '../views/parsed-ring.js';
import type { CacheEntry } from '../views/resource-cache.js';
import { fieldsOf } from '../views/type-cache.js';

export interface OwnedState {
  readonly key: ObjectKey;
  readonly storeGeneration: number;
  readonly revision: number;
  /** The canonical encoding, without resourceVersion. */
  readonly bytes: Uint8Array;
}

export class OwnedEntry implements CacheEntry {
  readonly key: ObjectKey;
  readonly storeGeneration: number;
  readonly revision: number;
  readonly #stored: Uint8Array;
  #object: KubeObject | undefined;

  /** `object`, if given, is the parsed form of the bytes. */
  constructor(
    state: OwnedState,
    private readonly definition: KindDefinition,
    private readonly parsed: ParsedRing,
    object?: KubeObject,
  ) {
    this.key = state.key;
    this.storeGeneration = state.storeGeneration;
    this.revision = state.revision;
    // The bytes are part of a larger buffer, which one long-lived object would otherwise keep in memory.
    this.#stored = Buffer.allocUnsafeSlow(state.bytes.length);
    this.#stored.set(state.bytes);
    if (object)
      this.#cacheParsed({ ...object, metadata: { ...object.metadata, resourceVersion: this.resourceVersion } });
  }

  get resourceVersion(): string {
    return resourceVersionOf(this.storeGeneration, this.revision);
  }

  get namespace(): string | undefined {
    return splitKey(this.key).namespace;
  }

  get name(): string {
    return splitKey(this.key).name;
  }

  get uid(): string {
    return this.object.metadata.uid;
  }

  get labels(): Readonly<Record<string, string>> | undefined {
    return this.object.metadata.labels;
  }

  get fields(): Readonly<Record<string, string>> | undefined {
    return fieldsOf(this.definition, this.object);
  }

  get bytes(): Uint8Array {
    return splice(this.#stored, findSpliceOffset(this.#stored), this.resourceVersion);
  }

  get ties(): OwnershipInfo {
    return ownershipInfoOf(this.key, this.object.metadata);
  }

  get object(): KubeObject {
    return this.#object ?? this.#cacheParsed(parseCanonical(this.bytes));
  }

  /** Frees the parsed object. It is parsed again on the next access. */
  dropParsed(): void {
    this.#object = undefined;
  }

  #cacheParsed(object: KubeObject): KubeObject {
    this.#object = freezeInTests(object);
    this.parsed.remember(this);
    return object;
  }
}
