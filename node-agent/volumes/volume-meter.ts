/** Measures the directories of volumes, one at a time and within a share of the time, and remembers the results. */
import { lstatSync } from 'node:fs';
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { VolumeSize } from '../../schemas/messages/volume-usage.js';
import { formatTime } from '../../schemas/meta/time.js';
import type { MeasureTree } from './measure-tree.js';

export interface MeteredDirectory {
  readonly path: string;
  /** No pod can write to it, so one measurement suffices. */
  readonly isFinal: boolean;
}

interface Result {
  readonly size: VolumeSize;
  readonly isFinal: boolean;
  readonly endedMs: number;
  readonly tookMs: number;
}

/** All walks together take at most a tenth of the time, and those of one volume a fiftieth. */
const NODE_REST_FACTOR = 10;
const VOLUME_REST_FACTOR = 50;
/** A node that has rested may walk this long without a break, so that a query gets all its small volumes at once. */
const BURST_MS = 2_000;
const WALK_MS_MAX = 30 * 60_000;
const NOT_MEASURED: VolumeSize = { message: 'it has not been measured yet' };

/** A size follows its directory into the trash, and does not pass to the restored directory that takes its name. */
function identityOf(path: string): string | undefined {
  const found = lstatSync(path, { throwIfNoEntry: false });
  return found?.isDirectory() ? `${found.ino} ${found.birthtimeMs}` : undefined;
}

export class VolumeMeter {
  readonly #results = new Map<string | undefined, Result>();
  readonly #stopped = new AbortController();
  #pass: Promise<void> | undefined;
  #restsUntilMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly list: () => readonly MeteredDirectory[],
    private readonly measure: MeasureTree,
    private readonly clock: Clock,
  ) {}

  sizeOf(path: string): VolumeSize {
    return this.#results.get(identityOf(path))?.size ?? NOT_MEASURED;
  }

  /** Measures what is older than `ageMaxMs`, as far as the time share allows. Rejects if it cannot list the volumes. */
  refresh(ageMaxMs: number): Promise<void> {
    return (this.#pass ??= this.#runPass(ageMaxMs).finally(() => (this.#pass = undefined)));
  }

  /** Like `refresh`, but a large volume's walk continues after this has resolved. */
  refreshBriefly(ageMaxMs: number, waitMs: number): Promise<void> {
    return Promise.race([this.refresh(ageMaxMs), sleep(this.clock, waitMs)]);
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** The oldest result comes first, so that each volume gets its turn although a pass ends early. */
  async #runPass(ageMaxMs: number): Promise<void> {
    const directories = new Map(this.list().map((directory) => [identityOf(directory.path), directory]));
    directories.delete(undefined);
    for (const identity of this.#results.keys()) if (!directories.has(identity)) this.#results.delete(identity);
    const endOf = (identity: string | undefined): number => this.#results.get(identity)?.endedMs ?? -1;
    for (const [identity, directory] of [...directories].sort(([a], [b]) => endOf(a) - endOf(b))) {
      if (this.#stopped.signal.aborted || this.clock.monotonic() < this.#restsUntilMs) return;
      if (!this.#isDue(this.#results.get(identity), directory, ageMaxMs)) continue;
      const result = await this.#walk(directory);
      if (identityOf(directory.path) === identity) this.#results.set(identity, result);
    }
  }

  #isDue(last: Result | undefined, { isFinal }: MeteredDirectory, ageMaxMs: number): boolean {
    if (!last) return true;
    if (isFinal && last.size.used) return !last.isFinal;
    return this.clock.monotonic() - last.endedMs >= Math.max(ageMaxMs, last.tookMs * VOLUME_REST_FACTOR);
  }

  async #walk({ path, isFinal }: MeteredDirectory): Promise<Result> {
    const { clock } = this;
    const [startedMs, deadline] = [clock.monotonic(), new AbortController()];
    const timer = clock.after(WALK_MS_MAX, () => deadline.abort(new Error('it took too long')));
    const size = await this.measure(path, AbortSignal.any([deadline.signal, this.#stopped.signal])).then(
      (amount): VolumeSize => ({ used: { ...amount, time: formatTime(clock.now()) } }),
      (error: Error): VolumeSize => ({ message: `failed to measure it: ${error.message}` }),
    );
    timer.cancel();
    const endedMs = clock.monotonic();
    const tookMs = endedMs - startedMs;
    const restedMs = Math.max(this.#restsUntilMs, startedMs - BURST_MS * NODE_REST_FACTOR);
    this.#restsUntilMs = restedMs + tookMs * NODE_REST_FACTOR;
    return { size, isFinal, endedMs, tookMs };
  }
}
