/** Removes the DNS address that a killed agent left on the machine. An agent that stops cleanly removes it itself. */
import { loadDnsAddress } from './saved-address.js';
import { OwnServer } from './own-server.js';

/**
 * Call this only after the agent of this data directory has exited. An address on which something listens now belongs
 * to another cluster and stays.
 */
export async function removeStaleDnsAddress(dataDirectory: string): Promise<void> {
  const address = await loadDnsAddress(dataDirectory);
  if (address === undefined) return;
  try {
    const server = await OwnServer.start(address, async () => undefined);
    await server.stop();
  } catch {
    // The address is in use, or cannot be added on this machine.
  }
}
