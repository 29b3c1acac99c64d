/** The ports through which an agent reaches its neighbors, their pods, and its site's local network. */
import type { NeighborItem, NeighborReport } from '../../schemas/sites/neighbors.js';

/** `no-runtime`: the agent runs, but does not know its pods, because its container runtime is down. */
export type OwnAnswer = NeighborReport | 'no-runtime';

/**
 * - `machine`: the kernel answered, but no agent with the neighbor's key did.
 * - `hung`: the kernel accepted the connection for an agent that did not read it.
 */
export type NeighborAnswer = OwnAnswer | 'machine' | 'hung' | 'silent';

/** How long a probe or `ask` waits for the neighbor's kernel. */
export const CONNECT_MS = 2_000;
/** How long `ask` waits in all. Allows for a busy agent. */
export const EXCHANGE_MS = 4_000;

export interface NeighborLink {
  /** Only these nodes can be asked, and get an answer. `from` replaces the machine's address as this node's own. */
  setNeighbors(neighbors: ReadonlyMap<string, NeighborItem>, from?: string): void;
  /** Idempotent. Rejects if the port is unavailable. */
  listen(answer: (asker: string) => OwnAnswer): Promise<void>;
  /** Never rejects. */
  ask(node: string): Promise<NeighborAnswer>;
  close(): void;
}

export interface TcpTarget {
  readonly address: string;
  readonly port: number;
}

/**
 * - `answers`: a process sent something or closed the connection.
 * - `hangs`: only the kernel accepted the connection.
 * - `refuses`: nothing listens there.
 * - `silent`: says little, because a NetworkPolicy may drop the probe.
 */
export type PodAnswer = 'answers' | 'hangs' | 'refuses' | 'silent';

/** Neither method rejects. */
export interface TcpProbes {
  /** Whether a kernel accepts or refuses a connection. */
  reaches(target: TcpTarget): Promise<boolean>;
  probePod(target: TcpTarget): Promise<PodAnswer>;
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
