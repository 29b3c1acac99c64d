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

/** The port for the kernel's rules. Each step has taken effect when it resolves. */
export interface PortGate {
  /** Replaces the rules, with the port closed. */
  install(): Promise<void>;
  /** Resolves with false if the rules are missing. */
  issueTicket(): Promise<boolean>;
  /** Opens the port for `openMs`. Resolves with false if the ticket has expired, or the rules are missing. */
  redeemTicket(): Promise<boolean>;
}

export class PortLease {
  constructor(
    private readonly gate: PortGate,
    private readonly ports: { readonly clock: Pick<Clock, 'monotonic'>; readonly logger: Logger },
  ) {}

  /** Does nothing after `untilMs` (monotonic time). Resolves with whether the lease was renewed. */
  async renew(untilMs: number): Promise<boolean> {
    const { clock, logger } = this.ports;
    if (!(await this.gate.issueTicket())) {
      logger.warn(
        {},
        'the nftables rules of the store port were removed, so clients were disconnected: restoring them',
      );
      await this.gate.install();
      return false;
    }
    if (clock.monotonic() > untilMs) return false;
    return this.gate.redeemTicket();
  }

  /** Resolves when the port is closed. */
  release(): Promise<void> {
    return this.gate.install();
  }
}

export const withStorePort = (addresses: VirtualIps, lease: PortLease): VirtualIps => ({
  renew: (name, untilMs) => (name === 'store' ? lease.renew(untilMs) : addresses.renew(name, untilMs)),
  release: (name) => (name === 'store' ? lease.release() : addresses.release(name)),
});
