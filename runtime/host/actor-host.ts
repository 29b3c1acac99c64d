/**
 * Runs interleaving actors (bidders, the auctioneer, node-links). There is one instance per address. It is activated by
 * its first message, or at once if it is a resident, and runs for as long as this host owns its shard.
 */
import { type Ask, AnswerLostError, type Bus, type Subscription } from '../../bus/bus.js';
import { askSubject } from '../../bus/subjects.js';
import { backOffMs } from '../../schemas/back-off.js';
import {
  InternalError,
  ServiceUnavailableError,
  StatusError,
  TimeoutError,
  TooManyRequestsError,
} from '../../schemas/errors.js';
import { actors as limits } from '../../schemas/limits.js';
import type { Actor, ActorContext, ActorDefinition, RemoteActor } from '../actor/actor.js';
import type { Clock, Timer } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { OwnedShards } from '../shards/owned-shards.js';
import type { ShardServer } from '../shards/shard-server.js';
import { slotOf, slotsOf } from '../snapshots/slots.js';
import {
  formatToken,
  type OwnerToken,
  GenerationBumpNeededError,
  StoreUnavailableError,
  UnknownOutcomeError,
} from '../snapshots/snapshot-store.js';
import { AskRecords } from './ask-records.js';
import { MovedError } from './live-resource-context.js';
import type { Transitions } from './transitions.js';
import { contain, type Contained } from '../containment/containment.js';

/** An orphan stops at its second sweep, so that a new actor has this long to create its object. */
const ORPHAN_SWEEP_MS = 60_000;

interface Activation {
  wasOrphan?: boolean;
  readonly context: ActorContext;
  readonly started: Promise<Actor>;
  actor: Actor | undefined;
  pending: number;
  crashes: number;
  /** The crashes that an operator caused. They do not lengthen the backoff. */
  kills: number;
  /** Whether this instance replaces a failed one and has not handled a message yet. */
  isRecovering: boolean;
  notBeforeMs: number;
  lastError: string | undefined;
}

/** The status of an active actor, for admin reports. */
export interface ActorStatus {
  readonly address: string;
  /** The number of messages being handled. */
  readonly pending: number;
  readonly crashes: number;
  readonly lastError: string | undefined;
  /** True from a failure until the next start. */
  readonly isDown: boolean;
}

interface ActorShard {
  readonly definition: ActorDefinition;
  readonly slot: number;
  readonly token: OwnerToken;
  readonly activations: Map<string, Activation>;
  readonly records: AskRecords;
  /** Aborted when the shard is dropped. */
  readonly dropped: AbortController;
  subscription: Subscription | undefined;
  isOwned: boolean;
  pending: number;
  onIdle: (() => void) | undefined;
}

export interface ActorHostDependencies extends Contained {
  readonly bus: Bus;
  readonly shards: OwnedShards;
  readonly clock: Clock;
  /** The clock by which records of asks expire, if it is not `clock`. */
  readonly recordsClock?: Pick<Clock, 'monotonic'> | undefined;
  readonly logger: Logger;
  /** Returns false while this host's lease may have expired. Absent in embedded mode, which has no lease. */
  readonly mayAct?: () => boolean;
  readonly transitions?: Transitions;
}

/** Creates the context of the actor with this type, name and fencing token. */
export type ContextFactory = (type: string, name: string, token: string) => ActorContext;

export class ActorHost implements ShardServer {
  readonly #definitions = new Map<string, ActorDefinition>();
  readonly #shards = new Map<string, ActorShard>();
  #sweepTimer: Timer | undefined;

  constructor(
    private readonly dependencies: ActorHostDependencies,
    private readonly createContext: ContextFactory,
  ) {}

  get types(): readonly string[] {
    return [...this.#definitions.keys()];
  }

  /** Registers an actor type without serving any of its shards yet. */
  define(definition: ActorDefinition): void {
    this.#definitions.set(definition.type, definition);
  }

  /**
   * Serves all shards of the type that this process owns. Resolves when their residents have started, and rejects if
   * one fails to.
   */
  async serve(definition: ActorDefinition): Promise<void> {
    this.define(definition);
    const tokens = new Map<number, OwnerToken>();
    for (let slot = 0; slot < slotsOf(definition.type); slot++) {
      const token = this.dependencies.shards.token(definition.type, slot);
      if (token) tokens.set(slot, token);
    }
    await Promise.all(this.#open(definition, tokens));
  }

  /** Serves newly claimed shards. Their residents start in the background and are retried if they fail. */
  async open(type: string, tokens: ReadonlyMap<number, OwnerToken>): Promise<void> {
    const definition = this.#definitions.get(type)!;
    // A failed start is logged and retried by #activate.
    for (const started of this.#open(definition, tokens)) started.catch(() => {});
    this.#startExisting(definition, tokens).catch(() => {}); // They then start with their next message.
  }

  async #startExisting(
    { type, listExisting }: ActorDefinition,
    tokens: ReadonlyMap<number, OwnerToken>,
  ): Promise<void> {
    for (const name of (await listExisting?.()) ?? []) {
      const shard = this.#shardOf(type, name);
      if (shard && shard.token === tokens.get(shard.slot) && !shard.activations.has(name)) this.#activate(shard, name);
    }
  }

  #open(definition: ActorDefinition, tokens: ReadonlyMap<number, OwnerToken>): Promise<Actor>[] {
    for (const [slot, token] of tokens) this.#openShard(definition, slot, token);
    const residents = (definition.resident ?? []).filter((name) => tokens.has(slotOf(definition.type, name)));
    return residents.map((name) => this.#activate(this.#shardOf(definition.type, name)!, name).started);
  }

  #openShard(definition: ActorDefinition, slot: number, token: OwnerToken): void {
    const { type } = definition;
    this.drop(type, slot);
    const shard: ActorShard = {
      definition,
      slot,
      token,
      activations: new Map(),
      records: new AskRecords(this.dependencies.recordsClock ?? this.dependencies.clock),
      dropped: new AbortController(),
      subscription: undefined,
      isOwned: true,
      pending: 0,
      onIdle: undefined,
    };
    this.#shards.set(`${type}#${slot}`, shard);
    shard.subscription = this.dependencies.bus.serve(askSubject(type, slot), (ask) => this.#admit(shard, ask));
  }

  /** Returns the names of the type's actors on this host. */
  names(type: string): string[] {
    return [...this.#shards.values()].flatMap(({ definition, activations }) =>
      definition.type === type ? [...activations.keys()] : [],
    );
  }

  /** Returns the status of each actor in one shard. */
  statuses(type: string, slot: number): ActorStatus[] {
    const { activations } = this.#shards.get(`${type}#${slot}`) ?? {};
    return [...(activations ?? [])].map(([name, { pending, crashes, lastError, notBeforeMs }]) => ({
      address: `${type}/${name}`,
      pending,
      crashes,
      lastError,
      isDown: notBeforeMs > 0,
    }));
  }

  /** Returns the type whose actors are the links to those of `remoteType`. */
  linkTypeOf(remoteType: string): string | undefined {
    return [...this.#definitions.values()].find((definition) => definition.remoteType === remoteType)?.type;
  }

  /** Returns the remote actors of one shard of links, by address. Undefined stands for one whose link is not running. */
  remotes(type: string, slot: number): Map<string, RemoteActor | undefined> {
    const { definition, activations = [] } = this.#shards.get(`${type}#${slot}`) ?? {};
    const remotes = new Map<string, RemoteActor | undefined>();
    if (definition?.remoteType === undefined) return remotes;
    for (const [name, { actor, notBeforeMs }] of activations)
      remotes.set(`${definition.remoteType}/${name}`, notBeforeMs === 0 ? actor?.remote : undefined);
    return remotes;
  }

  /**
   * Crashes an actor as a failed invariant would: the instance is discarded and restarts after a backoff. Returns false
   * if the actor is not running here or is still starting.
   */
  crash(type: string, name: string, error: Error): boolean {
    const shard = this.#shardOf(type, name);
    const activation = shard?.activations.get(name);
    if (!shard || !activation?.actor || activation.notBeforeMs > 0) return false;
    activation.kills++;
    this.#handleCrash(shard, `${type}/${name}`, activation, error, 'killed');
    return true;
  }

  drop(type: string, slot: number): void {
    const shard = this.#shards.get(`${type}#${slot}`);
    if (!shard) return;
    this.#shards.delete(`${type}#${slot}`);
    shard.isOwned = false;
    shard.dropped.abort(new ServiceUnavailableError(`a shard of ${type} moved to another host`));
    shard.subscription?.unsubscribe();
    for (const activation of shard.activations.values()) stopActivation(activation);
  }

  drain(type: string, slot: number): Promise<void> {
    const shard = this.#shards.get(`${type}#${slot}`);
    shard?.subscription?.unsubscribe();
    if (!shard || shard.pending === 0) return Promise.resolve();
    return new Promise((resolve) => {
      shard.onIdle = resolve;
    });
  }

  stop(): void {
    this.#sweepTimer?.cancel();
    for (const { definition, slot } of this.#shards.values()) this.drop(definition.type, slot);
  }

  #scheduleSweep(): void {
    this.#sweepTimer ??= this.dependencies.clock.after(ORPHAN_SWEEP_MS, () => void this.#sweep());
  }

  async #sweep(): Promise<void> {
    for (const { records } of this.#shards.values()) records.sweep();
    for (const shard of this.#shards.values())
      await stopOrphans(shard).catch(({ message }: Error) =>
        this.dependencies.logger.warn({ type: shard.definition.type, error: message }, 'failed to stop unused actors'),
      );
    this.#sweepTimer = undefined;
    if (this.#shards.size > 0) this.#scheduleSweep();
  }

  #shardOf(type: string, name: string): ActorShard | undefined {
    return this.#shards.get(`${type}#${slotOf(type, name)}`);
  }

  #admit(shard: ActorShard, ask: Ask): Promise<unknown> {
    if (!this.#mayAnswer(shard)) return Promise.reject(new MovedError(ask.address));
    const answer = (ask.id ? shard.records.answer(ask.id) : undefined) ?? this.#begin(shard, ask);
    return answer.finally(() => {
      if (!this.#mayAnswer(shard)) throw answerLostError(ask);
    });
  }

  #begin(shard: ActorShard, ask: Ask): Promise<unknown> {
    const answer = this.#deliver(shard, ask);
    if (ask.id) shard.records.begin(ask.id, answer);
    return answer;
  }

  #mayAnswer(shard: ActorShard): boolean {
    return shard.isOwned && (this.dependencies.mayAct?.() ?? true);
  }

  async #deliver(shard: ActorShard, ask: Ask): Promise<unknown> {
    const activation = this.#activate(shard, ask.address.slice(shard.definition.type.length + 1));
    if (activation.pending >= limits.pendingMax)
      throw new TooManyRequestsError(`too many messages are queued for ${ask.address}`);
    activation.wasOrphan = false;
    if (shard.definition.isOrphan) this.#scheduleSweep();
    activation.pending++;
    shard.pending++;
    try {
      return await this.#handle(shard, activation, ask);
    } finally {
      activation.pending--;
      if (--shard.pending === 0) shard.onIdle?.();
    }
  }

  async #handle(shard: ActorShard, activation: Activation, ask: Ask): Promise<unknown> {
    try {
      const actor = (activation.actor ??= await activation.started);
      const handler = (actor as Record<string, unknown>)[ask.method];
      if (typeof handler !== 'function')
        throw new InternalError(`${shard.definition.type} has no method ${ask.method}`);
      const work = { component: ask.address, key: ask.method };
      const answer = await contain(this.dependencies, work, () =>
        (handler as (message: unknown) => unknown).call(actor, ask.message),
      );
      if (activation.isRecovering) {
        activation.isRecovering = false;
        this.dependencies.transitions?.record(ask.address, 'resumed', ask.method);
      }
      return answer;
    } catch (error) {
      const statusError = toStatusError(error);
      if (statusError) throw statusError;
      this.#handleCrash(shard, ask.address, activation, error as Error);
      throw new InternalError((error as Error).message);
    }
  }

  #activate(shard: ActorShard, name: string): Activation {
    const address = `${shard.definition.type}/${name}`;
    const known = shard.activations.get(name);
    if (known?.notBeforeMs === 0) return known;
    if (known && known.notBeforeMs > this.dependencies.clock.monotonic())
      throw new ServiceUnavailableError(`${address} is restarting after a failure`);
    const context = this.createContext(shard.definition.type, name, formatToken(shard.token));
    const activation: Activation = {
      context,
      started: this.#start(shard, context),
      actor: undefined,
      pending: 0,
      crashes: known?.crashes ?? 0,
      kills: known?.kills ?? 0,
      isRecovering: (known?.crashes ?? 0) > 0,
      notBeforeMs: 0,
      lastError: known?.lastError,
    };
    shard.activations.set(name, activation);
    activation.started.then(
      (actor) => {
        activation.actor = actor;
        if (!shard.isOwned) actor.stop?.();
        else if (activation.crashes > 0) this.dependencies.transitions?.record(address, 'restarted');
      },
      (error: Error) =>
        toStatusError(error)
          ? this.#handleStartFailure(shard, address, activation, error)
          : this.#handleCrash(shard, address, activation, error),
    );
    return activation;
  }

  async #start({ definition, dropped }: ActorShard, context: ActorContext): Promise<Actor> {
    const actor = definition.create(context);
    await actor.start?.(dropped.signal);
    return actor;
  }

  /**
   * Handles a failed invariant by discarding the instance. After an exponential backoff, the next message creates a new
   * one. A resident restarts without waiting for a message.
   */
  #handleCrash(
    shard: ActorShard,
    address: string,
    activation: Activation,
    error: Error,
    event: 'killed' | 'failed' = 'failed',
  ): void {
    // The shard was lost, or this crash was already handled: every message that awaited the actor fails with it.
    if (!shard.isOwned || activation.notBeforeMs > 0) return;
    this.dependencies.logger.error({ address, error: error.stack }, 'actor failed and will be restarted');
    stopActivation(activation);
    activation.crashes++;
    activation.isRecovering = false;
    this.dependencies.transitions?.record(address, event, event === 'failed' ? error.message : undefined);
    const delayMs = backOffMs(
      Math.max(0, activation.crashes - activation.kills - 1),
      limits.restartFirstMs,
      limits.restartMaxMs,
    );
    this.#scheduleRestart(shard, address, activation, error, delayMs);
  }

  /**
   * Handles a start that failed because the store or another actor is unavailable. The retry delay is fixed, so that
   * the actor starts soon after they recover.
   */
  #handleStartFailure(shard: ActorShard, address: string, activation: Activation, error: Error): void {
    if (!shard.isOwned || activation.notBeforeMs > 0) return;
    this.dependencies.logger.warn({ address, error: error.message }, 'failed to start actor; retrying');
    stopActivation(activation);
    this.#scheduleRestart(shard, address, activation, error, limits.startRetryMs);
  }

  #scheduleRestart(shard: ActorShard, address: string, activation: Activation, error: Error, pauseMs: number): void {
    activation.lastError = error.message;
    activation.notBeforeMs = this.dependencies.clock.monotonic() + pauseMs;
    const name = address.slice(shard.definition.type.length + 1);
    if (!shard.definition.resident?.includes(name)) return;
    this.dependencies.clock.after(pauseMs, () => {
      // Timers can fire a fraction of a millisecond early.
      activation.notBeforeMs = Math.min(activation.notBeforeMs, this.dependencies.clock.monotonic());
      if (shard.isOwned && shard.activations.get(name) === activation)
        this.#activate(shard, name).started.catch(() => {});
    });
  }
}

async function stopOrphans(shard: ActorShard): Promise<void> {
  for (const [name, activation] of shard.activations) {
    const isOrphan = await shard.definition.isOrphan?.(name);
    if (!shard.isOwned || shard.activations.get(name) !== activation || activation.pending > 0) continue;
    if (isOrphan && activation.wasOrphan) {
      shard.activations.delete(name);
      if (activation.notBeforeMs === 0) stopActivation(activation);
    }
    activation.wasOrphan = isOrphan;
  }
}

function stopActivation({ actor, context }: Activation): void {
  actor?.stop?.();
  context.close?.();
}

/**
 * Maps an expected error, such as an unavailable store, to the StatusError for the caller. Returns undefined for any
 * other error, which counts as a failed invariant.
 */
function toStatusError(error: unknown): StatusError | undefined {
  if (error instanceof StatusError) return error;
  if (error instanceof UnknownOutcomeError) return new TimeoutError(error.message);
  if (error instanceof StoreUnavailableError || error instanceof GenerationBumpNeededError)
    return new ServiceUnavailableError(error.message);
  return undefined;
}

/** The actor had started handling the request, so the caller must retry with the next owner to learn the outcome. */
const answerLostError = (ask: Ask): AnswerLostError =>
  new AnswerLostError(`${ask.address} moved to another host during the request`);
