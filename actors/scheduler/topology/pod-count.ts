/** Counts a set of pods per node and, on demand, per domain of a topology key. */
import type { NodeFacts } from '../facts/node-facts.js';
import { DomainTally, SpreadTally, type Tally } from './domain-tally.js';

const TALLIES_MAX = 64;

export class PodCount {
  readonly #perNode = new Map<string, number>();
  readonly #tallies = new Map<string, Tally>();
  total = 0;

  constructor(private readonly nodes: ReadonlyMap<string, NodeFacts>) {}

  /** Adds or removes one pod. Pods on an unknown node enter the domain tallies once the node is known. */
  change(node: string, by: 1 | -1): void {
    this.total += by;
    const pods = (this.#perNode.get(node) ?? 0) + by;
    if (pods === 0) this.#perNode.delete(node);
    else this.#perNode.set(node, pods);
    const facts = this.nodes.get(node);
    if (facts) for (const tally of this.#tallies.values()) tally.change(facts, by);
  }

  nodeChanged(before: NodeFacts | undefined, after: NodeFacts | undefined): void {
    const pods = this.#perNode.get((after ?? before)!.name) ?? 0;
    for (const tally of this.#tallies.values()) {
      if (before) tally.removeNode(before, pods);
      if (after) tally.addNode(after, pods);
    }
  }

  perDomain(key: string): DomainTally {
    return this.#tally(key, () => new DomainTally(key));
  }

  /**
   * Returns the tally over the nodes that `counts` accepts, all of which must have the label `key`. `which` is a cache
   * key that identifies `counts`.
   */
  spread(key: string, which: string, counts: (node: NodeFacts) => boolean): SpreadTally {
    return this.#tally(`${key} ${which}`, () => new SpreadTally(key, counts));
  }

  #tally<T extends Tally>(name: string, make: () => T): T {
    const known = this.#tallies.get(name) as T | undefined;
    if (known) {
      // Reinsert the entry to keep the map in LRU order.
      this.#tallies.delete(name);
      this.#tallies.set(name, known);
      return known;
    }
    if (this.#tallies.size >= TALLIES_MAX) {
      for (const [oldest] of this.#tallies) {
        this.#tallies.delete(oldest);
        break;
      }
    }
    const tally = make();
    for (const node of this.nodes.values()) tally.addNode(node, this.#perNode.get(node.name) ?? 0);
    this.#tallies.set(name, tally);
    return tally;
  }
}
