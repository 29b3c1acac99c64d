/**
 * Caches which host last replied for each shard, as that host's "home" subject. All requests to one host in an
 * event-loop turn can then share one message, whichever shards they are for. If the host no longer serves a shard, the
 * request falls back to the shard's own subject, which reaches the current owner.
 */

/** A safety limit, far above the number of shards in a cluster. */
const homesMax = 65_536;
const shardSubjectPrefix = 'ask.';

export class HomeCache {
  readonly #homes = new Map<string, string>();

  /** Returns the cached home subject for a shard's subject, if there is one. */
  get(subject: string): string | undefined {
    return this.#homes.get(subject);
  }

  /** Records the home subject that a reply carried. Subjects other than those of shards are ignored. */
  record(subject: string, home: unknown): void {
    if (typeof home !== 'string' || !subject.startsWith(shardSubjectPrefix)) return;
    if (this.#homes.size >= homesMax) this.#homes.clear();
    this.#homes.set(subject, home);
  }

  delete(subject: string): void {
    this.#homes.delete(subject);
  }
}
