/**
 * Divides the Helm processes among the namespaces of the releases. A running Helm can wait for hours and is never
 * preempted, so some slots are only for namespaces that have none.
 */
import type { Clock } from '../../../runtime/process/clock.js';
import type { ReleaseName } from '../../../schemas/helm/helm-chart.js';

/** A `clusterChart` is a HelmChart in `kube-system`. */
export type Purpose = 'chart' | 'clusterChart' | 'rollback';

/**
 * A namespace's first and further Helms start while fewer than this many run in all. Each needs 50 to 300 MB. Rollbacks
 * are urgent, so they do not queue behind other releases' upgrades.
 */
const HELMS_MAX = {
  chart: { first: 8, further: 4 },
  rollback: { first: 9, further: 6 },
  clusterChart: { first: 11, further: 4 },
};
/** How often an object that waits for its turn is reconciled. */
export const QUEUED_MS = 1_000;
/** A namespace that has not asked for this long no longer waits. */
const WAITING_MS = 5 * QUEUED_MS;

interface Waiter {
  readonly namespace: string;
  readonly purpose: Purpose;
  readonly askedMs: number;
}

export class HelmSlots {
  readonly #running = new Set<ReleaseName>();
  /** By purpose and namespace, longest wait first. */
  readonly #waiting = new Map<string, Waiter>();

  constructor(private readonly clock: Pick<Clock, 'monotonic'>) {}

  /** Runs `work` if it is the namespace's turn and this process does not work on the release already. */
  tryAlone<T>(release: ReleaseName, purpose: Purpose, work: () => Promise<T>): Promise<T> | undefined {
    const { namespace } = release;
    if (this.#runningIn(namespace).some(({ name }) => name === release.name)) return undefined;
    const [id, waiter] = [`${purpose} ${namespace}`, { namespace, purpose, askedMs: this.clock.monotonic() }];
    this.#waiting.set(id, waiter);
    if (!this.#hasTurn(waiter)) return undefined;
    this.#waiting.delete(id);
    this.#running.add(release);
    return work().finally(() => this.#running.delete(release));
  }

  /** Deals the free slots to the namespaces with the fewest Helms, and then with the longest wait. */
  #hasTurn(asking: Waiter): boolean {
    for (const [id, { askedMs }] of this.#waiting) if (asking.askedMs - askedMs > WAITING_MS) this.#waiting.delete(id);
    const queue = Array.from(this.#waiting.values(), (waiter) => ({
      waiter,
      held: this.#runningIn(waiter.namespace).length,
    }));
    let taken = this.#running.size;
    for (const { waiter, held } of queue.sort((a, b) => a.held - b.held)) {
      if (taken >= HELMS_MAX[waiter.purpose][held === 0 ? 'first' : 'further']) continue;
      if (waiter === asking) return true;
      taken++;
    }
    return false;
  }

  #runningIn(namespace: string): ReleaseName[] {
    return [...this.#running].filter((release) => release.namespace === namespace);
  }
}
