/** The port for enforcing network policies on a machine. Calls must not overlap. */
import type { PolicyItem } from '../../../networking/policies/policy-feed.js';
import type { PodPolicies } from '../../../networking/policies/node-rules.js';

/** An address of a pod on this machine. */
export interface HeldAddress {
  readonly uid: string;
  readonly address: string;
  /** Applies while the items do not list the pod. */
  readonly fallback?: PodPolicies;
}

export interface PolicyRules {
  /** Whether the kernel has rules, such as those of the previous agent. */
  exist(): Promise<boolean>;
  /** Loads the complete state, replacing any rules of a previous agent. Idempotent. */
  load(items: ReadonlyMap<string, PolicyItem>, held: readonly HeldAddress[]): Promise<void>;
  /**
   * Applies changes after `load`, and repairs external modifications of the rules. `keys` identifies the items that may
   * have changed.
   */
  change(items: ReadonlyMap<string, PolicyItem>, keys: Iterable<string>, held: readonly HeldAddress[]): Promise<void>;
  /** Removes all policy rules. Idempotent. */
  clear(): Promise<void>;
  /** Releases resources and leaves the rules in place. */
  close(): void;
}
