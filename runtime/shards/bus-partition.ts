/**
 * Notices that the bus has split, as when a NATS server loses its routes: a host then reaches its own server, but hears
 * only some of the hosts that hold a lease. The larger side keeps the shards, or of two halves the one with the first name.
 */
import { hosts as limits } from '../../schemas/limits.js';
import { hostOf } from '../snapshots/incarnation.js';
import type { HostLeases } from './host-leases.js';

/** Longer than NATS servers take to restore their routes after a restart. */
const UNHEARD_MS = 4_000;

/** All times are the host's running time, because messages wait in the socket while it stalls. */
export class BusPartition {
  /** By live host: when it was last heard, or when this host began to listen for it. */
  readonly #heardMs = new Map<string, number>();
  #isOnLosingSide = false;

  constructor(
    private readonly host: string,
    private readonly leases: Pick<HostLeases, 'markDisconnected' | 'listDisconnected'>,
    private readonly runningMs: () => number,
  ) {}

  get isOnLosingSide(): boolean {
    return this.#isOnLosingSide;
  }

  recordHeard(host: string): void {
    this.#heardMs.set(host, this.runningMs());
  }

  /** Call while this host's own connection is down or behind, which explains any silence. */
  reset(): void {
    this.#heardMs.clear();
    this.#isOnLosingSide = false;
  }

  /** `incarnation` is empty while this host has no lease. It then waits until it hears a host that has one. */
  async check(incarnation: string, live: readonly string[]): Promise<void> {
    const hosts = [...new Set(live.map(hostOf))].sort();
    const unheard = this.#findUnheard(hosts, incarnation === '' && this.#isOnLosingSide);
    if (unheard.length === 0) this.#isOnLosingSide = false;
    else if (incarnation === '') this.#isOnLosingSide = unheard.length === hosts.length;
    else this.#isOnLosingSide = isLosing(hosts, await this.#selectRunning(unheard, incarnation));
  }

  /** A new host gets time to announce itself, unless this one `hasLost` its lease to a split that may still last. */
  #findUnheard(hosts: readonly string[], hasLost: boolean): string[] {
    for (const host of this.#heardMs.keys()) if (!hosts.includes(host)) this.#heardMs.delete(host);
    const sinceMs = hasLost ? Number.NEGATIVE_INFINITY : this.runningMs();
    for (const host of hosts) if (!this.#heardMs.has(host)) this.#heardMs.set(host, sinceMs);
    return hosts.filter((host) => host !== this.host && this.runningMs() - this.#heardMs.get(host)! > UNHEARD_MS);
  }

  /** A stalled host is silent too. One on another side records in the store that it misses a host, as this one does. */
  async #selectRunning(unheard: readonly string[], incarnation: string): Promise<string[]> {
    await this.leases.markDisconnected(incarnation, limits.leaseTtlMs, 'hosts');
    const running = (await this.leases.listDisconnected('hosts')).map(hostOf);
    return unheard.filter((host) => running.includes(host));
  }
}

/** `hosts` is sorted, and includes the `others`. */
function isLosing(hosts: readonly string[], others: readonly string[]): boolean {
  const own = hosts.length - others.length;
  return own < others.length || (own === others.length && others.includes(hosts[0]!));
}
