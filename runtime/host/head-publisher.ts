/**
 * Publishes the latest revision of each type (its head), so that readers can detect even the loss of a host's last
 * event. The owner of a type's slot 0 publishes the head once per second if it has advanced, and repeats it a few times
 * because this message can be lost too. Heads are always read from the store, since a host knows only its own commits.
 */
import type { Bus } from '../../bus/bus.js';
import { headsSubject } from '../../bus/subjects.js';
import { feed as limits } from '../../schemas/limits.js';
import type { Head, HeadsMessage } from '../../schemas/messages/changes.js';
import type { Clock, Timer } from '../process/clock.js';
import type { SnapshotStore } from '../snapshots/snapshot-store.js';

export interface HeadPublisherDependencies {
  readonly clock: Clock;
  readonly store: Pick<SnapshotStore, 'newest'>;
  readonly bus: Pick<Bus, 'publish'>;
  /** Returns the types whose slot 0 this host currently owns. */
  readonly ownedTypes: () => readonly string[];
  /**
   * Called with the types that need a generation bump, because the store is no longer the server process that they were
   * written to.
   */
  readonly onGenerationBumpNeeded: (types: readonly string[]) => void;
}

/** How many times the same head is published, one second apart. */
const repeatsMax = 3;
/** All heads are published at this interval in seconds, even if they have not advanced. */
const fullPublishTicks = 30;

export class HeadPublisher {
  readonly #published = new Map<string, Head & { times: number }>();
  #ticks = 0;
  #timer: Timer | undefined;
  #isReading = false;
  #isStopped = true;

  constructor(private readonly dependencies: HeadPublisherDependencies) {}

  start(): void {
    this.#isStopped = false;
    this.#scheduleTick();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /**
   * Publishes the heads of newly claimed types, because the previous owner may not have published its last commits.
   * Never rejects.
   */
  async publishNow(types: readonly string[]): Promise<void> {
    if (types.length > 0) await this.#publish(types, () => true);
  }

  #scheduleTick(): void {
    this.#timer = this.dependencies.clock.after(limits.headIntervalMs, () => {
      if (this.#isStopped) return;
      this.#scheduleTick();
      void this.#tick();
    });
  }

  async #tick(): Promise<void> {
    const types = this.dependencies.ownedTypes();
    if (this.#isReading || types.length === 0) return;
    this.#isReading = true;
    const isFullPublish = ++this.#ticks % fullPublishTicks === 0;
    await this.#publish(types, (head) => isFullPublish || this.#needsPublishing(head));
    this.#isReading = false;
  }

  async #publish(types: readonly string[], shouldPublish: (head: Head) => boolean): Promise<void> {
    try {
      const newest = await this.dependencies.store.newest(types);
      if (this.#isStopped) return;
      const due = types.filter((type) => newest.get(type)?.raiseDue);
      if (due.length > 0) this.dependencies.onGenerationBumpNeeded(due);
      const heads = [...newest]
        .filter(([, { raiseDue }]) => !raiseDue)
        .map(([type, { storeGeneration, revision }]) => ({ type, storeGeneration, revision }))
        .filter(shouldPublish);
      if (heads.length === 0) return;
      this.dependencies.bus.publish(headsSubject, { heads } satisfies HeadsMessage);
      for (const head of heads) this.#remember(head);
    } catch {
      // The store or the bus is unavailable. The next tick retries.
    }
  }

  #needsPublishing(head: Head): boolean {
    const published = this.#published.get(head.type);
    return !published || published.times < repeatsMax || hasAdvanced(published, head);
  }

  #remember(head: Head): void {
    const published = this.#published.get(head.type);
    this.#published.set(head.type, {
      ...head,
      times: published && !hasAdvanced(published, head) ? published.times + 1 : 1,
    });
  }
}

const hasAdvanced = (before: Head, now: Head): boolean =>
  now.storeGeneration > before.storeGeneration || now.revision > before.revision;
