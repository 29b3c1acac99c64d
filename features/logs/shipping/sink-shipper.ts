/**
 * Sends a node's archive to one sink, one batch at a time. The archive is the queue: cursors advance only after the
 * engine has acknowledged a batch, so delivery is at least once, and an outage uses no memory.
 */
import type { Timer } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { Random } from '../../../runtime/process/random.js';
import { BackOff, withJitter } from '../../../schemas/back-off.js';
import {
  type Backlog,
  batchLimits,
  type LogStream,
  type NodeSink,
  type ShipLogsReply,
} from '../../../schemas/log-sinks/log-batch.js';
import { PendingRuns, type PendingRunsDependencies } from './pending-runs.js';

/** Rejects if the control plane does not answer. */
export type SendBatch = (streams: readonly LogStream[], backlog: Backlog) => Promise<ShipLogsReply['kind']>;

export interface SinkShipperDependencies extends PendingRunsDependencies {
  readonly send: SendBatch;
  readonly random: Random;
  readonly logger: Logger;
}

/** Lines that are written within this time share a batch. */
const GATHER_MS = 1_000;
const RETRY_MAX_MS = 30_000;
/** The size after a failure, so that a dead sink costs a metered link little. It doubles with each success. */
const BATCH_BYTES_MIN = 8 * 1024;
/** A batch that takes longer is too large for the link or the engine. */
const SLOW_MS = 5_000;

export class SinkShipper {
  readonly #runs: PendingRuns;
  readonly #backOff = new BackOff(GATHER_MS, RETRY_MAX_MS);
  readonly #unsubscribe: () => void;
  #batchBytes = 8 * BATCH_BYTES_MIN;
  /** Set from when a batch is scheduled until there is nothing left to send. */
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(
    readonly sink: NodeSink,
    private readonly deps: SinkShipperDependencies,
  ) {
    this.#runs = new PendingRuns(sink, deps);
    this.#unsubscribe = deps.logs.onChange((ids) => {
      this.#runs.markChanged(ids);
      if (!this.#timer) this.#schedule(GATHER_MS);
    });
    this.#schedule(0);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#unsubscribe();
  }

  #schedule(afterMs: number): void {
    if (!this.#isStopped) this.#timer = this.deps.clock.after(afterMs, () => void this.#run());
  }

  async #run(): Promise<void> {
    const pauseMs = await this.#sendNext().catch((error: Error) => {
      if (this.#backOff.delayMs === GATHER_MS)
        this.deps.logger.warn({ sink: this.sink.name, error: error.message }, 'failed to send logs; retrying');
      return this.#handleFailure();
    });
    if (this.#runs.isEmpty && this.#backOff.delayMs === GATHER_MS) this.#timer = undefined;
    else this.#schedule(pauseMs);
  }

  /** Returns the pause before the next batch. */
  async #sendNext(): Promise<number> {
    const { clock, random, send } = this.deps;
    const startedMs = clock.monotonic();
    const batch = await this.#runs.read(Math.min(this.#batchBytes, this.sink.maxBytesPerSecond));
    if (this.#isStopped) return 0;
    const { streams, backlog } = batch;
    // A failure stays in the sink's status until this node reports a success.
    const isNeeded = streams.length > 0 || backlog.gaps > 0 || this.#backOff.delayMs > GATHER_MS;
    const outcome = isNeeded ? await send(streams, backlog) : 'delivered';
    if (this.#isStopped) return 0;
    if (outcome === 'busy') return withJitter(GATHER_MS, random);
    if (outcome === 'failed') return this.#handleFailure();
    batch.acknowledge();
    this.#backOff.reset();
    const tookMs = clock.monotonic() - startedMs;
    const resized = tookMs > SLOW_MS ? this.#batchBytes / 2 : this.#batchBytes * 2;
    this.#batchBytes = Math.min(batchLimits.textBytesMax, Math.max(BATCH_BYTES_MIN, resized));
    const textBytes = streams.reduce((sum, { lines }) => lines.reduce((n, line) => n + line[3].length, sum), 0);
    const rateMs = (1_000 * textBytes) / this.sink.maxBytesPerSecond - tookMs;
    return Math.max(rateMs, backlog.remainingBytes > 0 && batch.isProgress ? 0 : GATHER_MS);
  }

  #handleFailure(): number {
    this.#batchBytes = BATCH_BYTES_MIN;
    return withJitter(this.#backOff.next(), this.deps.random);
  }
}
