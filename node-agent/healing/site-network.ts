/** The port through which an agent uses its site's local network. */
import type { NeighborItem, NeighborReport } from '../../schemas/sites/neighbors.js';

/** `machine`: the kernel answered, but no agent with the neighbor's key sent a report. */
export type NeighborAnswer = NeighborReport | 'machine' | 'silent';

/** How long `ask` waits for the neighbor's kernel. */
export const CONNECT_MS = 2_000;

export interface NeighborLink {
  /** Only these nodes can be asked, and get an answer. */
  setNeighbors(neighbors: ReadonlyMap<string, NeighborItem>): void;
  /** Idempotent. Rejects if the port is unavailable. */
  listen(report: (asker: string) => NeighborReport | undefined): Promise<void>;
  /** Never rejects. */
  ask(node: string): Promise<NeighborAnswer>;
  close(): void;
}

export interface AddressHolder {
  /** Returns why this machine must not hold the address, if so. */
  findObstacle(ip: string): string | undefined;
  /** Whether the machine still has the address, also from an earlier agent. */
  isAssigned(ip: string): boolean;
  /** Whether some machine answers at the address. Never rejects. */
  isInUse(ip: string): Promise<boolean>;
  /** The address expires by itself at this monotonic time. Rejects with one line. */
  hold(ip: string, untilMs: number): Promise<void>;
  release(ip: string): Promise<void>;
  close(): void;
}
