/**
 * Leases the store port: the kernel forwards it to Redis until a timeout, unless the lease is renewed. It takes the
 * place of the store's virtual IP on networks that deliver packets only to the machines' own addresses.
 *
 * A renewal has two steps, so that no delay can extend the lease. The first gives the kernel a ticket that soon
 * expires. The second, taken only if the first was in time, opens the port only while that ticket lasts.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { VirtualIps } from './virtual-ips.js';

/**
 * The port closes at most `ticketMs + openMs` after a renewal's deadline. That must be less than a virtual IP can
 * last: `addressLeaseMs + kernelLateMs` in failover-timings.ts.
 */
export const portLeaseTimings = { ticketMs: 250, openMs: 1_500 } as const;

/** A block expires, so that a failover manager that is frozen or has lost etcd keeps no client from the next primary. */
export const BLOCK_MS = 2_000;

/** The port for the kernel's rules. Each step has taken effect when it resolves. */
export interface PortGate {
  /** Replaces the rules, with the port closed. */
  install(): Promise<void>;
  /** Resolves with false if the rules are missing. */
  issueTicket(): Promise<boolean>;
  /** Opens the port for `openMs`. Resolves with false if the ticket has expired, or the rules are missing. */
  redeemTicket(): Promise<boolean>;
  /**
   * Resets this machine's requests to another node's store port for `BLOCK_MS`, or ends that. Resolves with false if the
   * rules are missing.
   */
  setBlocked(machine: string, isBlocked: boolean): Promise<boolean>;
}

export class PortLease {
  constructor(
    private readonly gate: PortGate,
    private readonly ports: { readonly clock: Pick<Clock, 'monotonic'>; readonly logger: Logger },
  ) {}

  /** Does nothing after `untilMs` (monotonic time). Resolves with whether the lease was renewed. */
  async renew(untilMs: number): Promise<boolean> {
    const { clock } = this.ports;
    if (!(await this.gate.issueTicket())) {
      await this.#restoreRules();
      return false;
    }
    if (clock.monotonic() > untilMs) return false;
    return this.gate.redeemTicket();
  }

  /** Resolves when the port is closed. */
  release(): Promise<void> {
    return this.gate.install();
  }

  /** The lease of a paused virtual machine does not run out, so the other nodes keep their own clients from it. */
  async directClients(primary: string | undefined, peers: readonly string[]): Promise<void> {
    const direct = async (): Promise<boolean> =>
      (await Promise.all(peers.map((peer) => this.gate.setBlocked(peer, peer !== primary)))).every(Boolean);
    if (await direct()) return;
    await this.#restoreRules();
    if (!(await direct())) throw new Error('the nftables rules of the store port were removed again');
  }

  #restoreRules(): Promise<void> {
    this.ports.logger.warn({}, 'the nftables rules of the store port were removed, which closes it: restoring them');
    return this.gate.install();
  }
}

export const withStorePort = (addresses: VirtualIps, lease: PortLease): VirtualIps => ({
  renew: (name, untilMs) => (name === 'store' ? lease.renew(untilMs) : addresses.renew(name, untilMs)),
  release: (name) => (name === 'store' ? lease.release() : addresses.release(name)),
  directClients: (primary, peers) => lease.directClients(primary, peers),
});
