/**
 * Performs all writes to the LMDB file. A transaction commits only if the file still records this process's
 * incarnation. It is reported as done once it and all earlier ones are flushed. The next transaction is written while
 * the previous one is flushing.
 */
import { IF_EXISTS, type RootDatabase } from 'lmdb';
import { UnknownOutcomeError } from './snapshot-store.js';

interface InFlight {
  flushed: boolean;
  /** Called after `done` or `failed`. */
  readonly waiters: (() => void)[];
  readonly done: () => void;
  readonly failed: (error: Error) => void;
}

export type Database = RootDatabase<Buffer, Buffer>;

export class LmdbWriter {
  readonly #inFlight: InFlight[] = [];
  #fatal: Error | undefined;

  constructor(
    readonly db: Database,
    private readonly incarnationKey: Buffer,
    private readonly waitForFlush: boolean,
    private readonly onFatal: (error: Error) => void,
  ) {}

  get transactionsInFlight(): number {
    return this.#inFlight.length;
  }

  /**
   * Runs a transaction; `fill` makes its changes synchronously. `done` is called in write order. `failed` is called on
   * a fatal error. There is no retry, because fsync can falsely report success after a failure.
   */
  write(fill: () => void, done: () => void, failed: (error: Error) => void): void {
    if (this.#fatal) {
      failed(new UnknownOutcomeError(this.#fatal.message));
      return;
    }
    const transaction: InFlight = { flushed: false, waiters: [], done, failed };
    this.#inFlight.push(transaction);
    const committed = this.db.ifVersion(this.incarnationKey, IF_EXISTS, fill);
    const flushed = this.waitForFlush ? this.db.flushed : committed;
    Promise.all([committed, flushed]).then(
      ([held]) =>
        held
          ? this.#handleFlushed(transaction)
          : this.#fail(new Error('another process has opened the data directory')),
      async (error: Error) => this.#fail(await causeOf(error)),
    );
  }

  #handleFlushed(transaction: InFlight): void {
    transaction.flushed = true;
    if (!this.#inFlight[0]?.flushed) return;
    this.db.resetReadTxn();
    while (this.#inFlight[0]?.flushed) {
      const { done, waiters } = this.#inFlight.shift() as InFlight;
      done();
      for (const resolve of waiters) resolve();
    }
  }

  #fail(error: Error): void {
    if (this.#fatal) return;
    this.#fatal = error;
    const unknown = new UnknownOutcomeError(`failed to write to the store's disk: ${error.message}`);
    for (const { failed, waiters } of this.#inFlight.splice(0)) {
      failed(unknown);
      for (const resolve of waiters) resolve();
    }
    this.onFatal(error);
  }

  /** Resolves when all transactions now in flight have been flushed or have failed. */
  settled(): Promise<void> {
    const last = this.#inFlight.at(-1);
    return last ? new Promise((resolve) => last.waiters.push(resolve)) : Promise.resolve();
  }
}

/** Extracts LMDB's own error, which lmdb-js wraps in a promise. */
async function causeOf(error: Error & { commitError?: Promise<unknown> }): Promise<Error> {
  try {
    await error.commitError;
    return error;
  } catch (cause) {
    return cause as Error;
  }
}
