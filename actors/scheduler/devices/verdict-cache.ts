/**
 * Remembers whether claims can be allocated on each node. Replicas have equal claims, and an allocation changes one
 * node's devices, so most pods need a search on only one node. A placement always searches again.
 */
import type { NodeFacts } from '../facts/node-facts.js';
import type { WantedClaim } from './device-requests.js';

/** The number of different sets of claims. Each needs memory for every node. */
const SIGNATURES_MAX = 32;

export interface Verdict {
  /** Why the node is rejected. */
  readonly reason?: string;
  readonly isError?: true;
  /** Higher if earlier alternatives of `firstAvailable` can be allocated. */
  readonly preference?: number;
}

export type NodeVerdicts = Map<string, { readonly node: NodeFacts; readonly verdict: Verdict }>;

export class VerdictCache {
  readonly #bySignature = new Map<string, NodeVerdicts>();

  /** The result is by node name. An entry is valid only for the same `node` object. */
  of(claims: readonly WantedClaim[]): NodeVerdicts {
    const signature = JSON.stringify(claims.map(({ uid, label, spec, only }) => [label, spec, only && [uid, only]]));
    let verdicts = this.#bySignature.get(signature);
    if (!verdicts) {
      if (this.#bySignature.size >= SIGNATURES_MAX) this.#bySignature.delete(this.#bySignature.keys().next().value!);
      this.#bySignature.set(signature, (verdicts = new Map()));
    }
    return verdicts;
  }

  /** Without `nodes`, forgets everything. */
  invalidate(nodes?: readonly string[]): void {
    if (!nodes) return this.#bySignature.clear();
    for (const verdicts of this.#bySignature.values()) for (const node of nodes) verdicts.delete(node);
  }
}
