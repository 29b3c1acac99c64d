/** An index of the scheduling queue by namespace. A lane has the pods of one queue, namespace and priority. */
import { byAge, type PendingPods, type QueuedPod } from '../queue/pending-pods.js';

export interface Lane {
  readonly namespace: string;
  readonly priority: number;
  /** Both lists are sorted oldest first. */
  readonly ready: QueuedPod[];
  readonly backoff: QueuedPod[];
  /** The number of pods that were declined, and that no event has woken since. */
  waiting: number;
}

function change(sorted: QueuedPod[], entry: QueuedPod, by: 1 | -1): void {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (byAge(sorted[middle]!, entry) < 0) low = middle + 1;
    else high = middle;
  }
  if (by > 0) sorted.splice(low, 0, entry);
  else sorted.splice(low, 1);
}

export class Lanes {
  readonly stop: () => void;
  /** The lanes with ready pods or pods in backoff. */
  readonly active = new Set<Lane>();
  /** The number of pods that are not awarded, by priority and namespace. */
  readonly pending = new Map<number, Map<string, number>>();
  readonly #lanes = new WeakMap<QueuedPod['queue'], Map<string, Lane>>();

  constructor(pending: PendingPods) {
    this.stop = pending.watch((entry, by) => {
      if (entry.state !== 'awarded') this.#count(entry, by);
    });
  }

  #count(entry: QueuedPod, by: 1 | -1): void {
    const { namespace, priority } = entry.pod;
    const [id, lanes] = [`${priority} ${namespace}`, this.#lanes.get(entry.queue) ?? new Map<string, Lane>()];
    const lane = lanes.get(id) ?? { namespace, priority, ready: [], backoff: [], waiting: 0 };
    this.#lanes.set(entry.queue, lanes.set(id, lane));
    if (entry.state === 'waiting') lane.waiting += by;
    else change(entry.state === 'ready' ? lane.ready : lane.backoff, entry, by);
    if (lane.ready.length + lane.backoff.length > 0) this.active.add(lane);
    else this.active.delete(lane);
    if (lane.waiting === 0 && !this.active.has(lane)) lanes.delete(id);

    const counts = this.pending.get(priority) ?? new Map<string, number>();
    const count = (counts.get(namespace) ?? 0) + by;
    if (count > 0) counts.set(namespace, count);
    else counts.delete(namespace);
    if (counts.size > 0) this.pending.set(priority, counts);
    else this.pending.delete(priority);
  }
}
