/** Totals of lost writes, stale reads and write pauses over all faults so far. */

export interface Verdict {
  readonly written: number;
  readonly lost: number;
  /** Absent if the client only writes. */
  readonly stale?: number;
  /** The longest time without an acknowledged write. */
  readonly pauseMs: number;
}

const formatStale = (stale: number | undefined): string => (stale === undefined ? '' : `, ${stale} stale reads`);

export class Tally {
  readonly #verdicts: Verdict[] = [];

  add(verdict: Verdict): string {
    this.#verdicts.push(verdict);
    const { written, lost, stale, pauseMs } = verdict;
    return `${written} acknowledged, ${lost} lost${formatStale(stale)}, writes paused for ${Math.round(pauseMs)} ms`;
  }

  get isValid(): boolean {
    return this.#sum('lost') === 0 && this.#sum('stale') === 0;
  }

  summary(): string {
    const pauses = this.#verdicts.map(({ pauseMs }) => pauseMs).toSorted((a, b) => a - b);
    const at = (share: number) => Math.round(pauses[Math.min(pauses.length - 1, Math.floor(pauses.length * share))]!);
    const stale = this.#verdicts.some((verdict) => verdict.stale !== undefined) ? this.#sum('stale') : undefined;
    const sums = `${this.#sum('written')} acknowledged writes, ${this.#sum('lost')} lost${formatStale(stale)}`;
    return `${pauses.length} faults, ${sums}; write pauses: median ${at(0.5)} ms, p99 ${at(0.99)} ms, longest ${at(1)} ms`;
  }

  #sum(what: 'written' | 'lost' | 'stale'): number {
    return this.#verdicts.reduce((sum, verdict) => sum + (verdict[what] ?? 0), 0);
  }
}
