/**
 * Commits a marker, which is a revision without an object, every five minutes for each type that was written to since
 * its last marker. This advances the resourceVersion of idle types, so that continue tokens expire.
 */
import { log as limits } from '../../schemas/limits.js';
import type { Clock, Timer } from '../process/clock.js';
import type { OwnedShards } from '../shards/owned-shards.js';
import type { ActorStates } from './actor-states.js';
import type { GroupCommit } from './group-commit.js';

/** A type's states, with its latest revision. */
export type MarkedType = ActorStates & { readonly revision: number };

export class Markers {
  /** By type: the revision of its last marker. */
  readonly #marked = new Map<string, number>();
  #timer: Timer | undefined;

  /** `types` returns the types whose slot 0 this host may currently own. */
  constructor(
    private readonly clock: Clock,
    private readonly commits: GroupCommit,
    private readonly shards: OwnedShards,
    private readonly types: () => Iterable<MarkedType> | Promise<Iterable<MarkedType>>,
  ) {}

  /**
   * `known` lists types with the revisions at which they were loaded. Any other type that has a revision gets a first
   * marker.
   */
  start(known: Iterable<MarkedType> = []): void {
    for (const { type, revision } of known) this.#marked.set(type, revision);
    this.#scheduleTick();
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #scheduleTick(): void {
    this.#timer = this.clock.after(limits.markerIntervalMs, () => {
      this.#scheduleTick();
      void this.#tick();
    });
  }

  async #tick(): Promise<void> {
    try {
      for (const type of await this.types())
        if (type.revision !== (this.#marked.get(type.type) ?? 0)) void this.#mark(type);
    } catch {
      // The store is unavailable. The next tick retries.
    }
  }

  async #mark(states: MarkedType): Promise<void> {
    const token = this.shards.token(states.type, 0);
    if (!token) return;
    try {
      const { outcome } = await this.commits.commit(states, {
        slot: 0,
        token,
        key: undefined,
        expected: undefined,
        write: { kind: 'marker' },
      });
      if (outcome.kind === 'committed') this.#marked.set(states.type, outcome.revision);
      else if (outcome.kind === 'not-owner' || outcome.kind === 'generation')
        this.shards.markLost(states.type, 0, token, outcome.kind);
    } catch {
      // An unknown outcome is harmless, because the next tick commits another marker.
    }
  }
}
