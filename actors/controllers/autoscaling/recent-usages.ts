/** Caches pod usage per node, so that autoscalers evaluated within a few seconds share one request to each node. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { UsageReader } from '../../../runtime/usage/usage-reader.js';
import type { PodUsage } from '../../../schemas/messages/node-usage.js';
import type { MeteredPod } from './metered-pod.js';

/** A third of an autoscaler's evaluation interval. */
const CACHE_TTL_MS = 5_000;

type NodeUsage = ReadonlyMap<string, PodUsage>;

export class RecentUsages {
  #byNode = new Map<string, Promise<NodeUsage>>();
  #sinceMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly reader: Pick<UsageReader, 'of'>,
    private readonly clock: Clock,
  ) {}

  /** Returns usage by pod UID, omitting pods without data. Never rejects. */
  async of(pods: readonly MeteredPod[]): Promise<ReadonlyMap<string, PodUsage>> {
    const nodes = [...new Set(pods.map(({ nodeName }) => nodeName))].filter((name) => name !== '');
    const usages = new Map(
      await Promise.all(nodes.map(async (name) => [name, await this.#usageOfNode(name)] as const)),
    );
    const known = pods.map(({ uid, nodeName }) => [uid, usages.get(nodeName)?.get(uid)] as const);
    return new Map(known.filter((entry): entry is [string, PodUsage] => entry[1] !== undefined));
  }

  #usageOfNode(name: string): Promise<NodeUsage> {
    const nowMs = this.clock.monotonic();
    if (nowMs - this.#sinceMs > CACHE_TTL_MS) {
      this.#byNode = new Map();
      this.#sinceMs = nowMs;
    }
    let usage = this.#byNode.get(name);
    if (!usage) this.#byNode.set(name, (usage = this.#request(name)));
    return usage;
  }

  async #request(name: string): Promise<NodeUsage> {
    const usage = await this.reader.of(name);
    return new Map(usage?.pods.map((pod) => [pod.uid, pod]));
  }
}
