/**
 * The Directory implementation on top of the bus. It retries a request within its budget while the actor has no owner
 * or no reply arrives. On a bus that can lose messages, each request has an id, by which the current or next owner
 * recognizes a retry.
 */
import { dropOldest } from '../../schemas/meta/drop-oldest.js';
import {
  type Ask,
  AnswerLostError,
  AskTimeoutError,
  type Bus,
  NoResponderError,
  NotServedHereError,
} from '../../bus/bus.js';
import { askSubject } from '../../bus/subjects.js';
import { BackOff } from '../../schemas/back-off.js';
import { ServiceUnavailableError, StatusError } from '../../schemas/errors.js';
import { ask as limits } from '../../schemas/limits.js';
import { type Clock, sleep } from '../process/clock.js';
import type { ShardLayout } from '../shards/shard-layout.js';
import { slotOf } from '../snapshots/slots.js';
import { Directory, type Ref } from './actor.js';
import { ReplyTimeout } from './reply-timeout.js';
import { unknownOutcome } from './unknown-outcome.js';

const firstPauseMs = 20;
/**
 * The longest pause between attempts. A takeover lasts two to three seconds, and callers wait at most this much longer.
 */
const pauseMaxMs = 200;

export interface AskParameters {
  readonly type: string;
  readonly name: string;
  readonly method: string;
  readonly message: unknown;
  readonly from: 'system' | 'user';
  readonly budgetMs?: number;
  readonly id?: string;
  /** Returns true once the caller has been superseded. Nothing more is then sent, and the request never settles. */
  readonly isSuperseded?: (() => boolean) | undefined;
}

type ActorName = Pick<AskParameters, 'type' | 'name'>;

export interface DirectoryOptions {
  /** Generates an id for each request that has none. Needed on a bus that can lose messages. */
  readonly newId?: () => string;
  /** Returns false while this process must not send, because its lease may have expired. */
  readonly mayAct?: () => boolean;
  /** Absent if shard counts cannot change. */
  readonly layout?: Pick<ShardLayout, 'slotOf'> | undefined;
}

/** Bounds what is cached for each type, because custom types come and go. */
const TYPES_MAX = 1_024;

export class BusDirectory extends Directory {
  readonly #subjects = new Map<string, string[]>();
  readonly #replyTimeouts = new Map<string, ReplyTimeout>();

  constructor(
    private readonly bus: Bus,
    private readonly clock: Clock,
    private readonly options: DirectoryOptions = {},
  ) {
    super();
  }

  ref<P>(type: string, name: string): Ref<P> {
    return new Proxy({} as Ref<P>, {
      get: (_target, method) => (message: unknown, budgetMs?: number) =>
        this.ask({ type, name, method: String(method), message, from: 'system', budgetMs }),
    });
  }

  /**
   * Sends a request, with retries. Rejects with the handler's StatusError, or with ServiceUnavailableError if no host
   * served the address. An unknown outcome is a TimeoutError, or a ServiceUnavailableError for a request that writes
   * nothing.
   */
  ask(parameters: AskParameters): Promise<unknown> {
    const ask = this.#createAsk(parameters);
    const { isSuperseded } = parameters;
    if (isSuperseded?.()) return neverSettle();
    if (ask.id === '')
      return this.bus
        .ask(this.#subjectOf(parameters), ask)
        .catch((error: unknown) => new Attempts(this, parameters, ask, isSuperseded).retry(error));
    return new Attempts(this, parameters, ask, isSuperseded).begin();
  }

  #createAsk({ type, name, method, message, from, budgetMs, id }: AskParameters): Ask {
    const address = `${type}/${name}`;
    return {
      id: id ?? this.options.newId?.() ?? '',
      address,
      method,
      message,
      budgetMs: budgetMs ?? limits.budgetMs,
      from,
    };
  }

  /** Makes a single attempt. */
  send(actor: ActorName, ask: Ask, waitMs: number | undefined): Promise<unknown> {
    const { mayAct } = this.options;
    if (mayAct && !mayAct())
      return Promise.reject(new NoResponderError('this process has lost contact with the store'));
    return this.bus.ask(this.#subjectOf(actor), ask, waitMs === undefined ? undefined : { waitMs });
  }

  replyTimeoutOf(type: string): ReplyTimeout {
    let timeout = this.#replyTimeouts.get(type);
    if (!timeout) this.#replyTimeouts.set(type, (timeout = new ReplyTimeout()));
    dropOldest(this.#replyTimeouts, TYPES_MAX);
    return timeout;
  }

  monotonic(): number {
    return this.clock.monotonic();
  }

  pause(ms: number): Promise<void> {
    return sleep(this.clock, ms);
  }

  #subjectOf({ type, name }: ActorName): string {
    let subjects = this.#subjects.get(type);
    if (!subjects) {
      subjects = [];
      this.#subjects.set(type, subjects);
      dropOldest(this.#subjects, TYPES_MAX);
    }
    const slot = this.options.layout?.slotOf(type, name) ?? slotOf(type, name);
    return (subjects[slot] ??= askSubject(type, slot));
  }
}

/** A promise that never settles. Nothing references it, so it is garbage-collected along with whatever awaits it. */
const neverSettle = (): Promise<never> => new Promise(() => {});

/**
 * Whether a rejection says nothing about earlier attempts. A user's 429 does: users address only resource actors, whose
 * host looks for the request's commit before it sheds the request, and then rejects its duplicates too.
 */
const isRejectedEarly = (failure: unknown, { from }: Ask): boolean =>
  failure instanceof StatusError && (failure.code === 503 || (failure.code === 429 && from !== 'user'));

/** The retry loop of one request. */
class Attempts {
  readonly #deadlineMs: number;
  readonly #startedMs: number;
  readonly #backOff = new BackOff(firstPauseMs, pauseMaxMs);
  readonly #typeTimeout: ReplyTimeout;
  readonly #replyTimeout: BackOff | undefined;
  /** An attempt was sent, and its reply timed out or was lost. */
  #isUncertain = false;
  /** A host that does not own the shard rejected an attempt. The real owner may also have received and executed it. */
  #mayHaveExecuted = false;
  /** An attempt found no owner, so the request's latency says nothing about the owner's load. */
  #hasWaitedForOwner = false;

  constructor(
    private readonly directory: BusDirectory,
    private readonly actor: ActorName,
    private readonly ask: Ask,
    private readonly isSuperseded: AskParameters['isSuperseded'],
  ) {
    this.#startedMs = directory.monotonic();
    this.#deadlineMs = this.#startedMs + ask.budgetMs;
    this.#typeTimeout = directory.replyTimeoutOf(actor.type);
    // A request may be resent before its reply arrives only if it has an id for deduplication.
    this.#replyTimeout = ask.id === '' ? undefined : new BackOff(this.#typeTimeout.ms, limits.attemptMaxMs);
  }

  async begin(): Promise<unknown> {
    try {
      return this.#answered(await this.#attempt());
    } catch (error) {
      return this.retry(error);
    }
  }

  async retry(error: unknown): Promise<unknown> {
    for (let failure = error; ;) {
      await this.#waitOrThrow(failure);
      if (this.isSuperseded?.()) return neverSettle();
      try {
        return this.#answered(await this.#attempt());
      } catch (next) {
        failure = next;
      }
    }
  }

  #answered(answer: unknown): unknown {
    if (!this.#hasWaitedForOwner) this.#typeTimeout.record(this.directory.monotonic() - this.#startedMs);
    return answer;
  }

  #attempt(): Promise<unknown> {
    const budgetMs = this.#deadlineMs - this.directory.monotonic();
    return this.directory.send(this.actor, { ...this.ask, budgetMs }, this.#replyTimeout?.delayMs);
  }

  /** Waits until the request may be retried, or throws the final error. */
  async #waitOrThrow(failure: unknown): Promise<void> {
    const { directory, ask } = this;
    if (isRejectedEarly(failure, ask) && (this.#isUncertain || this.#mayHaveExecuted)) throw unknownOutcome(ask);
    const isLost = failure instanceof AskTimeoutError || failure instanceof AnswerLostError;
    if (!isLost && !(failure instanceof NoResponderError)) throw failure;
    this.#isUncertain ||= isLost;
    this.#hasWaitedForOwner ||= failure instanceof NoResponderError;
    this.#mayHaveExecuted ||= failure instanceof NotServedHereError && ask.id !== '';
    if (isLost && ask.id === '') throw unknownOutcome(ask);
    const nowMs = directory.monotonic();
    // There has been no owner for longer than a takeover lasts. Fail now, while the caller is still waiting.
    const hasNoOwner = !this.#isUncertain && nowMs - this.#startedMs >= limits.unavailableAfterMs;
    if (hasNoOwner || nowMs + this.#backOff.delayMs >= this.#deadlineMs)
      throw this.#isUncertain || this.#mayHaveExecuted
        ? unknownOutcome(ask)
        : new ServiceUnavailableError(`no host is serving ${ask.address} at the moment`);
    await directory.pause(this.#backOff.next());
    // Any takeover has finished by now, so the owner is probably overloaded. Wait longer for each reply.
    const isBusy = isLost && nowMs - this.#startedMs >= limits.unavailableAfterMs;
    if (isBusy) this.#replyTimeout?.next();
  }
}
