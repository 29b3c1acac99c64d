/** Loads the code for ScoringPolicies and the QueuePolicy when their CRDs appear. Until then it changes no decision. */
import { BackOff } from '../../../schemas/back-off.js';
import { customResourceDefinition } from '../../../schemas/custom/custom-resource-definition.js';
import type { CallForBids, Decline } from '../../../schemas/messages/auction.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';
import { QUEUE_POLICY_TYPE } from '../../../schemas/scheduling/queue-policy.js';
import { SCORING_POLICY_TYPE } from '../../../schemas/scheduling/scoring-policy.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { Pool } from '../auction/pools.js';
import type { NodeFacts } from '../facts/node-facts.js';
import type { BoundPod, UnboundPod } from '../facts/scheduling-views.js';
import type { SchedulerConfiguration } from '../profiles/default-profile.js';
import type { PendingPods } from '../queue/pending-pods.js';
import { waitBriefly } from '../queue/wait-briefly.js';
import type { ClusterState } from '../topology/cluster-state.js';
import type { QueueRules } from './queue-rules.js';
import type { ScoringTables } from './scoring-tables.js';

/** A new auctioneer waits this long for the policies. After that it schedules without them until they are loaded. */
const LOAD_WAIT_MS = 10_000;
const RETRY_FIRST_MS = 50;
const RETRY_MAX_MS = 5_000;

/** The UIDs of the established CRDs of both types. */
export const policyDefinitionsView: ViewSpec<string> = {
  type: customResourceDefinition.type,
  concerns: (key) => key === SCORING_POLICY_TYPE || key === QUEUE_POLICY_TYPE,
  project: ({ metadata, status }) => (status?.acceptedNames?.kind ? metadata.uid : undefined),
};

export interface PolicyDependencies {
  readonly self: ActorContext;
  readonly configuration: SchedulerConfiguration;
  readonly pending: PendingPods;
  readonly cluster: ClusterState;
  readonly nodes: View<NodeFacts>;
  readonly bound: View<BoundPod>;
  readonly unbound: View<UnboundPod>;
  /** `causes` is a bit mask of `cause`. */
  readonly wake: (causes: number) => void;
}

/** What the policies add to a call, for each pool. */
export type CallAdditions = (pool: Pool) => Pick<CallForBids, 'besides' | 'policyScores'>;

/** The reader of one type. It is replaced if the CRD is, because a recreated type has a new view. */
class OnDemand<Reader extends { stop(): void }> {
  reader: Reader | undefined;
  #uid: string | undefined;

  constructor(
    private readonly self: ActorContext,
    private readonly open: () => Promise<Reader>,
  ) {}

  /** `uid` is that of the CRD, or undefined to stop. Never rejects. */
  async follow(uid: string | undefined): Promise<void> {
    if (uid === this.#uid) return;
    this.#uid = uid;
    this.reader?.stop();
    this.reader = undefined;
    const backOff = new BackOff(RETRY_FIRST_MS, RETRY_MAX_MS);
    while (uid !== undefined && uid === this.#uid && !this.reader) {
      const reader = await this.open().catch(() => sleep(this.self.clock, backOff.next()));
      if (!reader) continue;
      if (uid === this.#uid && !this.reader) this.reader = reader;
      else reader.stop();
    }
  }
}

export class LazyPolicies {
  /** Set while the first auction must wait for policies that existed at the start. */
  loading: Promise<void> | undefined;
  readonly #scoring: OnDemand<ScoringTables>;
  readonly #queue: OnDemand<QueueRules>;

  constructor(private readonly deps: PolicyDependencies) {
    const { self } = deps;
    this.#scoring = new OnDemand(self, async () => (await import('./scoring-tables.js')).ScoringTables.open(self));
    this.#queue = new OnDemand(self, async () => (await import('./queue-rules.js')).QueueRules.open(deps));
  }

  get scoring(): ScoringTables | undefined {
    return this.#scoring.reader;
  }

  get queue(): QueueRules | undefined {
    return this.#queue.reader;
  }

  /** Follows the CRDs until `signal` aborts. */
  follow(definitions: View<string>, signal: AbortSignal): void {
    if (signal.aborted) return;
    const uidOf = (type: string) => (signal.aborted ? undefined : definitions.get(type as ObjectKey));
    const update = () =>
      Promise.all([this.#scoring.follow(uidOf(SCORING_POLICY_TYPE)), this.#queue.follow(uidOf(QUEUE_POLICY_TYPE))]);
    const unsubscribe = definitions.onChange(() => void update());
    signal.addEventListener('abort', () => {
      unsubscribe();
      void update();
    });
    if (definitions.size > 0)
      this.loading = waitBriefly(this.deps.self.clock, update(), LOAD_WAIT_MS).then(() => (this.loading = undefined));
  }

  /** Returns undefined if no policy affects the equivalent `pods`. With `isItemized`, each table is sent by name. */
  additionsFor(pods: readonly UnboundPod[], isItemized = false): CallAdditions | undefined {
    const scores = this.scoring?.scoresFor(pods[0]!.identity, isItemized);
    const reserved = this.reservedFrom(pods);
    return scores && reserved ? (pool) => ({ ...scores(pool), ...reserved(pool) }) : (scores ?? reserved);
  }

  /** Like `additionsFor`, without the scores. */
  reservedFrom(pods: readonly UnboundPod[]): CallAdditions | undefined {
    return this.queue?.reservation?.held?.additionsFor(pods);
  }

  /** Returns sentences to append to the message of a declined pod, each with a leading space. */
  notesOn(pod: UnboundPod, decline: Decline): string {
    return this.queue?.notesOn(pod, decline) ?? '';
  }
}
