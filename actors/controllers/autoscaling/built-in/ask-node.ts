/** Sends requests to node agents. */
import type { Bus } from '../../../../bus/bus.js';
import { nodeAskSubject } from '../../../../bus/subjects.js';
import { usage as limits } from '../../../../schemas/limits.js';
import type { NodeAskProtocol } from '../../../../schemas/messages/node-link.js';

/** The reply is unchecked, because nodes are not trusted. An agent that lacks the method throws BadRequestError. */
export function askNode<M extends keyof NodeAskProtocol>(
  bus: Pick<Bus, 'ask'>,
  node: string,
  method: M,
  message: Parameters<NodeAskProtocol[M]>[0],
  budgetMs: number,
): Promise<unknown> {
  return bus.ask(nodeAskSubject(node), { id: '', address: `node/${node}`, method, message, budgetMs, from: 'system' });
}

/** Runs `work` for a bounded number of nodes at a time. */
export async function forEachNode(nodes: readonly string[], work: (node: string) => Promise<void>): Promise<void> {
  const waiting = nodes.values();
  const worker = async () => {
    for (const node of waiting) await work(node);
  };
  await Promise.all(Array.from({ length: Math.min(nodes.length, limits.concurrentNodesMax) }, worker));
}
