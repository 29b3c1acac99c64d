/** Counts pods per domain. A domain is one value of a topology key, such as one zone. */
import type { NodeFacts } from '../facts/node-facts.js';

export interface Tally {
  /** Adds `by` pods on a node; a negative number removes them. */
  change(node: NodeFacts, by: number): void;
  /** Adds a node together with its number of matching pods. `removeNode` is the inverse. */
  addNode(node: NodeFacts, pods: number): void;
  removeNode(node: NodeFacts, pods: number): void;
}

/** Stores only the domains that contain matching pods. */
export class DomainTally implements Tally {
  readonly domains = new Map<string, number>();

  constructor(readonly key: string) {}

  of(domain: string): number {
    return this.domains.get(domain) ?? 0;
  }

  change({ labels }: NodeFacts, by: number): void {
    const domain = labels[this.key];
    if (domain === undefined || by === 0) return;
    const pods = (this.domains.get(domain) ?? 0) + by;
    if (pods === 0) this.domains.delete(domain);
    else this.domains.set(domain, pods);
  }

  addNode(node: NodeFacts, pods: number): void {
    this.change(node, pods);
  }

  removeNode(node: NodeFacts, pods: number): void {
    this.change(node, -pods);
  }
}

interface Domain {
  nodes: number;
  pods: number;
}

/**
 * Counts pods in every domain that has an eligible node. Empty domains are included, because skew is measured against
 * the lowest count.
 */
export class SpreadTally implements Tally {
  readonly domains = new Map<string, Domain>();
  /** Histogram: pod count → number of domains with that count. */
  readonly #domainsWith: number[] = [];
  /** Bounds on the lowest and highest count. They are tightened lazily, when read. */
  #min = 0;
  #max = 0;
  readonly #counting = new Set<string>();

  constructor(
    readonly key: string,
    private readonly counts: (node: NodeFacts) => boolean,
  ) {}

  of(domain: string): number {
    return this.domains.get(domain)?.pods ?? 0;
  }

  /** Returns the lowest pod count, or Infinity if there are no domains. */
  min(): number {
    return this.leastExcept(NONE);
  }

  /** Returns the lowest pod count without certain domains, given as a histogram: `others[n]` of them have n pods. */
  leastExcept(others: readonly number[]): number {
    const counts = this.#domainsWith;
    while (this.#min < this.#max && counts[this.#min] === 0) this.#min++;
    for (let n = this.#min; n <= this.#max; n++) if ((counts[n] ?? 0) > (others[n] ?? 0)) return n;
    return Number.POSITIVE_INFINITY;
  }

  max(): number {
    while (this.#max > 0 && !this.#domainsWith[this.#max]) this.#max--;
    return this.#max;
  }

  change(node: NodeFacts, by: number): void {
    if (by !== 0 && this.#counting.has(node.name)) this.#add(node.labels[this.key]!, 0, by);
  }

  addNode(node: NodeFacts, pods: number): void {
    if (!this.counts(node)) return;
    this.#counting.add(node.name);
    this.#add(node.labels[this.key]!, 1, pods);
  }

  removeNode(node: NodeFacts, pods: number): void {
    if (this.#counting.delete(node.name)) this.#add(node.labels[this.key]!, -1, -pods);
  }

  #add(name: string, nodes: number, pods: number): void {
    const domain = this.domains.get(name);
    if (domain) this.#updateHistogram(domain.pods, -1);
    const changed = domain ?? { nodes: 0, pods: 0 };
    changed.nodes += nodes;
    changed.pods += pods;
    if (changed.nodes === 0) {
      this.domains.delete(name);
      return;
    }
    if (!domain) this.domains.set(name, changed);
    this.#updateHistogram(changed.pods, 1);
  }

  #updateHistogram(pods: number, by: number): void {
    while (this.#domainsWith.length <= pods) this.#domainsWith.push(0);
    this.#domainsWith[pods] = this.#domainsWith[pods]! + by;
    if (by < 0) return;
    this.#min = Math.min(this.#min, pods);
    this.#max = Math.max(this.#max, pods);
  }
}

const NONE: readonly number[] = [];
