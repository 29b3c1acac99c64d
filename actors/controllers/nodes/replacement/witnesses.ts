/** Decides from the findings of their neighbors which nodes outside sites have no working pods. */
import type { NodeHeartbeats } from '../../../../runtime/reconcile/node-heartbeats.js';
import { isOutvoted, tallyFindings, WITNESSES } from '../../../../schemas/sites/neighbor-condition.js';
import type { NodeItem } from '../../node-view.js';
import { confirmedSilentNodes } from '../node-health.js';

/** How long a loss must last. A switch that restarts, or a machine that is migrated, takes less. */
export const LOSS_MS = 10_000;
/** Agents send a heartbeat every 5 s. */
const HEARD_MS = 10_000;
/** How long a loss must last that one node disputes. That node delays a replacement, but cannot prevent it. */
const DISPUTED_LOSS_MS = 60_000;

interface Accusation {
  /** The monotonic time since which enough watchers have lost the node, and at most one has disputed that. */
  readonly sinceMs: number;
  /** The same without any dispute. Infinity during one. */
  readonly undisputedSinceMs: number;
}

/** Returns the nodes that enough watchers have lost, each with whether a single other one disputes that. */
function findAccused(watchers: readonly NodeItem[]): { readonly name: string; readonly isDisputed: boolean }[] {
  const names = new Set(watchers.map(({ name }) => name));
  const tally = tallyFindings(watchers.map(({ name, findings }) => [name, findings!] as const));
  return [...tally].flatMap(([name, testimony]) => {
    if (testimony.dissenters > 0) return isOutvoted(testimony) ? { name, isDisputed: true } : [];
    // A single witness counts only if no other node watches.
    const needed = Math.min(WITNESSES, names.size - Number(names.has(name)));
    return testimony.witnesses >= needed ? { name, isDisputed: false } : [];
  });
}

function prolong(before: Accusation | undefined, isDisputed: boolean, nowMs: number): Accusation {
  const undisputedSinceMs = isDisputed ? Number.POSITIVE_INFINITY : Math.min(before?.undisputedSinceMs ?? nowMs, nowMs);
  return { sinceMs: before?.sinceMs ?? nowMs, undisputedSinceMs };
}

export class Witnesses {
  #accusations = new Map<string, Accusation>();

  constructor(
    private readonly heartbeats: Pick<NodeHeartbeats, 'lastSeen'>,
    readonly lossMs: number,
  ) {}

  /** Returns the nodes that have been accused for long enough. Call it whenever findings change. */
  findLost(all: readonly NodeItem[], nowMs: number): ReadonlySet<string> {
    const nodes = all.filter(({ site }) => site === undefined);
    const isHeard = ({ name }: NodeItem): boolean =>
      nowMs - (this.heartbeats.lastSeen(name) ?? Number.NEGATIVE_INFINITY) <= HEARD_MS;
    // A dead node keeps its last findings, and stays Ready for a while.
    const watchers = nodes.filter((node) => node.findings && node.conditions['Ready'] === 'True' && isHeard(node));
    const before = this.#accusations;
    this.#accusations = new Map(
      findAccused(watchers).map(({ name, isDisputed }) => [name, prolong(before.get(name), isDisputed, nowMs)]),
    );
    const due = [...this.#accusations].filter(([, accusation]) => nowMs >= this.#dueMsOf(accusation));
    if (due.length === 0) return new Set();
    // After a mass failure, most nodes have no witness left, and their grace period has not ended yet.
    const missing = nodes.filter((node) => this.#accusations.has(node.name) || !isHeard(node));
    const believed = confirmedSilentNodes(nodes, new Set(missing.map(({ name }) => name)));
    return new Set(due.map(([name]) => name).filter((name) => believed.has(name)));
  }

  /** Returns the first monotonic time after `afterMs` at which an accusation has lasted long enough, or infinity. */
  nextDueMs(afterMs: number): number {
    const times = [...this.#accusations.values()].map((accusation) => this.#dueMsOf(accusation));
    return Math.min(...times.filter((dueMs) => dueMs > afterMs));
  }

  #dueMsOf({ sinceMs, undisputedSinceMs }: Accusation): number {
    return Math.min(undisputedSinceMs + this.lossMs, sinceMs + Math.max(this.lossMs, DISPUTED_LOSS_MS));
  }
}
