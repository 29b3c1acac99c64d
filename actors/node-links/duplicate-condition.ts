/** Keeps the condition DuplicateMachine on a Node for as long as a second machine tries to register it. */
import type { ActorContext } from '../../runtime/actor/actor.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { StatusError } from '../../schemas/errors.js';
import { DUPLICATE_MACHINE, REFUSED_RETRY_MS } from '../../schemas/messages/node-identity.js';
import type { Condition, Node } from '../../schemas/meta/object.js';
import { formatTime } from '../../schemas/meta/time.js';

/** Several of a refused agent's attempts. */
const EXPIRY_MS = 4 * REFUSED_RETRY_MS;

const conditionsOf = (node: Node): readonly Condition[] => (node.status?.conditions ?? []) as Condition[];
const isDuplicate = ({ type }: Condition): boolean => type === DUPLICATE_MACHINE;

export class DuplicateCondition {
  /** Undefined once the Node is known not to have the condition. An earlier link may have left it. */
  #refusedMs: number | undefined;
  #isNew = false;

  constructor(
    private readonly self: ActorContext,
    private readonly caches: ResourceCaches,
  ) {
    this.#refusedMs = self.clock.monotonic();
  }

  /** The message ends with the holder. One for the same holder stays, so that several copies do not take turns. */
  async report(message: string, holder: string): Promise<void> {
    this.#refusedMs = this.self.clock.monotonic();
    const node = await this.#cachedNode();
    if (!node || conditionsOf(node).find(isDuplicate)?.message?.endsWith(` ${holder}`)) return;
    this.#isNew = true;
    const lastTransitionTime = formatTime(this.self.clock.now());
    await this.#write(node, [
      { type: DUPLICATE_MACHINE, status: 'True', reason: 'Refused', message, lastTransitionTime },
    ]);
  }

  /** Removes the condition once it has expired. Returns true once after it was set. */
  async review(): Promise<boolean> {
    const isNew = this.#isNew;
    this.#isNew = false;
    if (this.#refusedMs === undefined || this.self.clock.monotonic() - this.#refusedMs < EXPIRY_MS) return isNew;
    const node = await this.#cachedNode();
    if (node && conditionsOf(node).some(isDuplicate)) await this.#write(node, []);
    else this.#refusedMs = undefined;
    return isNew;
  }

  async #cachedNode(): Promise<Node | undefined> {
    return (await this.caches.of('nodes')).get(this.self.name)?.object as Node | undefined;
  }

  /** A failure must not hide the refusal or fail a heartbeat. The next call writes again. */
  async #write({ metadata }: Node, own: readonly Condition[]): Promise<void> {
    try {
      await this.self.client.updateStatus<Node>(
        'nodes',
        this.self.name,
        metadata.uid,
        (now) =>
          ({
            ...now.status,
            conditions: [...conditionsOf(now).filter((condition) => !isDuplicate(condition)), ...own],
          }) as Node['status'],
      );
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
    }
  }
}
