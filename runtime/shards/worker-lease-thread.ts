/**
 * Runs a host's lease thread as a worker thread with its own Redis connection, and restarts it if it exits. Until it
 * runs, the main thread's renewals alone hold the lease.
 */
import { Worker } from 'node:worker_threads';
import { BackOff } from '../../schemas/back-off.js';
import type { Clock, Timer } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { RedisAccess } from '../snapshots/redis/redis-link.js';
import type { LeaseThread, SharedLease } from './shared-lease.js';

export interface LeaseWorkerData extends RedisAccess {
  readonly cluster: string;
  readonly ca?: string;
  /** The path of the file from which `ca` was read. */
  readonly caFile?: string | undefined;
  /** The path of a file with a StoreRoute. */
  readonly routeFile?: string | undefined;
}

export type LeaseWorkerMessage = Pick<SharedLease, 'incarnation' | 'memory'>;

const RESTART_FIRST_MS = 250;
/** A start costs about 0.1 s of CPU. */
const RESTART_MAX_MS = 5_000;
/** The thread allocates almost nothing. */
const resourceLimits = { maxYoungGenerationSizeMb: 1, maxOldGenerationSizeMb: 64 };

export class WorkerLeaseThread implements LeaseThread {
  readonly #backOff = new BackOff(RESTART_FIRST_MS, RESTART_MAX_MS);
  #worker: Worker | undefined;
  #lease: LeaseWorkerMessage | undefined;
  #restart: Timer | undefined;

  constructor(
    private readonly workerData: LeaseWorkerData,
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {
    this.#start();
  }

  watch({ incarnation, memory }: SharedLease): void {
    this.#lease = { incarnation, memory };
    this.#worker?.postMessage(this.#lease, []);
  }

  /** Idempotent. */
  async stop(): Promise<void> {
    this.#restart?.cancel();
    await this.#worker?.removeAllListeners('exit').terminate();
  }

  #start(): void {
    const { workerData } = this;
    try {
      const worker = new Worker(new URL('./lease-worker.js', import.meta.url), { workerData, resourceLimits });
      let reason = 'it exited';
      worker.on('error', (error: Error) => (reason = error.message));
      worker.once('exit', () => this.#restartLater(reason));
      worker.unref();
      if (this.#lease) worker.postMessage(this.#lease, []);
      this.#worker = worker;
    } catch (error) {
      this.#restartLater((error as Error).message);
    }
  }

  #restartLater(error: string): void {
    this.#worker = undefined;
    this.logger.warn({ error }, 'the thread that renews the host lease under load has failed; restarting it');
    this.#restart = this.clock.after(this.#backOff.next(), () => this.#start());
  }
}
