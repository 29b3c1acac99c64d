/** Caches pod usage per node, so that autoscalers evaluated within a few seconds share one request to each node. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { UsageReader } from '../../../runtime/usage/usage-reader.js';
import type { PodUsage } from '../../../schemas/messages/node-usage.js';
import type { MeteredPod } from './metered-pod.js';

/** A third of an autoscaler's evaluation interval. */
const SHARED_MS = 5_000;

type OfNode = ReadonlyMap<string, PodUsage>;

export class RecentUsages {
  #ofNodes = new Map<string, Promise<OfNode>>();
  #sinceMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly reader: Pick<UsageReader, 'of'>,
    private readonly clock: Clock,
  ) {}

  /** Returns usage by pod UID, omitting pods without data. Never rejects. */
  async of(pods: readonly MeteredPod[]): Promise<ReadonlyMap<string, PodUsage>> {
    const nodes = [...new Set(pods.map(({ nodeName }) => nodeName))].filter((name) => name !== '');
    const usages = new Map(await Promise.all(nodes.map(async (name) => [name, await this.#ofNode(name)] as const)));
    const known = pods.map(({ uid, nodeName }) => [uid, usages.get(nodeName)?.get(uid)] as const);
    return new Map(known.filter((entry): entry is [string, PodUsage] => entry[1] !== undefined));
  }

  #ofNode(name: string): Promise<OfNode> {
    const nowMs = this.clock.monotonic();
    if (nowMs - this.#sinceMs > SHARED_MS) {
      this.#ofNodes = new Map();
      this.#sinceMs = nowMs;
    }
    let usage = this.#ofNodes.get(name);
    if (!usage) this.#ofNodes.set(name, (usage = this.#request(name)));
    return usage;
  }

  async #request(name: string): Promise<OfNode> {
    const usage = await this.reader.of(name);
    return new Map(usage?.pods.map((pod) => [pod.uid, pod]));
  }
}
