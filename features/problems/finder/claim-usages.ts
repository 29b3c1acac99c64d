/** Asks nodes how full the volumes of their pods' claims are, and remembers each answer for a while. */
import type { Bus } from '../../../bus/bus.js';
import type { ClaimUsage } from '../../../schemas/messages/node-usage.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { NodeQuerier } from '../../../runtime/services/node-querier.js';

const FRESH_MS = 60_000;
const TIMEOUT_MS = 2_000;
const CLAIMS_PER_NODE_MAX = 2_000;

export class ClaimUsages {
  readonly #answers = new Map<string, { readonly atMs: number; readonly claims: Promise<readonly ClaimUsage[]> }>();

  constructor(
    private readonly bus: Pick<Bus, 'openStream'>,
    private readonly clock: Clock,
  ) {}

  /** Returns the claims by node. A node that does not reply has none. Never rejects. */
  async of(nodes: readonly string[]): Promise<ReadonlyMap<string, readonly ClaimUsage[]>> {
    const atMs = this.clock.monotonic();
    for (const [node, answer] of this.#answers) if (atMs - answer.atMs > FRESH_MS) this.#answers.delete(node);
    const missing = nodes.filter((node) => !this.#answers.has(node));
    const asked = this.#query(missing);
    for (const node of missing) this.#answers.set(node, { atMs, claims: asked.then((found) => found.get(node) ?? []) });
    return new Map(
      await Promise.all(nodes.map(async (node) => [node, await this.#answers.get(node)!.claims] as const)),
    );
  }

  async #query(nodes: readonly string[]): Promise<ReadonlyMap<string, readonly ClaimUsage[]>> {
    const found = new Map<string, readonly ClaimUsage[]>();
    const receive = (node: string, items: readonly ClaimUsage[]) => {
      const valid = items.filter((item) => typeof item?.claim === 'string');
      found.set(node, [...(found.get(node) ?? []), ...valid].slice(0, CLAIMS_PER_NODE_MAX));
    };
    await new NodeQuerier(this.bus, this.clock).queryAll(
      nodes,
      { name: 'claims', request: () => ({}), receive },
      TIMEOUT_MS,
    );
    return found;
  }
}
