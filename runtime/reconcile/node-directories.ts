/** Asks node agents to create and remove the directories that back local persistent volumes. */
import { AskTimeoutError, type Bus, NoResponderError } from '../../bus/bus.js';
import { nodeAskSubject } from '../../bus/subjects.js';
import type { NodeAskProtocol, VolumeDirectory } from '../../schemas/messages/node-link.js';

/** The node's agent did not respond, so the outcome is unknown. */
export class NodeUnavailableError extends Error {
  override readonly name = 'NodeUnavailableError';
}

/** Long, because a database may have a million files. A retry waits for the deletion that is already running. */
const BUDGET_MS = 30_000;

export class NodeDirectories {
  constructor(private readonly bus: Pick<Bus, 'ask'>) {}

  /**
   * Returns the directory's path. Throws NodeUnavailableError, or StatusError if the node rejects the request.
   * Idempotent, as is `remove`.
   */
  async create(node: string, directory: VolumeDirectory): Promise<string> {
    return String(await this.#request(node, 'makeFolder', directory));
  }

  async remove(node: string, directory: VolumeDirectory): Promise<void> {
    await this.#request(node, 'removeFolder', directory);
  }

  async #request(node: string, method: keyof NodeAskProtocol, message: VolumeDirectory): Promise<unknown> {
    const ask = { id: '', address: `node/${node}`, method, message, budgetMs: BUDGET_MS, from: 'system' as const };
    try {
      return await this.bus.ask(nodeAskSubject(node), ask);
    } catch (error) {
      if (!(error instanceof NoResponderError || error instanceof AskTimeoutError)) throw error;
      throw new NodeUnavailableError(`node ${JSON.stringify(node)} is not responding`);
    }
  }
}
