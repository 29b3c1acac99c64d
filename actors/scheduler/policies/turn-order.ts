/**
 * Chooses the turns of one pass over the fair queue.
 *
 * Freed capacity must not go to whichever pod leaves its backoff first. So before a ready pod takes its turn, the pods
 * in backoff that rank ahead of it are tried early. That is called a probe.
 */
import type { UnboundPod } from '../facts/scheduling-views.js';
import { byAge, type QueuedPod } from '../queue/pending-pods.js';
import type { Lane, Lanes } from './lanes.js';
import type { NamespaceShares } from './namespace-shares.js';

/** Failed probes between two completed turns. Without a limit, pods that fit nowhere could stall all others. */
const PROBES_MAX = 32;
const PROBES_PER_NAMESPACE_MAX = 8;
/** The second is for capacity that was freed during or just after the first. */
const PROBES_PER_POD_MAX = 2;

export interface Turn {
  readonly lane: Lane;
  /** The oldest pod of the turn. */
  readonly first: QueuedPod;
  readonly isProbe: boolean;
  /** The namespace's weighted share before the turn. */
  readonly share: number;
}

const byRank = (a: Turn, b: Turn): number =>
  b.lane.priority - a.lane.priority || a.share - b.share || byAge(a.first, b.first);

export class TurnOrder {
  /** The number of completed turns. Failed probes and undecided turns do not count. */
  completed = 0;
  #failedProbes: UnboundPod[] = [];
  /** By pod UID. */
  readonly #skipped = new Map<string, { readonly untilTurn: number; readonly turns: number }>();

  constructor(
    private readonly lanes: Lanes,
    private readonly shares: NamespaceShares,
  ) {}

  next(): Turn | undefined {
    let best: Turn | undefined;
    for (const lane of this.lanes.active) {
      const [ready, backoff] = [lane.ready[0], lane.backoff[0]];
      const isProbe = backoff !== undefined && (!ready || byAge(backoff, ready) < 0) && this.#mayProbe(lane);
      const first = isProbe ? backoff : ready;
      if (!first || (this.#skipped.get(first.pod.uid)?.untilTurn ?? 0) > this.completed) continue;
      const turn = { lane, first, isProbe, share: this.shares.weighted(lane.namespace) };
      if (!best || byRank(turn, best) < 0) best = turn;
    }
    return best;
  }

  #mayProbe({ namespace, waiting, backoff }: Lane): boolean {
    if (waiting > 0 || this.#failedProbes.length >= PROBES_MAX) return false;
    const own = this.#failedProbes.filter((pod) => pod.namespace === namespace);
    return (
      own.length < PROBES_PER_NAMESPACE_MAX &&
      own.filter(({ uid }) => uid === backoff[0]!.pod.uid).length < PROBES_PER_POD_MAX
    );
  }

  /** True if another lane has come to rank ahead of a turn in progress. */
  isOvertaken(turn: Turn): boolean {
    const next = this.next();
    return next !== undefined && next.lane !== turn.lane && byRank(next, turn) < 0;
  }

  /** Call when the turn's first pod was placed or declined. */
  recordDecided({ first, isProbe }: Turn, isPlaced: boolean): void {
    if (isProbe && !isPlaced) this.#failedProbes.push(first.pod);
    else {
      this.completed++;
      this.#failedProbes = [];
    }
  }

  /** Call when bidders were silent. The lane is skipped for twice as many turns each time. */
  recordUndecided({ first: { pod } }: Turn): void {
    const before = this.#skipped.get(pod.uid);
    const turns = before ? 2 * before.turns : 1;
    this.#skipped.set(pod.uid, { untilTurn: this.completed + turns, turns });
  }
}
