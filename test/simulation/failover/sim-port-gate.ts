/** The kernel's side of a leased store port. Its timeouts run even while the failover manager is frozen. */
import { BLOCK_MS, type PortGate, portLeaseTimings } from '../../../fleet/failover/port-lease.js';
import type { SimNet } from './sim-net.js';

/** `kernel` runs one system call. */
export function simPortGate(machine: string, net: SimNet, kernel: <T>(act: () => T) => Promise<T>): PortGate {
  return {
    install: () =>
      kernel(() => {
        net.flush(machine);
        net.withRules.add(machine);
      }),
    issueTicket: () =>
      kernel(() => {
        if (net.withRules.has(machine)) net.hold('ticket', machine, portLeaseTimings.ticketMs);
        return net.withRules.has(machine);
      }),
    redeemTicket: () =>
      kernel(() => {
        if (net.has('ticket', machine)) net.openPort(machine, portLeaseTimings.openMs);
        return net.has('ticket', machine);
      }),
    setBlocked: (peer, isBlocked) =>
      kernel(() => {
        if (net.withRules.has(machine)) net.hold(`block-${peer}`, machine, isBlocked ? BLOCK_MS : 0);
        return net.withRules.has(machine);
      }),
  };
}
