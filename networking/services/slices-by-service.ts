/**
 * Indexes the EndpointSlices of the endpoints feed by Service. A Service nearly always has one, so arrays are cheaper
 * than sets.
 */
import type { EndpointSliceItem } from '../../schemas/messages/service-feeds.js';

const NONE: readonly string[] = [];

export class SlicesByService {
  readonly #slicesOf = new Map<string, readonly string[]>();
  /** The Service that each slice belonged to when it was last seen. */
  readonly #serviceOf = new Map<string, string>();

  /** `items` returns the feed's current items, by key. */
  constructor(private readonly items: () => ReadonlyMap<string, EndpointSliceItem>) {}

  /**
   * Records that a slice changed or was deleted. Returns the affected Services: two if the slice moved between them.
   */
  update(slice: string): readonly string[] {
    const [before, item] = [this.#serviceOf.get(slice), this.items().get(slice)];
    const now = item?.service;
    if (before === now) return now === undefined ? NONE : [now];
    if (before !== undefined) {
      const left = this.#keysOf(before).filter((key) => key !== slice);
      if (left.length > 0) this.#slicesOf.set(before, left);
      else this.#slicesOf.delete(before);
    }
    if (now === undefined) this.#serviceOf.delete(slice);
    else {
      this.#serviceOf.set(slice, now);
      this.#slicesOf.set(now, [...this.#keysOf(now), slice]);
    }
    return [before, now].filter((service) => service !== undefined);
  }

  of(service: string): readonly EndpointSliceItem[] {
    return this.#keysOf(service).flatMap((slice) => this.items().get(slice) ?? []);
  }

  #keysOf(service: string): readonly string[] {
    return this.#slicesOf.get(service) ?? NONE;
  }
}
