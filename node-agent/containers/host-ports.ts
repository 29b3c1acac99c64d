/** Ports of the machine that lead to sandboxes (`hostPort`), for a runtime that lets others join these to the network. */
import type { PortMapping } from './container-runtime.js';

export interface OpenPorts {
  /** The sandbox's own, one of each family. */
  readonly addresses: readonly string[];
  readonly ports: readonly PortMapping[];
}

export interface HostPorts {
  /** Rejects where a program of the machine has one of them, or it can't be opened. */
  assertFree(ports: readonly PortMapping[]): Promise<void>;
  /** Repeatable. Nothing happens until `apply`. */
  open(sandbox: string, ports: OpenPorts): void;
  /** The same. False where it had none. */
  close(sandbox: string): boolean;
  /** The machine has these ports, and no others: so it is first called when all sandboxes are known. */
  apply(): Promise<void>;
}
