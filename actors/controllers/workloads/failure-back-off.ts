/** How long a failed pod keeps its place before another is tried there: what a node refuses fails at once, and would be made and deleted as fast as the control plane can. */

const FIRST_MS = 1_000;
const PLACES_MAX = 50_000;

interface Failures {
  /** The uids of the pods that failed last. */
  readonly pods: readonly string[];
  readonly count: number;
  readonly overAtMs: number;
}

/** Lives in memory: a controller that starts anew tries each place once too early. */
export class FailureBackOff {
  /** The latest failure last. */
  readonly #places = new Map<string, Failures>();

  constructor(private readonly maxMs: number) {}

  /** When the failed pods of a place may make room: at once the first time, then after 1 s, 2 s, 4 s and so on. Those that are there together go together. */
  overAtMs(place: string, pods: readonly string[], nowMs: number): number {
    const last = this.#places.get(place);
    if (last?.pods.some((pod) => pods.includes(pod))) return last.overAtMs;
    const isFirst = !last || nowMs > last.overAtMs + 2 * this.maxMs;
    const count = isFirst ? 0 : last.count + 1;
    const waitMs = Math.min(this.maxMs, FIRST_MS * 2 ** (count - 1));
    const overAtMs = isFirst ? nowMs : Math.max(nowMs, last.overAtMs + waitMs);
    this.#remember(place, { pods, count, overAtMs });
    return overAtMs;
  }

  #remember(place: string, failures: Failures): void {
    this.#places.delete(place);
    this.#places.set(place, failures);
    const [oldest] = this.#places.keys();
    if (this.#places.size > PLACES_MAX && oldest !== undefined) this.#places.delete(oldest);
  }
}
