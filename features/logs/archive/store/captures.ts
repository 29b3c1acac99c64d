/** Runs the captures of all runs that are not complete, and keeps their files for log collectors. */
import type { Clock } from '../../../../runtime/process/clock.js';
import { logTimeOf } from '../../../../schemas/logs/log-run.js';
import { Capture } from './capture.js';
import type { CollectorFiles } from './collector-files.js';
import type { StoredRun } from './stored-run.js';

export interface CapturesDependencies {
  readonly clock: Clock;
  readonly collectorFiles?: CollectorFiles | undefined;
  /** Logs a failure. */
  warn(message: string, error: Error): void;
}

/** A run reads at most about 1 MB per round, so that a flood does not delay the others. */
const CHUNKS_PER_ROUND = 4;
/** After a failure, such as a full disk. */
const RETRY_MS = 5_000;

export class Captures {
  /** A capture is undefined after a failure, and for a run whose records nobody is pushing. */
  readonly #active = new Map<StoredRun, Capture | undefined>();
  readonly #failedMs = new WeakMap<StoredRun, number>();

  constructor(private readonly deps: CapturesDependencies) {}

  get runs(): readonly StoredRun[] {
    return [...this.#active.keys()];
  }

  add(stored: StoredRun): void {
    if (stored.metadata.isComplete || this.#active.has(stored)) return;
    this.#active.set(stored, undefined);
    this.#copy(stored, Buffer.alloc(0)); // A container that has logged nothing has an empty file.
  }

  /** Starts the run's capture from its checkpoint again. */
  reset(stored: StoredRun): void {
    if (!this.#active.has(stored)) return;
    this.#active.get(stored)?.close();
    this.#active.set(stored, undefined);
  }

  /** Reads some of the run's file. Returns whether more may be waiting. Never throws. */
  poll(stored: StoredRun): boolean {
    if (!stored.metadata.file || !this.#active.has(stored)) return false;
    if (this.deps.clock.monotonic() < (this.#failedMs.get(stored) ?? -RETRY_MS) + RETRY_MS) return false;
    return this.#guarded(stored, (capture) => capture.poll(CHUNKS_PER_ROUND)) ?? false;
  }

  /** Throws if the records could not be stored. */
  push(stored: StoredRun, text: Buffer): void {
    if (this.#active.has(stored) && !this.#guarded(stored, (capture) => (capture.push(text), true)))
      throw new Error(`failed to archive the log of container ${stored.id}`);
  }

  /** Never throws. */
  seal(stored: StoredRun): void {
    if (this.#active.has(stored)) this.#guarded(stored, (capture) => capture.seal());
  }

  /**
   * Completes a run whose source has been read to its end. If that has failed, the run stays active, unless the source
   * is gone for good.
   */
  complete(stored: StoredRun, isSourceGone: boolean): void {
    if (!this.#active.has(stored)) return;
    const isWhole = this.#guarded(stored, (capture) => {
      while (capture.poll(CHUNKS_PER_ROUND));
      capture.seal();
      return !capture.hasLostSource;
    });
    if (isWhole === undefined && !isSourceGone) return;
    this.reset(stored);
    this.#active.delete(stored);
    if (!isWhole) {
      stored.seal(stored.position);
      stored.addGap('rotated', logTimeOf(this.deps.clock.now()));
    }
    stored.update({ isComplete: true }, true);
  }

  close(): void {
    for (const stored of this.#active.keys()) this.reset(stored);
  }

  #guarded<T>(stored: StoredRun, use: (capture: Capture) => T): T | undefined {
    try {
      const capture = this.#active.get(stored) ?? new Capture(stored, (text) => this.#copy(stored, text));
      this.#active.set(stored, capture);
      return use(capture);
    } catch (error) {
      this.reset(stored);
      this.#failedMs.set(stored, this.deps.clock.monotonic());
      this.deps.warn('failed to archive a log; will retry', error as Error);
      return undefined;
    }
  }

  /** The archive does not depend on these files, so a failure only loses their lines. */
  #copy({ metadata }: StoredRun, text: Buffer): void {
    try {
      if (metadata.hasCollectorFile) this.deps.collectorFiles?.append(metadata.run, text);
    } catch (error) {
      this.deps.warn('failed to write a container log for log collectors', error as Error);
    }
  }
}
