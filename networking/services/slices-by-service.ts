/** Which EndpointSlices each Service has, as the feed of ends tells it: nearly always one, so lists cost less than sets. */
import type { EndsItem } from '../../schemas/messages/service-feeds.js';

const NONE: readonly string[] = [];

export class SlicesByService {
  readonly #slicesOf = new Map<string, readonly string[]>();
  /** Slice → the Service that it was of when it was last seen. */
  readonly #serviceOf = new Map<string, string>();

  /** `items`: of the feed, by key. */
  constructor(private readonly items: () => ReadonlyMap<string, EndsItem>) {}

  /** This slice may be another now, or gone. Answers the Services that it concerns: it may have moved from one to another. */
  note(slice: string): readonly string[] {
    const [before, item] = [this.#serviceOf.get(slice), this.items().get(slice)];
    const now = item?.service;
    if (before === now) return now === undefined ? NONE : [now];
    if (before !== undefined) {
      const left = this.#keysOf(before).filter((one) => one !== slice);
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

  of(service: string): readonly EndsItem[] {
    return this.#keysOf(service).flatMap((slice) => this.items().get(slice) ?? []);
  }

  #keysOf(service: string): readonly string[] {
    return this.#slicesOf.get(service) ?? NONE;
  }
}
