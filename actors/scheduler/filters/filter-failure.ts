/** What a filter answers, and what it may look at. */

/** What is taken of a node: bound and reserved. */
export interface NodeUse {
  readonly cpuMillis: number;
  readonly memoryBytes: number;
  readonly pods: number;
  readonly others: ReadonlyMap<string, number>;
  /** `TCP/80` → address → pods. */
  readonly ports: ReadonlyMap<string, ReadonlyMap<string, number>>;
}

/** Kubernetes' words for why not. `hopeless`: no removal of other pods would help. */
export interface FilterFailure {
  readonly reasons: readonly string[];
  readonly unresolvable: boolean;
}

export const unresolvable = (reason: string): FilterFailure => ({ reasons: [reason], unresolvable: true });
export const resolvable = (reason: string): FilterFailure => ({ reasons: [reason], unresolvable: false });
