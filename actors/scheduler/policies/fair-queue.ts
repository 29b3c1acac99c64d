/**
 * Orders the scheduling queue by weighted dominant-resource fairness (Ghodsi et al., NSDI 2011): within a priority, the
 * namespace with the lowest weighted share takes a turn with its oldest pods.
 */
import type { ShareExplanation } from '../../../schemas/messages/placement.js';
import type { NamespaceShare } from '../../../schemas/scheduling/queue-policy.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import type { PodBatch } from '../queue/pending-pods.js';
import { type Lane, Lanes } from './lanes.js';
import type { PolicyDependencies } from './lazy-policies.js';
import type { NamespaceShares } from './namespace-shares.js';
import { type Turn, TurnOrder } from './turn-order.js';

/** A turn places one pod, or pods that add up to this share, so that large clusters still schedule in batches. */
const TURN_SHARE = 0.001;
/** After this many turns the auctioneer does its other work, such as noticing a changed policy. */
const PASS_TURNS_MAX = 256;

export class FairQueue {
  readonly #lanes: Lanes;
  /** The lanes that have yielded since their last decision. Each does so once, or a slow gang might never finish. */
  readonly #yielded = new WeakSet<Lane>();
  #current: { readonly order: TurnOrder; readonly turn: Turn; hasYielded: boolean } | undefined;

  constructor(
    private readonly deps: Pick<PolicyDependencies, 'pending' | 'cluster'>,
    readonly shares: NamespaceShares,
  ) {
    this.#lanes = new Lanes(deps.pending);
  }

  stop(): void {
    this.#lanes.stop();
    this.#lanes.active.clear(); // Ends a pass that is in progress.
    this.shares.stop();
    this.#current = undefined;
  }

  /** Replaces `PendingPods.batches`. Each batch must be auctioned before the next is requested. */
  *batches(podsMax: number): IterableIterator<PodBatch> {
    const { pending, cluster } = this.deps;
    const order = new TurnOrder(this.#lanes, this.shares);
    while (pending.ready > 0 && order.completed < PASS_TURNS_MAX) {
      const turn = order.next();
      if (!turn) return;
      const { lane, first, isProbe } = turn;
      const { uid } = first.pod;
      const limit = this.#limitOf(first.pod);
      const entries = (isProbe ? lane.backoff : lane.ready).slice(0, Math.min(limit ?? podsMax, podsMax));
      const wasNominated = cluster.locations.has(uid);
      if (isProbe) for (const { pod } of entries) pending.activateNow(pod.uid);
      pending.beginBatch();
      const current = (this.#current = { order, turn, hasYielded: false });
      yield { pods: entries.map(({ pod }) => pod), group: first.queue.group, limit };
      this.#current = undefined;
      if (!pending.isReady(uid)) {
        this.#yielded.delete(lane);
        order.recordDecided(turn, cluster.locations.has(uid) && !wasNominated);
      } else if (!current.hasYielded) order.recordUndecided(turn);
    }
  }

  /** The most pods that a turn may place. The share that devices add is known only after their allocation. */
  #limitOf(pod: UnboundPod): number | undefined {
    if (!this.isContested(pod)) return undefined;
    const { devices } = this.deps.cluster;
    if (devices?.concerns(devices.delegate(pod).request)) return 1;
    return Math.max(1, Math.floor(TURN_SHARE / this.shares.ofPod(pod.request)));
  }

  /** True if the current turn must place no more pods. They stay ready. */
  get hasYielded(): boolean {
    return this.#current?.hasYielded ?? false;
  }

  /**
   * Call before accepting offers. Ends the turn and returns true if pods that rank ahead have arrived or were woken
   * during the call for bids: the offers may be for capacity that was freed after those pods were declined.
   */
  yieldIfOvertaken(): boolean {
    const current = this.#current;
    if (!current || this.#yielded.has(current.turn.lane) || !current.order.isOvertaken(current.turn)) return false;
    this.#yielded.add(current.turn.lane);
    return (current.hasYielded = true);
  }

  /**
   * Returns the ready pods that a decline in the current turn also applies to, so that they need no turn of their own.
   * There are none if the declined pods are preempting, because each preemption must wait for its turn.
   */
  alsoDeclined(declined: readonly UnboundPod[], podsMax: number): readonly UnboundPod[] {
    const { cluster } = this.deps;
    const [first] = declined;
    if (!first || !this.#current || declined.some(({ uid }) => cluster.locations.has(uid))) return [];
    const own = new Set(declined.map(({ uid }) => uid));
    const others = this.#current.turn.lane.ready
      .slice(0, podsMax)
      .map(({ pod }) => pod)
      .filter(
        ({ uid, request, nominatedNode }) => request.class === first.request.class && !nominatedNode && !own.has(uid),
      );
    return cluster.groupEquivalent([first, ...others])[0]!.slice(1);
  }

  /** True if another namespace has pending pods of the pod's priority. */
  isContested({ namespace, priority }: UnboundPod): boolean {
    const counts = this.#lanes.pending.get(priority);
    return counts !== undefined && counts.size > (counts.has(namespace) ? 1 : 0);
  }

  #shareOf(namespace: string): NamespaceShare {
    let waitingPods = 0;
    for (const counts of this.#lanes.pending.values()) waitingPods += counts.get(namespace) ?? 0;
    return { namespace, weight: this.shares.weightOf(namespace), ...this.shares.of(namespace), waitingPods };
  }

  /** Returns the shares of all namespaces that have pods. */
  list(): NamespaceShare[] {
    const waiting = [...this.#lanes.pending.values()].flatMap((counts) => [...counts.keys()]);
    return Array.from(new Set([...this.shares.namespaces, ...waiting]), (namespace) => this.#shareOf(namespace));
  }

  explain({ namespace, priority }: UnboundPod): ShareExplanation {
    const rivals = [...(this.#lanes.pending.get(priority)?.keys() ?? [])].filter((other) => other !== namespace);
    const own = this.shares.weighted(namespace);
    const ahead = rivals.filter((other) => this.shares.weighted(other) < own).length;
    return { ...this.#shareOf(namespace), rivals: rivals.length, ahead };
  }
}
