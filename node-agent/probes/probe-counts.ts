/** Counts a pod's probes by container, type and result. */
import { SparseMap } from '../../schemas/meta/sparse.js';
import type { ProbeType } from './probe-worker.js';
import type { ProbeResult } from './run-probe.js';

export interface ProbeCount {
  readonly container: string;
  readonly type: ProbeType;
  readonly result: ProbeResult['kind'];
  count: number;
}

export class ProbeCounts {
  readonly #counts = new SparseMap<string, ProbeCount>();

  add(container: string, type: ProbeType, result: ProbeResult['kind']): void {
    const key = `${type} ${result} ${container}`;
    const known = this.#counts.get(key);
    if (known) known.count++;
    else this.#counts.set(key, { container, type, result, count: 1 });
  }

  all(): Iterable<ProbeCount> {
    return this.#counts.values();
  }
}
