/**
 * Orders the scheduling queue by weighted dominant-resource fairness (Ghodsi et al., NSDI 2011): within a priority, the
 * namespace with the lowest weighted share takes a turn with its oldest pods.
 *
 * Freed capacity must not go to whichever pod leaves its backoff first. So before a ready pod takes its turn, the pods
 * in backoff that rank ahead of it are tried early. That is called a probe.
 */
import type { ShareExplanation } from '../../../schemas/messages/placement.js';
import type { NamespaceShare } from '../../../schemas/scheduling/queue-policy.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import { byAge, type PodBatch, type QueuedPod } from '../queue/pending-pods.js';
import { type Lane, Lanes } from './lanes.js';
import type { PolicyDependencies } from './lazy-policies.js';
import type { NamespaceShares } from './namespace-shares.js';

/** A turn places one pod, or pods that add up to this share, so that large clusters still schedule in batches. */
const TURN_SHARE = 0.001;
/** Failed probes between two other turns. Without a limit, pods that fit nowhere could stall all others. */
const PROBES_MAX = 32;
const PROBES_PER_NAMESPACE_MAX = 4;
/** After this many turns the auctioneer does its other work, such as noticing a changed policy. */
const PASS_TURNS_MAX = 256;

interface Turn {
  readonly lane: Lane;
  readonly entries: readonly QueuedPod[];
  readonly share: number;
}

/** A pod whose auction decided nothing because bidders were silent. Its lane sits out twice as many turns each time. */
interface Undecided {
  readonly untilTurn: number;
  readonly turns: number;
}

const byRank = (a: Turn, b: Turn): number =>
  b.lane.priority - a.lane.priority || a.share - b.share || byAge(a.entries[0]!, b.entries[0]!);

export class FairQueue {
  readonly #lanes: Lanes;
  #current: Lane | undefined;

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
    const undecided = new Map<string, Undecided>();
    let failed: UnboundPod[] = [];
    for (let turns = 0; pending.ready > 0 && turns < PASS_TURNS_MAX; ) {
      const turn = this.#next(failed, ({ uid }) => (undecided.get(uid)?.untilTurn ?? 0) > turns);
      if (!turn) return;
      const { lane, entries } = turn;
      const [{ pod, queue }, isProbe] = [entries[0]!, entries === lane.backoff];
      const limit = this.isContested(pod)
        ? Math.max(1, Math.floor(TURN_SHARE / this.shares.ofPod(pod.request)))
        : undefined;
      const pods = entries.slice(0, Math.min(limit ?? podsMax, podsMax)).map((entry) => entry.pod);
      const wasNominated = cluster.locations.has(pod.uid);
      if (isProbe) for (const { uid } of pods) pending.activateNow(uid);
      pending.beginBatch();
      this.#current = lane;
      yield { pods, group: queue.group, limit };
      const isPlaced = cluster.locations.has(pod.uid) && !wasNominated;
      if (pending.isReady(pod.uid)) {
        const skipped = 2 * (undecided.get(pod.uid)?.turns ?? 0.5);
        undecided.set(pod.uid, { untilTurn: turns + skipped, turns: skipped });
      } else if (isProbe && !isPlaced) failed.push(pod);
      else [turns, failed] = [turns + 1, []];
    }
  }

  #next(failed: readonly UnboundPod[], sitsOut: (pod: UnboundPod) => boolean): Turn | undefined {
    const failures = Map.groupBy(failed, ({ namespace }) => namespace);
    const mayProbe = (lane: Lane) => {
      const own = failures.get(lane.namespace) ?? [];
      return (
        lane.waiting === 0 &&
        failed.length < PROBES_MAX &&
        own.length < PROBES_PER_NAMESPACE_MAX &&
        !own.some(({ uid }) => uid === lane.backoff[0]!.pod.uid)
      );
    };
    let best: Turn | undefined;
    for (const lane of this.#lanes.active) {
      const { ready, backoff } = lane;
      const isProbe = backoff[0] && (!ready[0] || byAge(backoff[0], ready[0]) < 0) && mayProbe(lane);
      const entries = isProbe ? backoff : ready;
      if (!entries[0] || sitsOut(entries[0].pod)) continue;
      const turn = { lane, entries, share: this.shares.weighted(lane.namespace) };
      if (!best || byRank(turn, best) < 0) best = turn;
    }
    return best;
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
    const others = this.#current.ready
      .slice(0, podsMax)
      .map(({ pod }) => pod)
      .filter(
        ({ uid, request, nominatedNode }) => request.class === first.request.class && !nominatedNode && !own.has(uid),
      );
    return cluster.groupEquivalent([first, ...others])[0]!.slice(1);
  }

  /** Returns the other namespaces that have pending pods of the pod's priority. */
  #rivalsOf({ namespace, priority }: UnboundPod): string[] {
    return [...(this.#lanes.pending.get(priority)?.keys() ?? [])].filter((other) => other !== namespace);
  }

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

  explain(pod: UnboundPod): ShareExplanation {
    const [rivals, own] = [this.#rivalsOf(pod), this.shares.weighted(pod.namespace)];
    const ahead = rivals.filter((other) => this.shares.weighted(other) < own).length;
    return { ...this.#shareOf(pod.namespace), rivals: rivals.length, ahead };
  }
}
