/** Decides from the findings of their neighbors which nodes outside sites have no working pods. */
import type { NodeHeartbeats } from '../../../../runtime/reconcile/node-heartbeats.js';
import type { NodeItem } from '../../node-view.js';
import { confirmedSilentNodes } from '../node-health.js';

/** How long a loss must last. A switch that restarts, or a machine that is migrated, takes less. */
export const LOSS_MS = 10_000;
/** Agents send a heartbeat every 5 s. */
const HEARD_MS = 10_000;
/** A single witness may have a fault of its own, so it counts only if no other node watches. */
const WITNESSES = 2;

/** Returns the nodes that enough watchers have lost, and whose pods answer none of them. */
function findAccused(watchers: readonly NodeItem[]): string[] {
  const mute = new Set(watchers.flatMap(({ findings }) => findings!.mute));
  const names = new Set(watchers.map(({ name }) => name));
  const reports = watchers.flatMap(({ name, findings }) =>
    [...new Set(findings!.lost)].filter((lost) => lost !== name),
  );
  const hasEnough = (node: string, count: number): boolean =>
    count >= Math.min(WITNESSES, names.size - Number(names.has(node)));
  return [...Map.groupBy(reports, (node) => node)]
    .filter(([node, { length }]) => hasEnough(node, length) && !mute.has(node))
    .map(([node]) => node);
}

export class Witnesses {
  /** The monotonic time since which each node has been accused without a break. */
  #accusedSinceMs = new Map<string, number>();

  constructor(
    private readonly heartbeats: Pick<NodeHeartbeats, 'lastSeen'>,
    readonly lossMs: number,
  ) {}

  /** Returns the nodes that have been accused for `lossMs`. Call it whenever findings change. */
  findLost(all: readonly NodeItem[], nowMs: number): ReadonlySet<string> {
    const nodes = all.filter(({ site }) => site === undefined);
    const isHeard = ({ name }: NodeItem): boolean =>
      nowMs - (this.heartbeats.lastSeen(name) ?? Number.NEGATIVE_INFINITY) <= HEARD_MS;
    // A dead node keeps its last findings, and stays Ready for a while.
    const watchers = nodes.filter((node) => node.findings && node.conditions['Ready'] === 'True' && isHeard(node));
    const before = this.#accusedSinceMs;
    this.#accusedSinceMs = new Map(findAccused(watchers).map((name) => [name, before.get(name) ?? nowMs]));
    const due = [...this.#accusedSinceMs].filter(([, sinceMs]) => nowMs - sinceMs >= this.lossMs);
    if (due.length === 0) return new Set();
    // After a mass failure, most nodes have no witness left, and their grace period has not ended yet.
    const missing = nodes.filter((node) => this.#accusedSinceMs.has(node.name) || !isHeard(node));
    const believed = confirmedSilentNodes(nodes, new Set(missing.map(({ name }) => name)));
    return new Set(due.map(([name]) => name).filter((name) => believed.has(name)));
  }

  /** Returns the first monotonic time after `afterMs` at which an accusation has lasted long enough, or infinity. */
  nextDueMs(afterMs: number): number {
    const times = [...this.#accusedSinceMs.values()].map((sinceMs) => sinceMs + this.lossMs);
    return Math.min(...times.filter((dueMs) => dueMs > afterMs));
  }
}
