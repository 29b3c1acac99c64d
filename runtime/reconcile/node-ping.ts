/** Pings a node agent. The reply is validated, because agents are untrusted. */
import type { Bus } from '../../bus/bus.js';
import { nodeAskSubject } from '../../bus/subjects.js';
import type { NodeAskProtocol, NodePing, NodePong } from '../../schemas/messages/node-link.js';

/** Returns undefined if there is no valid reply in time. Never rejects. */
export async function ping(
  bus: Bus,
  node: string,
  budgetMs: number,
  message: NodePing = {},
): Promise<NodePong | undefined> {
  const method: keyof NodeAskProtocol = 'ping';
  const ask = { id: '', address: `node/${node}`, method, message, budgetMs, from: 'system' as const };
  try {
    const { storeGeneration, revision } = ((await bus.ask(nodeAskSubject(node), ask)) ?? {}) as Partial<NodePong>;
    if (!Number.isSafeInteger(storeGeneration) || !Number.isSafeInteger(revision)) return undefined;
    return { storeGeneration: storeGeneration!, revision: revision! };
  } catch {
    return undefined;
  }
}
