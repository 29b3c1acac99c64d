/** Forwards host ports (`hostPort`) to sandboxes whose network the runtime does not manage. */
import type { PortMapping } from './container-runtime.js';

export interface OpenPorts {
  /** The sandbox's addresses, one per IP family. */
  readonly addresses: readonly string[];
  readonly ports: readonly PortMapping[];
}

export interface HostPorts {
  /** Rejects if a host process uses one of the ports or the port cannot be opened. */
  assertFree(ports: readonly PortMapping[]): Promise<void>;
  /** Idempotent. Takes effect at the next `apply`. */
  open(sandbox: string, ports: OpenPorts): void;
  /** Idempotent. Takes effect at the next `apply`. Returns false if the sandbox had no ports. */
  close(sandbox: string): boolean;
  /** Replaces all host port rules, so it must first be called only once all sandboxes are known. */
  apply(): Promise<void>;
}
