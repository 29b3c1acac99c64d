/**
 * Ranks candidate nodes under topology rules. Candidates in the same domains form a block, so that the rules are
 * evaluated once per block rather than once per node.
 */
import type { Labels } from '../../../schemas/meta/label-selector.js';
import type { FilterFailure } from '../filters/filter-failure.js';
import { type Domains, domainsOf, type TopologyRules, pointsOf, checkTopology } from './topology-rules.js';

export interface Ranked {
  /** The node's own score, excluding topology scores. */
  readonly score: number;
  /** A random number that breaks ties. */
  readonly tieBreak: number;
}

const isBetter = (a: Ranked, b: Ranked): boolean =>
  a.score > b.score || (a.score === b.score && a.tieBreak > b.tieBreak);

/** Restores the max-heap property from index `at` downwards. */
function siftDown<T extends Ranked>(heap: T[], at: number): void {
  for (let i = at; ;) {
    const [left, right] = [2 * i + 1, 2 * i + 2];
    let best = i;
    if (left < heap.length && isBetter(heap[left]!, heap[best]!)) best = left;
    if (right < heap.length && isBetter(heap[right]!, heap[best]!)) best = right;
    if (best === i) return;
    [heap[i], heap[best]] = [heap[best]!, heap[i]!];
    i = best;
  }
}

export class Block<T extends Ranked> {
  readonly heap: T[] = [];
  failure: FilterFailure | undefined;
  points = 0;

  constructor(
    readonly domains: Domains,
    readonly index: number,
  ) {}

  get first(): T {
    return this.heap[0]!;
  }

  /** Restores the order after the first candidate's score has changed. */
  rerank(): void {
    siftDown(this.heap, 0);
  }

  dropFirst(): void {
    const last = this.heap.pop()!;
    if (this.heap.length === 0) return;
    this.heap[0] = last;
    siftDown(this.heap, 0);
  }
}

const CLOSED = Number.NEGATIVE_INFINITY;

export class DomainBlocks<T extends Ranked> {
  readonly #blocks: Block<T>[] = [];
  readonly #byId = new Map<string | undefined, Block<T>>();
  /** By block index: the total score of the block's best candidate, or `CLOSED`. */
  readonly #totals: number[] = [];
  /** Topology key index → domain → the blocks in that domain. */
  readonly #sharing: readonly Map<string, Block<T>[]>[];
  #minimums: number[] = [];
  #isFirst = false;

  constructor(private readonly rules?: TopologyRules) {
    this.#sharing = (rules?.keys ?? []).map(() => new Map());
  }

  get all(): readonly Block<T>[] {
    return this.#blocks;
  }

  /** Adds a candidate. Call `build` after adding all of them, in any order. */
  add(labels: Labels, candidate: T): void {
    this.#blockOf(labels).heap.push(candidate);
  }

  #blockOf(labels: Labels): Block<T> {
    if (!this.rules) return this.#blocks[0] ?? this.#newBlock([]);
    const id = this.#idOf(this.rules, labels);
    let block = this.#byId.get(id);
    if (!block) {
      block = this.#newBlock(domainsOf(this.rules, labels));
      this.#byId.set(id, block);
      this.#share(block);
    }
    return block;
  }

  #newBlock(domains: Domains): Block<T> {
    const block = new Block<T>(domains, this.#blocks.length);
    this.#blocks.push(block);
    this.#totals.push(CLOSED);
    return block;
  }

  #idOf({ keys }: TopologyRules, labels: Labels): string | undefined {
    if (keys.length === 1) return labels[keys[0]!];
    return keys.map((key) => labels[key] ?? '\u0001').join('\u0000');
  }

  #share(block: Block<T>): void {
    for (const [key, domain] of block.domains.entries()) {
      if (domain === undefined) continue;
      const sharing = this.#sharing[key]!;
      const blocks = sharing.get(domain);
      if (blocks) blocks.push(block);
      else sharing.set(domain, [block]);
    }
  }

  build(): void {
    for (const { heap } of this.#blocks) for (let i = (heap.length >> 1) - 1; i >= 0; i--) siftDown(heap, i);
    this.#evaluateAll();
  }

  /** Returns the block with the best candidate that the rules allow, or undefined if there is none. */
  best(): Block<T> | undefined {
    const totals = this.#totals;
    let best = -1;
    let total = CLOSED;
    for (let i = 0; i < totals.length; i++) {
      const each = totals[i]!;
      if (each < total || each === CLOSED) continue;
      if (each === total && best >= 0 && this.#blocks[best]!.first.tieBreak > this.#blocks[i]!.first.tieBreak) continue;
      best = i;
      total = each;
    }
    return this.#blocks[best];
  }

  /**
   * Updates the ranking after a pod was placed on the block's first candidate. The caller must already have rescored or
   * dropped that candidate, and counted the pod in the rules.
   */
  handlePlacement(block: Block<T>): void {
    const { rules } = this;
    if (!rules) return this.#updateTotal(block);
    let affectsAll = this.#isFirst !== rules.isFirst();
    for (let i = 0; i < rules.spread.length; i++) affectsAll ||= rules.spread[i]!.min() !== this.#minimums[i];
    if (affectsAll) return this.#evaluateAll();
    for (let key = 0; key < block.domains.length; key++) {
      const domain = block.domains[key];
      if (domain !== undefined) for (const other of this.#sharing[key]!.get(domain)!) this.#evaluate(other, rules);
    }
    this.#updateTotal(block);
  }

  #evaluateAll(): void {
    const { rules } = this;
    if (rules) {
      this.#minimums = rules.spread.map((rule) => rule.min());
      this.#isFirst = rules.isFirst();
    }
    for (const block of this.#blocks)
      if (rules) this.#evaluate(block, rules);
      else this.#updateTotal(block);
  }

  #evaluate(block: Block<T>, rules: TopologyRules): void {
    block.failure = checkTopology(rules, block.domains);
    if (!block.failure) block.points = pointsOf(rules, block.domains);
    this.#updateTotal(block);
  }

  #updateTotal(block: Block<T>): void {
    const isOpen = block.heap.length > 0 && !block.failure;
    this.#totals[block.index] = isOpen ? block.points + block.first.score : CLOSED;
  }
}
