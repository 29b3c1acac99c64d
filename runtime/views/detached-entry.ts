/**
 * An entry that is not an object's current state: a deleted object, or a state from the change log. It is parsed on
 * demand, which is rare.
 */
import { readMetadata, parseCanonical } from '../../schemas/meta/canonical.js';
import {
  type KubeObject,
  type ObjectKey,
  splitKey,
  type OwnershipInfo,
  ownershipInfoOf,
} from '../../schemas/meta/object.js';
import type { EntryFields } from './cache-entry.js';
import { freezeInTests } from '../process/frozen-objects.js';
import type { CacheEntry } from './resource-cache.js';

export class DetachedEntry implements CacheEntry {
  readonly key: ObjectKey;
  readonly namespace: string | undefined;
  readonly uid: string;
  readonly labels: Readonly<Record<string, string>> | undefined;
  readonly fields: Readonly<Record<string, string>> | undefined;
  #object: KubeObject | undefined;

  /** `bytes`, and `object` if it is given, must include the resourceVersion. */
  constructor(
    { key, namespace, uid, labels, fields }: EntryFields,
    readonly storeGeneration: number,
    readonly revision: number,
    readonly resourceVersion: string,
    readonly bytes: Buffer,
    object: KubeObject | undefined,
  ) {
    this.key = key;
    this.namespace = namespace;
    this.uid = uid;
    this.labels = labels;
    this.fields = fields;
    this.#object = freezeInTests(object);
  }

  get name(): string {
    return splitKey(this.key).name;
  }

  get ties(): OwnershipInfo {
    return ownershipInfoOf(this.key, this.#object?.metadata ?? readMetadata(this.bytes));
  }

  /** Frees the parsed object. It is parsed again on the next access. */
  dropParsed(): void {
    this.#object = undefined;
  }

  get object(): KubeObject {
    return (this.#object ??= freezeInTests(parseCanonical(this.bytes)));
  }
}
