/**
 * Runs the disk archive in a worker thread, so that neither a flood nor a search delays the agent. The thread starts
 * with the first call, and again after a crash; it resumes from its files.
 */
import { Worker } from 'node:worker_threads';
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { BackOff } from '../../../schemas/back-off.js';
import type { LogArchive } from './log-archive.js';
import type { OwnLog } from './store/disk-archive.js';

export interface ArchiveSettings {
  /** The agent's. */
  readonly dataDirectory: string;
  readonly directory: string;
  /** The smaller of 1 GiB and 5% of the disk if absent. */
  readonly budgetBytes?: number | undefined;
  readonly retentionMs: number;
  /** The directory that log collectors read (`/var/log`), and the fallback if another kubelet uses it. */
  readonly collectorRoots?: readonly [wanted: string, spare: string] | undefined;
  readonly ownLogs: readonly OwnLog[];
}

type Method = Exclude<keyof LogArchive, 'onChange' | 'close'>;

export interface ArchiveCall {
  readonly id: number;
  readonly method: Method;
  readonly args: readonly unknown[];
}

export type ArchiveMessage =
  | { readonly kind: 'result'; readonly id: number; readonly value?: unknown; readonly error?: string }
  | { readonly kind: 'changed'; readonly ids: readonly string[] }
  | { readonly kind: 'warning'; readonly message: string; readonly error: string }
  | { readonly kind: 'notice'; readonly text: string };

export interface ThreadDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Prints a line for the user. */
  print(line: string): void;
}

/** The old generation holds the metadata of 10,000 runs and the results of the searches that may run at once. */
const resourceLimits = { maxYoungGenerationSizeMb: 4, maxOldGenerationSizeMb: 512 };
const RESTART_FIRST_MS = 500;
const RESTART_MAX_MS = 30_000;

export class ThreadArchive implements LogArchive {
  readonly track = this.#method('track');
  readonly resumePush = this.#method('resumePush');
  readonly push = this.#method('push');
  readonly drain = this.#method('drain');
  readonly release = this.#method('release');
  readonly retain = this.#method('retain');
  readonly catchUp = this.#method('catchUp');
  readonly runs = this.#method('runs');
  readonly read = this.#method('read');
  readonly newest = this.#method('newest');
  readonly purge = this.#method('purge');
  readonly shrink = this.#method('shrink');
  readonly stats = this.#method('stats');
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  readonly #listeners = new Set<(ids: readonly string[]) => void>();
  readonly #backOff = new BackOff(RESTART_FIRST_MS, RESTART_MAX_MS);
  #worker: Worker | undefined;
  #restart: Timer | undefined;
  /** Why calls fail for now. */
  #failure: string | undefined;
  #calls = 0;

  constructor(
    private readonly settings: ArchiveSettings,
    private readonly deps: ThreadDependencies,
  ) {}

  onChange(listener: (ids: readonly string[]) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** The archive tolerates being stopped at any point, so nothing is flushed. */
  async close(): Promise<void> {
    this.#restart?.cancel();
    const worker = this.#worker;
    this.#fail('the agent is stopping');
    await worker?.removeAllListeners('exit').terminate();
  }

  #method<M extends Method>(method: M): LogArchive[M] {
    const call = async (...args: readonly unknown[]) => {
      if (this.#failure) throw new Error(`the log archive is unavailable: ${this.#failure}`);
      const worker = (this.#worker ??= this.#start());
      const [id, result] = [++this.#calls, Promise.withResolvers<unknown>()];
      worker.postMessage({ id, method, args } satisfies ArchiveCall, []);
      this.#pending.set(id, result);
      return result.promise;
    };
    return call as LogArchive[M];
  }

  #start(): Worker {
    // In the bundle, all entry points are in one directory.
    const entry = import.meta.url.endsWith('/archive/thread-archive.js') ? './store/log-worker.js' : './log-worker.js';
    const worker = new Worker(new URL(entry, import.meta.url), { workerData: this.settings, resourceLimits });
    let reason = 'it exited';
    worker.on('message', (message: ArchiveMessage) => this.#receive(message));
    worker.on('error', (error: Error) => (reason = error.message));
    worker.once('exit', () => {
      this.#fail(reason);
      this.deps.logger.warn({ error: reason }, 'the thread of the log archive has failed; restarting it');
      this.#restart = this.deps.clock.after(this.#backOff.next(), () => {
        this.#failure = undefined;
        this.stats().catch(() => {});
      });
    });
    return worker;
  }

  #fail(reason: string): void {
    [this.#worker, this.#failure] = [undefined, reason];
    for (const { reject } of this.#pending.values()) reject(new Error(`the log archive is unavailable: ${reason}`));
    this.#pending.clear();
  }

  #receive(message: ArchiveMessage): void {
    if (message.kind === 'changed') for (const listener of this.#listeners) listener(message.ids);
    else if (message.kind === 'warning') this.deps.logger.warn({ error: message.error }, message.message);
    else if (message.kind === 'notice') this.deps.print(message.text);
    else {
      const call = this.#pending.get(message.id);
      this.#pending.delete(message.id);
      if (message.error === undefined) call?.resolve(message.value);
      else call?.reject(new Error(message.error));
    }
  }
}
