/**
 * Interleaving actors of the control plane (bidder, auctioneer, node-link). An actor is a named, single-threaded object
 * that receives requests over the bus. While one handler awaits, others may run.
 */
import type { Random } from '../process/random.js';
import type { Clock } from '../process/clock.js';
import type { Turn } from '../process/turn.js';
import type { EventRecorder, ResourceClient } from '../writes/resource-client.js';
import type { Views } from '../views/view.js';
import type { Bus } from '../../bus/bus.js';
import type { RunningActorReport } from '../../schemas/messages/admin.js';
import type { Contained } from '../containment/containment.js';

/** An actor's protocol as callers see it: every method returns a promise. */
export type Ref<P> = {
  readonly [M in keyof P]: P[M] extends (message: infer In) => infer Out
    ? (message: In, budgetMs?: number) => Promise<Awaited<Out>>
    : never;
};

/** Sends requests to actors by address. While an actor has no owner, it retries within the budget with the same id. */
export abstract class Directory {
  /**
   * Returns a proxy for the actor at `<type>/<name>`. `type` is `bidder`, `auctioneer`, `node-link` or a resource type.
   */
  abstract ref<P>(type: string, name: string): Ref<P>;
}

/**
 * What an actor receives when it is activated. A handler must reread state after each await, because other messages may
 * have been handled meanwhile.
 */
export interface ActorContext extends Contained {
  readonly type: string;
  readonly name: string;
  /** The formatted fencing token of the actor's shard. The actor uses it as the value of its guards. */
  readonly token: string;
  readonly directory: Directory;
  readonly client: ResourceClient;
  readonly views: Views;
  readonly events: EventRecorder;
  readonly clock: Clock;
  readonly random: Random;
  readonly turn: Turn;
  readonly bus: Bus;
  /** Writes guards on a type, such as `node/<name>` on pods, fenced by this actor's token. */
  setGuards(type: string, guards: ReadonlyMap<string, string | null>): Promise<void>;
  /** Called by the host when the actor has stopped or failed to start. */
  close?(): void;
}

/**
 * `start` runs before the first message, and `stop` when the shard is released or the host shuts down. The methods of
 * the actor's protocol are its message handlers.
 */
export interface Actor {
  /**
   * `abandoned` is aborted if the shard is released meanwhile. The actor's next instance may then already run on this
   * host, so this one must not touch what the host keeps by the actor's name. An actor whose start throws is not stopped.
   */
  start?(abandoned: AbortSignal): Promise<void>;
  stop?(): void;
  /** See `ActorDefinition.remoteType`. */
  readonly remote?: RemoteActor;
}

/** An actor that runs and is supervised outside the hosts, as the actor that is its link sees it. */
export interface RemoteActor {
  status(): RemoteStatus;
  /** Resolves once the actor has confirmed the kill. Throws a StatusError whose message is the cause. */
  kill(onRestarted: () => void): Promise<void>;
}

export type RemoteStatus = Omit<RunningActorReport, 'address' | 'waiting'>;

export interface ActorDefinition {
  readonly type: string;
  /** Each actor of this type is the link to the actor `<remoteType>/<name>`, and provides it as `remote`. */
  readonly remoteType?: string;
  /**
   * The names of actors that start as soon as their shard is claimed, without waiting for a message, such as the
   * auctioneer.
   */
  readonly resident?: readonly string[];
  /** Lists the actors that exist, such as one per node. They too start when their shard is claimed, but only once. */
  readonly listExisting?: () => Promise<readonly string[]>;
  /** Homes by actor name. All actors and controllers with the same home run on the same host. */
  readonly homes?: Readonly<Record<string, string>>;
  /** Whether the actor's object no longer exists. The host then stops the actor, until its next message. */
  readonly isOrphan?: (name: string) => Promise<boolean>;
  create(context: ActorContext): Actor;
}
