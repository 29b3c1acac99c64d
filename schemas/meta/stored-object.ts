/** A committed API object: its bytes, parsed lazily. */
import { parseCanonical } from './canonical.js';
import type { KubeObject } from './object.js';

/**
 * Immutable. `bytes` is the UTF-8 JSON including the resourceVersion. `object` is parsed on first use and omits
 * managedFields.
 */
export class StoredObject {
  #object: KubeObject | (() => KubeObject) | undefined;

  constructor(
    readonly bytes: Uint8Array,
    readonly resourceVersion: string,
    object?: KubeObject | (() => KubeObject),
  ) {
    this.#object = object;
  }

  /** Restores an instance after a serializing bus has reduced it to its fields. */
  static revive(sent: Pick<StoredObject, 'bytes' | 'resourceVersion'>): StoredObject {
    return sent instanceof StoredObject ? sent : new StoredObject(sent.bytes, sent.resourceVersion);
  }

  get object(): KubeObject {
    if (typeof this.#object !== 'object') this.#object = this.#object?.() ?? parseCanonical(this.bytes);
    return this.#object;
  }
}
