/**
 * A bounded buffer, by revision, of one type's changes that arrived out of order. Changes that do not fit are read from
 * the change log.
 */
import { feed as limits } from '../../schemas/limits.js';
import type { Committed } from './type-cache.js';

export class ReorderBuffer {
  readonly #changes = new Map<number, Committed>();
  #bytes = 0;

  get size(): number {
    return this.#changes.size;
  }

  /** Returns false if the buffer is full. Duplicates are ignored. */
  add(change: Committed): boolean {
    if (this.#changes.has(change.revision)) return true;
    const bytes = change.bytes?.length ?? 0;
    if (this.#changes.size >= limits.heldEntriesMax || this.#bytes + bytes > limits.heldBytesMax) return false;
    this.#changes.set(change.revision, change);
    this.#bytes += bytes;
    return true;
  }

  /** Removes and returns the consecutive changes after `revision`, up to the first gap or change without bytes. */
  takeAfter(revision: number): Committed[] {
    const taken: Committed[] = [];
    for (
      let next = this.#changes.get(revision + 1);
      next && isComplete(next);
      next = this.#changes.get(next.revision + 1)
    ) {
      this.#remove(next);
      taken.push(next);
    }
    return taken;
  }

  /** Whether the change after `revision` arrived without its bytes, which must then be read from the change log. */
  lacksBytesAfter(revision: number): boolean {
    const next = this.#changes.get(revision + 1);
    return next !== undefined && !isComplete(next);
  }

  /** Discards the changes up to `revision`, which the cache received another way. */
  dropUpTo(revision: number): void {
    for (const change of this.#changes.values()) if (change.revision <= revision) this.#remove(change);
  }

  clear(): void {
    this.#changes.clear();
    this.#bytes = 0;
  }

  #remove(change: Committed): void {
    this.#changes.delete(change.revision);
    this.#bytes -= change.bytes?.length ?? 0;
  }
}

/** False for a change whose object was too large for the bus and must be read from the change log. */
const isComplete = ({ kind, bytes }: Committed): boolean => kind === 'marker' || bytes !== undefined;
