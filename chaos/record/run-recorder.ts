/** Writes the timeline of a run to the cluster while it runs. No failure here affects the run. */
import { ServerError } from '../../client/cluster-client.js';
import { type Clock, sleep } from '../../runtime/process/clock.js';
import { experimentRecordLimits } from '../../schemas/chaos/experiment-record.js';
import type { RecordStore } from './record-store.js';
import type { RunTimeline } from './run-timeline.js';

const requestTimeoutMs = 5_000;
/** The last write is repeated, which delays the command's exit while the API is unavailable. */
const lastWriteAttempts = 3;
const retryDelayMs = 500;

export class RunRecorder {
  readonly #stopped = new AbortController();
  readonly #writing: Promise<void>;
  #isPruned = false;
  #pruneError: Error | undefined;

  /** Starts writing. */
  constructor(
    readonly timeline: RunTimeline,
    private readonly store: RecordStore,
    private readonly clock: Clock,
    private readonly print: (line: string) => void,
  ) {
    this.#writing = this.#writeRegularly();
  }

  /** Writes the timeline for the last time. Prints one line if that fails. Never rejects. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#writing;
    if (!this.timeline.hasSamples) return;
    const error = await this.#writeLast();
    if (error) this.print(`failed to record the experiment's result for the dashboard: ${error.message}`);
    else if (this.#pruneError) this.print(`failed to delete old records of experiments: ${this.#pruneError.message}`);
  }

  /** Each write has the whole timeline, so one that succeeds makes up for all that failed. */
  async #writeRegularly(): Promise<void> {
    const { signal } = this.#stopped;
    for (;;) {
      await sleep(this.clock, experimentRecordLimits.intervalMs, signal).catch(() => {});
      if (signal.aborted) return;
      if (this.timeline.hasSamples && isRefusal(await this.#write())) return;
    }
  }

  async #writeLast(): Promise<Error | undefined> {
    for (let attempt = 1; ; attempt++) {
      const error = await this.#write();
      if (!error || isRefusal(error) || attempt === lastWriteAttempts) return error;
      await sleep(this.clock, retryDelayMs);
    }
  }

  async #write(): Promise<Error | undefined> {
    const error = await this.#attempt((signal) => this.store.write(this.timeline.toRecord(), signal));
    if (error || this.#isPruned) return error;
    this.#pruneError = await this.#attempt((signal) => this.store.prune(signal));
    this.#isPruned = this.#pruneError === undefined || isRefusal(this.#pruneError);
    return undefined;
  }

  /** Returns the error, if any. */
  async #attempt(request: (signal: AbortSignal) => Promise<void>): Promise<Error | undefined> {
    const timeout = new AbortController();
    const timer = this.clock.after(requestTimeoutMs, () => timeout.abort());
    try {
      await request(timeout.signal);
      return undefined;
    } catch (error) {
      return timeout.signal.aborted ? new Error('the API did not respond in time') : (error as Error);
    } finally {
      timer.cancel();
    }
  }
}

/** Repeating such a request would only fill the audit log. */
function isRefusal(error: Error | undefined): boolean {
  return error instanceof ServerError && [400, 403, 404, 413, 422].includes(error.status.code ?? 0);
}
