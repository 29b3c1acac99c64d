/** The port to whatever leads a machine's connections from fronts to their ends. Calls follow each other: none begins before the last one's answer. */
import type { Frontend } from '../../../networking/services/frontends.js';

export interface ServiceRules {
  /** All that there is: replaces what an earlier agent has left, while connections go on. Repeatable. */
  load(fronts: readonly Frontend[]): Promise<void>;
  /** After `load`. `fronts` are new or others than before; `gone` are no more. */
  change(fronts: readonly Frontend[], gone: readonly Frontend[]): Promise<void>;
  /** Addresses of the cluster's pods that Docker has numbered. */
  setBridged(addresses: ReadonlySet<string>): Promise<void>;
  /** Ranges of the cluster's pods on other machines. */
  setElsewhere(ranges: ReadonlySet<string>): Promise<void>;
  /** Puts right what others may have done: some clear all rules of a machine. */
  check(): Promise<void>;
  /** The rules stay. */
  end(): void;
}
