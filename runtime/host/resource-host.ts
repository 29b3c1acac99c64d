/**
 * Runs resource actors, one per API object. An actor is a flyweight: its state is an entry in its shard's states, and
 * its mailbox (a cell) exists only while it has messages. A message is admitted to the bounded mailbox, the state is
 * loaded if necessary, and the handler runs. Messages are handled one at a time, so an actor has at most one commit in
 * flight.
 */
import { type Ask, AnswerLostError, type Bus, NoResponderError, type Subscription } from '../../bus/bus.js';
import { askSubject } from '../../bus/subjects.js';
import type { TypeVersions } from '../../schemas/apply/other-versions.js';
import { InternalError, ServiceUnavailableError, StatusError, TooManyRequestsError } from '../../schemas/errors.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { mailbox as limits } from '../../schemas/limits.js';
import type { Guard } from '../../schemas/messages/resource.js';
import { dropOldest } from '../../schemas/meta/drop-oldest.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import { unknownOutcome } from '../actor/unknown-outcome.js';
import type { Clock } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { LossReason, OwnedShards } from '../shards/owned-shards.js';
import { slotsOf } from '../snapshots/slots.js';
import {
  type AskRecord,
  type LogEntry,
  type OwnerToken,
  GenerationBumpNeededError,
  type SnapshotStore,
  StoreUnavailableError,
  UnknownOutcomeError,
} from '../snapshots/snapshot-store.js';
import type { CacheEntry } from '../views/resource-cache.js';
import type { ActorStates, ReleasedState } from './actor-states.js';
import { AskRecords, RejectedAsks } from './ask-records.js';
import type { GroupCommit } from './group-commit.js';
import { LiveResourceContext, MovedError, StaleStateError } from './live-resource-context.js';
import { OwnershipChecks } from './ownership-checks.js';
import type { ShardLayout } from '../shards/shard-layout.js';
import { contain, type Contained } from '../containment/containment.js';

/** One version of an object. */
export type ObjectVersion = Pick<CacheEntry, 'uid' | 'resourceVersion' | 'bytes' | 'object'>;

/** What a resource actor's handler may use while it handles one message. */
export interface ResourceContext {
  readonly definition: KindDefinition;
  readonly key: ObjectKey;
  /** The object as last committed. */
  readonly current: ObjectVersion | undefined;
  /** If true, only the merged object is needed; it is validated later. */
  readonly isDraft?: boolean;
  /** Converts a custom resource for the managers of its other versions. Absent in an actor, which calls no webhook. */
  readonly versions?: TypeVersions | undefined;
  /**
   * Replaces `current` with `next`; `managedFields` is JSON text. Throws a StatusError such as ConflictError, or
   * UnknownOutcomeError, which becomes a 504.
   */
  put(next: KubeObject, managedFields: string, guards?: readonly Guard[]): Promise<ObjectVersion>;
  /** Deletes the object. Returns its last state with the resourceVersion of the deletion. */
  remove(last: KubeObject, managedFields: string): Promise<ObjectVersion>;
  /**
   * Verifies, without writing, that this host still owns the shard and that the store holds `current`. Required before
   * any reply that depends on `current` but commits nothing.
   */
  check(): Promise<void>;
  /**
   * Whether `current` must be rewritten even if it is unchanged. Returns undefined if the store never requires that.
   */
  isOutdated?(): Promise<boolean> | undefined;
}

/** The message handlers of resource actors, shared by all kinds. */
export interface ResourceBehaviour {
  handle(method: string, message: unknown, context: ResourceContext): Promise<unknown>;
  /** Converts a failed guard into the error for the caller. */
  guardError(guard: Guard, context: ResourceContext): StatusError;
  /** Reconstructs the reply to a request that was already committed, possibly by an earlier owner. */
  replayReply(method: string, commit: RepeatedCommit): unknown;
}

/** A request's commit, as read from the change log. */
export interface RepeatedCommit {
  readonly kind: LogEntry['kind'];
  readonly previousRevision: number;
  /** The canonical encoding, without resourceVersion. */
  readonly bytes: Uint8Array;
  readonly storeGeneration: number;
  readonly revision: number;
}

interface Mailbox {
  readonly queue: (() => void)[];
  userMessages: number;
}

/** A shard that this host serves, for the duration of one claim. */
export interface ServedShard {
  readonly slot: number;
  readonly token: OwnerToken;
  readonly states: ActorStates;
  readonly records: AskRecords;
  readonly ownership: OwnershipChecks;
  readonly mailboxes: Map<string, Mailbox>;
  subscription: Subscription | undefined;
  /** False once the shard is lost. It then accepts no requests and makes no commits. */
  isOwned: boolean;
  /** Called when the shard has no messages left. */
  onIdle: (() => void) | undefined;
}

export interface ResourceHostDependencies extends Contained {
  readonly bus: Bus;
  readonly store: SnapshotStore;
  readonly commits: GroupCommit;
  readonly shards: OwnedShards;
  readonly behaviour: ResourceBehaviour;
  readonly logger: Logger;
  readonly clock: Clock;
  /** Returns false while this host's lease may have expired. Absent in embedded mode, which has no lease. */
  readonly mayAct?: () => boolean;
  /** The number of in-flight asks from users above which their writes are shed. Absent in embedded mode. */
  readonly userMessagesMax?: (() => number) | undefined;
  /** Absent if shard counts cannot change. */
  readonly layout?: Pick<ShardLayout, 'slotOf'> | undefined;
  /** The clock by which records of asks expire, if it is not `clock`. */
  readonly recordsClock?: Pick<Clock, 'monotonic'> | undefined;
}

export interface ActorFailures {
  readonly count: number;
  readonly lastError: string;
}

const failuresKeptMax = 1_000;

/** How often one message may reload a stale state. Needing more indicates a bug rather than a race. */
const reloadsMax = 3;

/** One instance for all rejections, because a stack trace costs more than the rest of a rejection. */
const busyError = new TooManyRequestsError('the control plane is busy, please try again later');

/** Deletes reduce the load, and a lost Lease makes its holder's successor add to it. */
const isSheddable = ({ from, method, address }: Ask): boolean =>
  from === 'user' &&
  (method === 'create' || method === 'replace' || method === 'patch') &&
  !address.startsWith('leases.coordination.k8s.io/');

const RECORDS_SWEEP_MS = 30_000;

export class ResourceHost {
  /** Shards by type, indexed by slot. */
  readonly #served = new Map<string, (ServedShard | undefined)[]>();
  readonly #rejected: RejectedAsks;
  /** Failed invariants by address. The oldest entries are evicted. */
  readonly #failures = new Map<string, ActorFailures>();
  #pending = 0;
  #pendingFromUsers = 0;
  /** The number of rejections that wait for the store. */
  #shedding = 0;
  #nextSweepMs = 0;

  constructor(private readonly dependencies: ResourceHostDependencies) {
    this.#rejected = new RejectedAsks(dependencies.recordsClock ?? dependencies.clock);
  }

  /** The number of requests being handled. */
  get pending(): number {
    return this.#pending;
  }

  /** Serves all shards of a type that this process owns. They share `states`. */
  serve(states: ActorStates): void {
    for (let slot = 0; slot < slotsOf(states.type); slot++) {
      const token = this.dependencies.shards.token(states.type, slot);
      if (token) this.open(states, slot, token);
    }
  }

  /** Starts serving a shard. `committed` lists the requests that its earlier owners committed. */
  open(states: ActorStates, slot: number, token: OwnerToken, committed: readonly AskRecord[] = []): void {
    this.drop(states.type, slot);
    const records = new AskRecords(this.dependencies.recordsClock ?? this.dependencies.clock, committed);
    const shard: ServedShard = {
      slot,
      token,
      states,
      records,
      ownership: new OwnershipChecks(),
      mailboxes: new Map(),
      subscription: undefined,
      isOwned: true,
      onIdle: undefined,
    };
    let served = this.#served.get(states.type);
    if (!served) this.#served.set(states.type, (served = []));
    served[slot] = shard;
    shard.subscription = this.dependencies.bus.serve(askSubject(states.type, slot), (ask) => this.#admit(shard, ask));
  }

  /** Returns the states of a shard, if this host serves it. */
  states(type: string, slot: number): ActorStates | undefined {
    return this.#served.get(type)?.[slot]?.states;
  }

  /** Yields the type's objects in all shards that this host serves, as far as they are in memory. */
  *owned(type: string): Iterable<CacheEntry> {
    for (const states of this.#statesOf(type)) yield* states.entries();
  }

  /** Like `owned`, but includes the objects that are only in the store. */
  *ownedOrReleased(type: string): Iterable<CacheEntry | ReleasedState> {
    yield* this.owned(type);
    for (const states of this.#statesOf(type)) yield* states.released?.() ?? [];
  }

  #statesOf(type: string): Set<ActorStates> {
    return new Set(this.#served.get(type)?.flatMap((shard) => shard?.states ?? []));
  }

  /** Returns the number of queued and running messages of each actor in a shard, by address. */
  mailboxes(type: string, slot: number): Map<string, number> {
    const mailboxes = this.#served.get(type)?.[slot]?.mailboxes ?? new Map<string, Mailbox>();
    return new Map([...mailboxes].map(([address, { queue }]) => [address, queue.length + 1]));
  }

  /** Actor failures since this process started, by address. */
  get failures(): ReadonlyMap<string, ActorFailures> {
    return this.#failures;
  }

  /**
   * Simulates an actor failure by discarding its state and reloading it. Returns false if this host does not serve the
   * shard.
   */
  async crash(type: string, slot: number, key: ObjectKey, error: Error): Promise<boolean> {
    const states = this.states(type, slot);
    if (!states) return false;
    this.#recordFailure(`${type}/${key}`, error);
    await states.reload?.(key);
    return true;
  }

  /** Stops serving the shard immediately. Idempotent. */
  drop(type: string, slot: number): void {
    const shard = this.#served.get(type)?.[slot];
    if (!shard) return;
    shard.isOwned = false;
    shard.subscription?.unsubscribe();
    this.#served.get(type)![slot] = undefined;
  }

  dropAll(type: string): void {
    for (let slot = 0; slot < slotsOf(type); slot++) this.drop(type, slot);
  }

  /** Stops accepting requests for the shard, and resolves when all accepted ones have finished. */
  drain(type: string, slot: number): Promise<void> {
    const shard = this.#served.get(type)?.[slot];
    shard?.subscription?.unsubscribe();
    if (!shard || shard.mailboxes.size === 0) return Promise.resolve();
    return new Promise((resolve) => {
      shard.onIdle = resolve;
    });
  }

  /** Stops accepting requests for all shards. Accepted requests still finish. */
  stop(): void {
    for (const served of this.#served.values()) for (const shard of served) shard?.subscription?.unsubscribe();
  }

  #admit(shard: ServedShard, ask: Ask): Promise<unknown> {
    const { mayAct, layout } = this.dependencies;
    // The caller may assume another shard count.
    const isElsewhere = layout && layout.slotOf(shard.states.type, keyOfAsk(shard.states, ask)) !== shard.slot;
    if (!shard.isOwned || isElsewhere || (mayAct && !mayAct())) return Promise.reject(new MovedError(ask.address));
    const answer = (ask.id ? this.#replayIfRetry(shard, ask) : undefined) ?? this.#begin(shard, ask);
    // Withhold the reply if the process was paused for longer than its lease. It stays recorded for a retry.
    return mayAct ? answer.finally(() => assertMayAct(ask, mayAct)) : answer;
  }

  /** Requests drive the sweep, so that an idle host needs no timer. */
  #sweepRecordsIfDue(): void {
    const nowMs = this.dependencies.clock.monotonic();
    if (nowMs < this.#nextSweepMs) return;
    this.#nextSweepMs = nowMs + RECORDS_SWEEP_MS;
    for (const shards of this.#served.values()) for (const shard of shards) shard?.records.sweep();
  }

  #begin(shard: ServedShard, ask: Ask): Promise<unknown> {
    const answer = this.#mustShed(ask) ? this.#shed(shard, ask, busyError) : this.#enqueue(shard, ask);
    if (ask.id) {
      this.#sweepRecordsIfDue();
      shard.records.begin(ask.id, answer);
      answer.catch((error: unknown) => this.#rejected.record(ask.id, error));
    }
    return answer;
  }

  /** Rejects an ask without handling it. One without an id comes over a bus that has no other host. */
  async #shed(shard: ServedShard, ask: Ask, rejection: StatusError): Promise<never> {
    if (!ask.id) throw rejection;
    // The caller retries, and assumes that another host may have committed the ask.
    if (this.#shedding >= limits.hostMessagesMax) throw new MovedError(ask.address);
    this.#shedding++;
    try {
      await shard.ownership.confirm(() => this.#checkOwnership(shard, ask));
    } finally {
      this.#shedding--;
    }
    throw rejection;
  }

  /** No object has the empty key, so the check conflicts with no write. */
  async #checkOwnership(shard: ServedShard, ask: Ask): Promise<void> {
    const probe = { ...ask, address: `${shard.states.type}/`, message: undefined };
    await new LiveResourceContext(this.dependencies, shard, probe).check().catch((error: Error) => {
      throw this.#toCallerError(shard, ask, error);
    });
  }

  #mustShed(ask: Ask): boolean {
    if (this.#pending >= limits.hostMessagesMax) return true;
    const { userMessagesMax } = this.dependencies;
    return userMessagesMax !== undefined && this.#pendingFromUsers >= userMessagesMax() && isSheddable(ask);
  }

  #replayIfRetry(shard: ServedShard, ask: Ask): Promise<unknown> | undefined {
    const answer = shard.records.answer(ask.id);
    if (answer) return answer;
    const revision = shard.records.committed(ask.id);
    if (revision !== undefined) return this.#answerFromLog(shard, ask, revision);
    const rejection = this.#rejected.getRejection(ask.id);
    return rejection && Promise.reject(rejection);
  }

  /**
   * Replies to a retried request from the change log, without executing it again. If the log no longer has the commit,
   * the caller gets an unknown outcome.
   */
  async #answerFromLog(shard: ServedShard, ask: Ask, revision: number): Promise<unknown> {
    const { type } = shard.states;
    const read = await this.dependencies.store.readLog(type, revision - 1, 1).catch((error: Error) => {
      throw new AnswerLostError(`${ask.address}: ${error.message}`);
    });
    const entry = read.kind === 'entries' ? read.entries[0] : undefined;
    // The store lost that commit and reused its revision number. The caller must retry with the shard's next owner.
    if (entry && entry.storeGeneration > shard.token.storeGeneration)
      throw new AnswerLostError(`${ask.address}: the store has lost committed writes`);
    if (entry?.revision !== revision || !entry.bytes) throw unknownOutcome(ask);
    const { kind, previousRevision, bytes, storeGeneration } = entry;
    const commit = { kind, previousRevision, bytes, storeGeneration, revision };
    return this.dependencies.behaviour.replayReply(ask.method, commit);
  }

  #enqueue(shard: ServedShard, ask: Ask): Promise<unknown> {
    const mailbox = shard.mailboxes.get(ask.address);
    if (!mailbox) {
      const fresh: Mailbox = { queue: [], userMessages: 0 };
      shard.mailboxes.set(ask.address, fresh);
      return this.#run(shard, ask, fresh);
    }
    if (
      mailbox.queue.length >= limits.messagesMax ||
      (ask.from === 'user' && mailbox.userMessages >= limits.userMessagesMax)
    )
      return this.#shed(
        shard,
        ask,
        new TooManyRequestsError(`too many requests are queued for ${ask.address}, please try again later`),
      );
    if (ask.from === 'user') mailbox.userMessages++;
    const { clock } = this.dependencies;
    const deadlineMs = clock.monotonic() + ask.budgetMs;
    return new Promise((resolve, reject) => {
      mailbox.queue.push(() => {
        if (ask.from === 'user') mailbox.userMessages--;
        // An ask with an id comes from a caller that gives up at its deadline.
        const isExpired = ask.id !== '' && clock.monotonic() > deadlineMs;
        this.#run(shard, ask, mailbox, isExpired).then(resolve, reject);
      });
    });
  }

  async #run(shard: ServedShard, ask: Ask, mailbox: Mailbox, isExpired = false): Promise<unknown> {
    this.#pending++;
    if (ask.from === 'user') this.#pendingFromUsers++;
    try {
      if (!isExpired) return await this.#deliver(shard, ask);
    } finally {
      this.#pending--;
      if (ask.from === 'user') this.#pendingFromUsers--;
      const next = mailbox.queue.shift();
      if (next) next();
      else this.#evict(shard, ask);
    }
    return this.#shed(shard, ask, busyError);
  }

  #evict(shard: ServedShard, ask: Ask): void {
    shard.mailboxes.delete(ask.address);
    shard.states.release?.(keyOfAsk(shard.states, ask));
    if (shard.mailboxes.size === 0) shard.onIdle?.();
  }

  async #deliver(shard: ServedShard, ask: Ask): Promise<unknown> {
    const { states } = shard;
    for (let reloads = 0; ; reloads++) {
      try {
        if (!shard.isOwned) throw new MovedError(ask.address);
        const missing = states.loadIfMissing?.(keyOfAsk(states, ask));
        if (missing) await missing;
        const context = new LiveResourceContext(this.dependencies, shard, ask);
        const handle = () => this.dependencies.behaviour.handle(ask.method, ask.message, context);
        if (ask.method === 'read') return await handle(); // It only passes on bytes.
        // The work names no type, because an object whose writes are refused cannot change.
        const work = { component: `the ${ask.method} of ${states.type}`, key: context.key };
        return await contain(this.dependencies, work, handle);
      } catch (error) {
        if (!(error instanceof StaleStateError) || !states.reload || reloads >= reloadsMax)
          throw this.#toCallerError(shard, ask, error as Error);
        await states.reload(keyOfAsk(states, ask)).catch((failure: Error) => {
          throw this.#toCallerError(shard, ask, failure);
        });
      }
    }
  }

  /** Maps a handler's error to the error for the caller, and gives up the shard if the error requires it. */
  #toCallerError(shard: ServedShard, ask: Ask, error: Error): Error {
    if (error instanceof StatusError || error instanceof NoResponderError) return error;
    if (error instanceof UnknownOutcomeError) {
      this.#giveUpShard(shard, 'unknown');
      // A request with an id is retried. The next claim fences off any write still in flight and reads its outcome.
      return ask.id ? new AnswerLostError(`${ask.address}: the store did not respond`) : unknownOutcome(ask);
    }
    // Nothing was written. A request with an id is retried, because the store may be about to fail over.
    if (error instanceof StoreUnavailableError)
      return ask.id
        ? new NoResponderError(`${ask.address}: the store is unavailable`)
        : new ServiceUnavailableError('the store is not responding');
    if (error instanceof GenerationBumpNeededError) {
      this.#giveUpShard(shard, 'generation');
      return new MovedError(ask.address);
    }
    // A failed invariant. The state is still that of the last commit, so nothing needs to be rolled back. Retries of
    // the message are rejected too.
    const { address, method } = ask;
    this.#recordFailure(address, error);
    this.dependencies.logger.error({ address, method, error: error.stack }, 'resource actor failed');
    return new InternalError(error.message);
  }

  #recordFailure(address: string, { message }: Error): void {
    const count = (this.#failures.get(address)?.count ?? 0) + 1;
    this.#failures.delete(address);
    this.#failures.set(address, { count, lastError: message });
    dropOldest(this.#failures, failuresKeptMax);
  }

  #giveUpShard({ states, slot, token }: ServedShard, reason: LossReason): void {
    this.dependencies.shards.markLost(states.type, slot, token, reason);
  }
}

const keyOfAsk = (states: ActorStates, ask: Ask): ObjectKey => ask.address.slice(states.type.length + 1);

/** Throws AnswerLostError if the lease may have expired, because the request may or may not have been committed. */
function assertMayAct(ask: Ask, mayAct: () => boolean): void {
  if (!mayAct()) throw new AnswerLostError(`${ask.address}: its host lost contact with the store`);
}
