/** The port to whatever holds back what policies forbid on a machine. Calls follow each other. */
import type { PolicyItem } from '../../../networking/policies/policy-feed.js';
import type { PodPolicies } from '../../../networking/policies/node-rules.js';

/** An address that a pod has on this machine. */
export interface HeldAddress {
  readonly uid: string;
  readonly address: string;
  /** Applies while the items do not list the pod. */
  readonly fallback?: PodPolicies;
}

export interface PolicyRules {
  /** Whether the kernel has rules, such as those of the previous agent. */
  exist(): Promise<boolean>;
  /** All that there is, in place of what an earlier agent has left. Repeatable. */
  load(items: ReadonlyMap<string, PolicyItem>, held: readonly HeldAddress[]): Promise<void>;
  /** After `load`; also puts right what others have done to the rules. `keys`: of the items that may be others now. */
  change(items: ReadonlyMap<string, PolicyItem>, keys: Iterable<string>, held: readonly HeldAddress[]): Promise<void>;
  /** Nothing is held back any more. Repeatable. */
  clear(): Promise<void>;
  /** The rules stay. */
  end(): void;
}
