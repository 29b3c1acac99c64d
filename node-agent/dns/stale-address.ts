/** Removes the standby DNS server and the DNS address that an agent has left on the machine. */
import { loadDnsAddress } from './saved-address.js';
import { OwnServer } from './own-server.js';
import { callHolderIfAny } from './standby/earlier-holder.js';

/**
 * Call this only after the agent of this data directory has exited. An address on which something listens now belongs
 * to another cluster and stays.
 */
export async function removeStaleDnsAddress(dataDirectory: string): Promise<void> {
  await callHolderIfAny(dataDirectory, 'stop');
  const address = await loadDnsAddress(dataDirectory);
  if (address === undefined) return;
  try {
    const server = await OwnServer.start(address, async () => undefined);
    await server.stop();
  } catch {
    // The address is in use, or cannot be added on this machine.
  }
}
