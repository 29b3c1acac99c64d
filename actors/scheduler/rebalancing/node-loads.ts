/** Node utilization, measured by pod requests. */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { BoundPod } from '../facts/scheduling-views.js';
import type { NodeFacts } from '../facts/node-facts.js';

interface Load {
  cpuMillis: number;
  memoryBytes: number;
}

export class NodeLoads {
  readonly #loads = new Map<string, Load>();

  constructor(pods: Iterable<readonly [unknown, BoundPod]>) {
    for (const [, { node, request, isTerminating }] of pods) if (!isTerminating) this.add(node, request);
  }

  add(node: string, { cpuMillis, memoryBytes }: PodRequest): void {
    const load = this.#loads.get(node) ?? { cpuMillis: 0, memoryBytes: 0 };
    load.cpuMillis += cpuMillis;
    load.memoryBytes += memoryBytes;
    this.#loads.set(node, load);
  }

  /**
   * Returns the higher of a node's CPU and memory utilization, optionally with one `more` pod. Can exceed 100 if the
   * node's allocatable resources have shrunk.
   */
  percent({ name, cpuMillis, memoryBytes }: NodeFacts, more?: PodRequest): number {
    const load = this.#loads.get(name);
    const cpu = (load?.cpuMillis ?? 0) + (more?.cpuMillis ?? 0);
    const memory = (load?.memoryBytes ?? 0) + (more?.memoryBytes ?? 0);
    return 100 * Math.max(partOf(cpu, cpuMillis), partOf(memory, memoryBytes));
  }
}

const partOf = (taken: number, total: number): number => (taken === 0 ? 0 : taken / Math.max(total, 1));
