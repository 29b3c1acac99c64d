/**
 * The port through which a consistent read waits until the caches hold every earlier commit. Embedded and cluster mode
 * implement it differently.
 */
export interface Freshness {
  /** True if the caches are always current, so that callers may skip `fresh`. */
  readonly isConstant?: true;
  /**
   * Resolves when the cache holds all of the type's commits from before the call. Throws ServiceUnavailableError if
   * that cannot be confirmed.
   */
  fresh(type: string): Promise<void>;
}

const settled = Promise.resolve();

/** For the store's only writer, whose caches are always current: it applies each commit before replying. */
export class SoleWriterFreshness implements Freshness {
  readonly isConstant = true;

  fresh(): Promise<void> {
    return settled;
  }
}
