/** Stops the sandboxes whose addresses the node has lost. Their pods' workers then create new ones. */
import { parseIp, parseIpRange, containsIp } from '../../../schemas/go/ip-address.js';
import type { ContainerRuntime } from '../../containers/container-runtime.js';

/** Idempotent. */
export async function stopSandboxesIn(
  runtime: Pick<ContainerRuntime, 'list' | 'stopSandbox'>,
  text: string,
): Promise<void> {
  const range = parseIpRange(text)!;
  const isInRange = (address: string): boolean => containsIp(range, parseIp(address)!);
  for (const { id, running, ips } of (await runtime.list()).sandboxes)
    if (running && ips.some(isInRange)) await runtime.stopSandbox(id);
}
