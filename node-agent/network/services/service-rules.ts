/** The port for forwarding a machine's connections from frontends to endpoints. Calls must not overlap. */
import type { Frontend } from '../../../networking/services/frontends.js';

export interface ServiceRules {
  /** Loads all frontends, replacing a previous agent's rules without breaking connections. Idempotent. */
  load(frontends: readonly Frontend[]): Promise<void>;
  /** Applies changes after `load`. `frontends` were added or modified; `gone` were removed. */
  change(frontends: readonly Frontend[], gone: readonly Frontend[]): Promise<void>;
  /** Sets the addresses of the cluster's pods that are on Docker's bridge. */
  setBridged(addresses: ReadonlySet<string>): Promise<void>;
  /** Sets the cluster's pod ranges on other machines. */
  setRemotePodRanges(ranges: ReadonlySet<string>): Promise<void>;
  /** Sets the addresses of the nodes that may use VXLAN. */
  setMachines(addresses: ReadonlySet<string>): Promise<void>;
  /** Repairs external changes, since some tools flush all of a machine's rules. */
  check(): Promise<void>;
  /** Releases resources and leaves the rules in place. */
  close(): void;
}
