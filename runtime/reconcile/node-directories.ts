/** Asks node agents to create and remove the directories that back local persistent volumes. */
import { AskTimeoutError, type Bus, NoResponderError } from '../../bus/bus.js';
import { nodeAskSubject } from '../../bus/subjects.js';
import { StatusError } from '../../schemas/errors.js';
import { KEEP_DELETED } from '../../schemas/kinds/storage/directory-volumes.js';
import type { DeletedClaim } from '../../schemas/messages/deleted-volumes.js';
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
   * Idempotent, as are the other methods.
   */
  async create(node: string, directory: VolumeDirectory): Promise<string> {
    return String(await this.#request(node, 'makeFolder', directory));
  }

  async remove(node: string, directory: VolumeDirectory): Promise<void> {
    await this.#request(node, 'removeFolder', { ...directory, isPermanent: true });
  }

  /** Fails on an agent that has no trash, so that the data stays until the agent is upgraded. */
  async trash(node: string, claim: DeletedClaim): Promise<void> {
    await this.#request(node, 'trashFolder', claim).catch((error: unknown) => {
      if (!(error instanceof StatusError) || error.toStatus().code !== 400) throw error;
      throw new Error(
        `node ${JSON.stringify(node)} cannot keep deleted volumes: upgrade it, or annotate the volume with ${KEEP_DELETED}=false to erase it`,
      );
    });
  }

  /** Returns the directory's new path. */
  async undelete(node: string, claim: DeletedClaim): Promise<string> {
    return String(await this.#request(node, 'undeleteFolder', claim));
  }

  async #request<M extends keyof NodeAskProtocol>(
    node: string,
    method: M,
    message: Parameters<NodeAskProtocol[M]>[0],
  ): Promise<unknown> {
    const ask = { id: '', address: `node/${node}`, method, message, budgetMs: BUDGET_MS, from: 'system' as const };
    try {
      return await this.bus.ask(nodeAskSubject(node), ask);
    } catch (error) {
      if (!(error instanceof NoResponderError || error instanceof AskTimeoutError)) throw error;
      throw new NodeUnavailableError(`node ${JSON.stringify(node)} is not responding`);
    }
  }
}
