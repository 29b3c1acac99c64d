/** How far each sink has acknowledged each run. A cursor that a crash loses only causes lines to be sent again. */
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { Saved } from '../../../node-agent/node/site-store.js';

/** Offsets by the sink's UID and the run's ID. */
export type SavedCursors = Readonly<Record<string, Readonly<Record<string, number>>>>;

/** Each save flushes the disk, which may be an SD card. */
const SAVE_AFTER_MS = 5_000;

export class SinkCursors {
  readonly #sinks = new Map<string, Map<string, number>>();
  #timer: Timer | undefined;

  constructor(
    private readonly store: Saved<SavedCursors> | undefined,
    private readonly deps: { readonly clock: Clock; readonly logger: Logger },
  ) {}

  async load(): Promise<void> {
    const saved = await this.store?.load();
    if (typeof saved !== 'object') return;
    for (const [sink, runs] of Object.entries(saved)) this.#sinks.set(sink, new Map(Object.entries(runs)));
  }

  get(sink: string, run: string): number {
    return this.#sinks.get(sink)?.get(run) ?? 0;
  }

  set(sink: string, run: string, offset: number): void {
    this.#sinks.set(sink, (this.#sinks.get(sink) ?? new Map<string, number>()).set(run, offset));
    this.#saveSoon();
  }

  retainSinks(uids: readonly string[]): void {
    this.#retain(this.#sinks, new Set(uids));
  }

  retainRuns(sink: string, ids: ReadonlySet<string>): void {
    this.#retain(this.#sinks.get(sink) ?? new Map(), ids);
  }

  /** Saves any changes now. Never rejects. */
  async flush(): Promise<void> {
    if (!this.#timer) return;
    this.#timer.cancel();
    this.#timer = undefined;
    const saved = Object.fromEntries([...this.#sinks].map(([sink, runs]) => [sink, Object.fromEntries(runs)]));
    await this.store?.save(saved).catch((error: Error) => {
      this.deps.logger.warn({ error: error.message }, 'failed to save the cursors of the log sinks');
    });
  }

  #retain(map: Map<string, unknown>, keys: ReadonlySet<string>): void {
    for (const key of map.keys()) if (!keys.has(key) && map.delete(key)) this.#saveSoon();
  }

  #saveSoon(): void {
    this.#timer ??= this.deps.clock.after(SAVE_AFTER_MS, () => void this.flush());
  }
}
