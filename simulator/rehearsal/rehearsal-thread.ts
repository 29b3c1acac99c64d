/** Runs rehearsals in a thread with bounded memory. This file imports none of the simulator. */
import { on } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { ClusterCopy, Question } from './model/cluster-copy.js';
import type { Report } from './model/report.js';

export interface RehearsalRequest {
  readonly copy: ClusterCopy;
  readonly question: Question;
  readonly seed: number;
  /** The names of the doubts that do not count. */
  readonly accepted?: readonly string[];
  /** Whether an untried change makes the result unknown. */
  readonly isStrict?: boolean;
  /** The workloads and Services that may go down, if they return whole. */
  readonly mayRestart?: readonly string[];
}

/** Enough for the largest copy. Node's heap flags take precedence. */
const resourceLimits = { maxOldGenerationSizeMb: 1_400, maxYoungGenerationSizeMb: 96 };

/** Answers one request at a time. Call `close` at the end. */
export class RehearsalThread {
  #worker: Worker | undefined;

  /** `bundle` is that of rehearsal-worker.ts. */
  constructor(private readonly bundle: URL) {}

  async rehearse(request: RehearsalRequest, onProgress?: (text: string) => void): Promise<Report> {
    this.#worker ??= new Worker(this.bundle, { resourceLimits });
    this.#worker.postMessage(request);
    try {
      for await (const [message] of on(this.#worker, 'message', { close: ['exit'] })) {
        if (typeof message !== 'string') return message as Report;
        onProgress?.(message);
      }
      throw new Error('the simulation exited without a result');
    } catch (error) {
      await this.close();
      if ((error as NodeJS.ErrnoException).code !== 'ERR_WORKER_OUT_OF_MEMORY') throw error;
      throw new Error('the simulation ran out of memory; allow more with NODE_OPTIONS=--max-old-space-size=MEGABYTES');
    }
  }

  async close(): Promise<void> {
    await this.#worker?.terminate();
    this.#worker = undefined;
  }
}
