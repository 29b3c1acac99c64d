/** Stands in for servers and virtual IPs that do not exist yet, while another machine tests whether it reaches them. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { LeasedAddresses } from '../../../node-agent/network/leased-addresses/leased-addresses.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { interfaceOf } from '../../state/own-address.js';
import type { Destination } from './needed-ports.js';
import { PROBE_MAX_MS } from './probe-ports.js';

/** The kernel removes a virtual IP after this time, in case this process is killed. */
const HOLD_MAX_MS = 2 * PROBE_MAX_MS;

/** Accepts and closes connections during `work`. Rejects with one line if a port is in use. */
export async function whileListening<T>(destinations: readonly Destination[], work: () => Promise<T>): Promise<T> {
  const servers = destinations.map(() => createServer((socket) => socket.destroy()));
  try {
    for (const [index, { address, port, purpose }] of destinations.entries())
      await once(servers[index]!.listen(port, address), 'listening').catch((error: NodeJS.ErrnoException) => {
        throw new Error(
          `cannot listen at ${address}, port ${port} (${purpose}): ${error.code}. Find the process that uses it with \`ss -ltnp sport = :${port}\``,
        );
      });
    return await work();
  } finally {
    for (const server of servers) server.close();
  }
}

/** Holds the virtual IPs during `work`, on the interface that has `ownAddress`. Needs root, unless there are none. */
export async function whileHolding<T>(
  virtualIps: readonly Destination[],
  ownAddress: string,
  ports: { readonly clock: Clock; readonly logger: Logger },
  work: () => Promise<T>,
): Promise<T> {
  if (virtualIps.length === 0) return work();
  const leases = new LeasedAddresses(ports);
  const addresses = virtualIps.map(({ address }) => ({ address, interface: interfaceOf(ownAddress) }));
  try {
    for (const address of addresses) await leases.hold(address, ports.clock.monotonic() + HOLD_MAX_MS);
    return await work();
  } finally {
    await Promise.allSettled(addresses.map((address) => leases.releaseAddress(address)));
    leases.close();
  }
}
