/** The writes of an operator that one of its caches does not show yet. Acting on that cache would repeat them. */
import type { Clock, Timer } from '../../runtime/process/clock.js';

/**
 * A write that is missing for one to two such periods shows that the watch is dead, or that the cluster was restored.
 */
const OVERDUE_MS = 15_000;

interface PendingWrite extends PromiseWithResolvers<void> {
  readonly isVisible: () => boolean;
}

export class PendingWrites {
  readonly #writes = new Set<PendingWrite>();
  #watchdog: Timer | undefined;

  /** `relist` resolves when the cache has been filled again, and rejects only if it has been stopped. */
  constructor(
    private readonly clock: Clock,
    private readonly relist: () => Promise<void>,
  ) {}

  add(isVisible: () => boolean): void {
    if (isVisible()) return;
    this.#writes.add({ ...Promise.withResolvers<void>(), isVisible });
    this.#watch();
  }

  /** Call it whenever the cache has changed. */
  update(): void {
    for (const write of this.#writes) if (write.isVisible()) this.#remove(write);
  }

  /** Resolves when the cache shows the writes that were added before this call. */
  async visible(): Promise<void> {
    await Promise.all([...this.#writes].map(({ promise }) => promise));
  }

  #remove(write: PendingWrite): void {
    this.#writes.delete(write);
    write.resolve();
  }

  #watch(): void {
    const [oldest] = this.#writes;
    if (!oldest || this.#watchdog) return;
    this.#watchdog = this.clock.after(OVERDUE_MS, () => void this.#recover(oldest).catch(() => {}));
  }

  async #recover(oldest: PendingWrite): Promise<void> {
    if (this.#writes.has(oldest)) {
      // A list shows all that was written before it began, whatever its resourceVersion.
      const earlier = [...this.#writes];
      await this.relist();
      for (const write of earlier) this.#remove(write);
    }
    this.#watchdog = undefined;
    this.#watch();
  }
}
