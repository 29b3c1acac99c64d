/** Queries node-link actors for the resource usage of nodes and their pods. */
import { usage as limits } from '../../schemas/limits.js';
import type { NodeLinkProtocol } from '../../schemas/messages/node-link.js';
import type { NodeUsage } from '../../schemas/messages/node-usage.js';
import type { Directory } from '../actor/actor.js';

export class UsageReader {
  constructor(private readonly directory: Directory) {}

  /** Returns undefined if the agent is unreachable or too old to report usage. Never rejects. */
  async of(node: string): Promise<NodeUsage | undefined> {
    try {
      return await this.directory.ref<NodeLinkProtocol>('node-link', node).usage({}, limits.linkBudgetMs);
    } catch {
      return undefined;
    }
  }

  /** Returns the usage by node name, omitting nodes that report none. Never rejects. */
  async readAll(nodes: Iterable<string>): Promise<ReadonlyMap<string, NodeUsage>> {
    const found = new Map<string, NodeUsage>();
    const names = new Set(nodes);
    const waiting = names.values();
    const worker = async () => {
      for (const node of waiting) {
        const usage = await this.of(node);
        if (usage) found.set(node, usage);
      }
    };
    await Promise.all(Array.from({ length: Math.min(names.size, limits.concurrentNodesMax) }, worker));
    return found;
  }
}
