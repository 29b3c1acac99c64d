/**
 * Reads the latest revisions of types from the store, always after they were requested. The requests of one event-loop
 * turn share one pipelined read. While too many reads are in flight, new requests accumulate for the next one.
 */
import { ServiceUnavailableError } from '../../schemas/errors.js';
import { freshness as limits } from '../../schemas/limits.js';
import type { Clock, Timer } from '../process/clock.js';
import type { Turn } from '../process/turn.js';
import type { Newest, SnapshotStore, StoreType } from '../snapshots/snapshot-store.js';

interface Read {
  readonly types: Set<StoreType>;
  readonly answer: Promise<ReadonlyMap<StoreType, Newest>>;
  readonly send: () => void;
  /** One promise per type, so that callers that share a read can also share the work that follows it. */
  readonly shared: Map<StoreType, Promise<Newest>>;
}

/** After a stall of this process, a single timer would fire before the reply that has arrived is read. */
const TIMEOUT_STEP_MS = 250;
const NEVER_WRITTEN: Newest = { runId: '', storeGeneration: 0, revision: 0 };

/** Throws ServiceUnavailableError if the type's own server is unavailable. */
export function assertAvailable(newest: Newest): Newest {
  if (newest.problem !== undefined) throw new ServiceUnavailableError(newest.problem);
  return newest;
}

export class NewestReader {
  #collecting: Read | undefined;
  #inFlight = 0;

  constructor(
    private readonly store: Pick<SnapshotStore, 'newest'>,
    private readonly clock: Clock,
    private readonly turn: Turn,
  ) {}

  /**
   * Returns the type's latest revision from a read that is sent after this call. Callers that share the read get the
   * same promise. Rejects with ServiceUnavailableError if the store does not reply.
   */
  of(type: StoreType): Promise<Newest> {
    const read = (this.#collecting ??= this.#begin());
    let shared = read.shared.get(type);
    if (!shared) {
      read.types.add(type);
      shared = read.answer.then((newest) => assertAvailable(newest.get(type) ?? NEVER_WRITTEN));
      read.shared.set(type, shared);
    }
    return shared;
  }

  #begin(): Read {
    const { promise, resolve, reject } = Promise.withResolvers<ReadonlyMap<StoreType, Newest>>();
    const types = new Set<StoreType>();
    const send = () => this.#send([...types], resolve, reject);
    if (this.#inFlight < limits.newestReadsMax) this.turn.afterThisTurn(() => this.#sendCollected());
    return { types, answer: promise, send, shared: new Map() };
  }

  #sendCollected(): void {
    const read = this.#collecting;
    this.#collecting = undefined;
    read?.send();
  }

  #send(
    types: readonly StoreType[],
    resolve: (newest: ReadonlyMap<StoreType, Newest>) => void,
    reject: (error: Error) => void,
  ): void {
    this.#inFlight++;
    let isDone = false;
    const finish = (settle: () => void) => {
      if (isDone) return;
      isDone = true;
      timer.cancel();
      this.#inFlight--;
      settle();
      if (this.#inFlight < limits.newestReadsMax) this.#sendCollected();
    };
    const fail = () => finish(() => reject(new ServiceUnavailableError('the store is not responding')));
    const wait = (leftMs: number): Timer =>
      this.clock.after(TIMEOUT_STEP_MS, () => {
        if (leftMs > TIMEOUT_STEP_MS) timer = wait(leftMs - TIMEOUT_STEP_MS);
        else fail();
      });
    let timer = wait(limits.storeTimeoutMs);
    this.store.newest(types).then((newest) => finish(() => resolve(newest)), fail);
  }
}
