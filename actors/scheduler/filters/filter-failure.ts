/** The input and result types that all filters share. */

/** The resources in use on a node, by bound pods and reservations. */
export interface NodeUse {
  readonly cpuMillis: number;
  readonly memoryBytes: number;
  readonly pods: number;
  readonly others: ReadonlyMap<string, number>;
  /** Protocol and port (`TCP/80`) → host IP → number of pods. */
  readonly ports: ReadonlyMap<string, ReadonlyMap<string, number>>;
}

/** Why a filter rejected a node, in Kubernetes' wording. `unresolvable` means that preemption would not help. */
export interface FilterFailure {
  readonly reasons: readonly string[];
  readonly unresolvable: boolean;
}

export const unresolvable = (reason: string): FilterFailure => ({ reasons: [reason], unresolvable: true });
export const resolvable = (reason: string): FilterFailure => ({ reasons: [reason], unresolvable: false });
