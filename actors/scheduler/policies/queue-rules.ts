/** Follows the QueuePolicy: starts and stops fair shares and the gang reservation, and reports both in its status. */
import type { Decline } from '../../../schemas/messages/auction.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import {
  QUEUE_POLICY_NAME,
  QUEUE_POLICY_TYPE,
  type QueuePolicy,
  type QueuePolicySpec,
  type QueuePolicyStatus,
} from '../../../schemas/scheduling/queue-policy.js';
import type { Timer } from '../../../runtime/process/clock.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import { ANY_CAUSE } from '../queue/wake-causes.js';
import { FairQueue } from './fair-queue.js';
import { GangReservation } from './gang-reservation.js';
import type { PolicyDependencies } from './lazy-policies.js';
import { NamespaceShares } from './namespace-shares.js';
import { type LastingPod, lastingPodsView, NodeOccupancy } from './node-occupancy.js';
import { ReservationTimes } from './reservation-times.js';

const STATUS_INTERVAL_MS = 10_000;
/** The status lists the namespaces with the largest shares. */
const STATUS_SHARES_MAX = 500;
const RETRY_DELAY_MS = 1_000;

/** They contain no numbers, because each change of a message is a write to every waiting pod. */
const WAITS_FOR_TURN = ' Waiting for its turn: freed capacity goes to the namespace with the lowest weighted share.';
const WAITS_FOR_GANG = ' Free capacity is reserved for a waiting pod group.';

const policyView: ViewSpec<QueuePolicy> = {
  type: QUEUE_POLICY_TYPE,
  concerns: (key) => key === QUEUE_POLICY_NAME,
  project: (object) => object as QueuePolicy,
};

export class QueueRules {
  fairQueue: FairQueue | undefined;
  reservation: GangReservation | undefined;
  #times: ReservationTimes | undefined;
  #lasting: View<LastingPod> | undefined;
  #applied: QueuePolicy | undefined;
  #timer: Timer | undefined;
  #isStopped = false;
  readonly #notes = new WeakMap<Decline, string>();
  readonly #unsubscribe: () => void;

  private constructor(
    private readonly deps: PolicyDependencies,
    private readonly view: View<QueuePolicy>,
  ) {
    this.#unsubscribe = view.onChange(() => void this.#update());
  }

  static async open(deps: PolicyDependencies): Promise<QueueRules> {
    const view = await deps.self.views.of(policyView);
    await view.fresh();
    const rules = new QueueRules(deps, view);
    await rules.#update();
    return rules;
  }

  stop(): void {
    this.#isStopped = true;
    this.#unsubscribe();
    this.#apply(undefined);
  }

  async #update(): Promise<void> {
    const { views, clock } = this.deps.self;
    if (this.view.get(QUEUE_POLICY_NAME)?.spec?.gangReservation && !this.#lasting) {
      this.#lasting = await views.of(lastingPodsView).catch(() => undefined);
      if (!this.#lasting && !this.#isStopped) return void clock.after(RETRY_DELAY_MS, () => void this.#update());
    }
    if (!this.#isStopped) this.#apply(this.view.get(QUEUE_POLICY_NAME));
  }

  #apply(policy: QueuePolicy | undefined): void {
    const before = this.#applied;
    this.#applied = policy;
    if (before?.metadata.uid === policy?.metadata.uid && deepEqual(before?.spec, policy?.spec)) return;
    const { fairShares, gangReservation } = policy?.spec ?? {};
    this.fairQueue?.stop();
    this.fairQueue = fairShares && new FairQueue(this.deps, new NamespaceShares(this.deps.cluster, fairShares));
    this.#applyReservation(gangReservation, policy?.status);
    this.#scheduleReport(0);
    this.deps.wake(ANY_CAUSE);
  }

  #applyReservation(settings: QueuePolicySpec['gangReservation'], status: QueuePolicyStatus | undefined): void {
    if (!settings) {
      this.reservation?.stop();
      this.reservation = this.#times = undefined;
    } else if (this.#times) {
      this.#times.maxMs = settings.maxSeconds * 1000;
      this.reservation?.setExpiry();
    } else {
      this.#times = new ReservationTimes(this.deps.self.clock, settings.maxSeconds * 1000, status?.reservations ?? []);
      this.reservation = new GangReservation({
        ...this.deps,
        times: this.#times,
        occupancy: new NodeOccupancy(this.deps.cluster.locations, this.#lasting!),
        isAhead: (namespace, other) => {
          const shares = this.fairQueue?.shares;
          return shares !== undefined && shares.weighted(namespace) < shares.weighted(other);
        },
        onChange: () => this.#scheduleReport(0),
      });
    }
  }

  #scheduleReport(afterMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#applied && this.deps.self.clock.after(afterMs, () => this.#report());
  }

  /** A failed write is repeated at the next interval. */
  #report(): void {
    this.#scheduleReport(STATUS_INTERVAL_MS);
    const { metadata, status } = this.#applied!;
    if (deepEqual(status, this.#status())) return;
    const change = () => (this.#applied ? this.#status() : undefined);
    this.deps.self.client
      .updateStatus<QueuePolicy>(QUEUE_POLICY_TYPE, metadata.name, metadata.uid, change)
      .catch(() => {});
  }

  #status(): QueuePolicyStatus {
    const shares = this.fairQueue
      ?.list()
      .map((share) => ({ ...share, dominantShare: Math.round(share.dominantShare * 1e4) / 1e4 }))
      .sort((a, b) => b.dominantShare - a.dominantShare || (a.namespace < b.namespace ? -1 : 1))
      .slice(0, STATUS_SHARES_MAX);
    const waiting = new Set(this.#times && Array.from(this.deps.unbound.all(), ([, { group }]) => group?.key));
    const reservations = this.#times?.records((group) => waiting.has(group));
    const observedGeneration = this.#applied?.metadata.generation ?? 1;
    return { observedGeneration, ...(shares && { shares }), ...(reservations && { reservations }) };
  }

  /** The pods of one decline are equivalent, so they get the same notes. */
  notesOn(pod: UnboundPod, decline: Decline): string {
    if (decline.hopeless >= decline.nodes) return '';
    let notes = this.#notes.get(decline);
    if (notes === undefined) {
      notes =
        (this.reservation?.held?.blocks(pod) ? WAITS_FOR_GANG : '') +
        (this.fairQueue?.isContested(pod) ? WAITS_FOR_TURN : '');
      this.#notes.set(decline, notes);
    }
    return notes;
  }
}
