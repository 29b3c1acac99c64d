/** What the agent tells of the machine that it runs on. */
import { readFileSync, statfsSync } from 'node:fs';
import { machineAddress } from '../process/machine-address.js';

/** What tells this machine, and this run of it, from others; as far as they are told. */
export const machineIds = () => ({
  machineId: textIn('/etc/machine-id'),
  systemUuid: textIn('/sys/class/dmi/id/product_uuid'),
  bootId: textIn('/proc/sys/kernel/random/boot_id'),
});

function textIn(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8').trim() || undefined;
  } catch {
    return undefined;
  }
}

/** As a kubelet tells it. */
export function diskOf(folder: string): string {
  const { bsize, blocks } = statfsSync(folder);
  return `${Math.floor((bsize * blocks) / 1_024)}Ki`;
}

/** A pod of one container costs 26 MB besides what runs in it; half the memory may go there. Never below Kubernetes' 110; a bridge ends at 1,023. */
export function podsMaxOf(memoryBytes: number): number {
  return Math.min(500, Math.max(110, Math.floor(memoryBytes / 2 / (26 * 1_024 * 1_024))));
}

export function addressesOf(nodeName: string) {
  return [
    { type: 'InternalIP', address: machineAddress() ?? '127.0.0.1' },
    { type: 'Hostname', address: nodeName },
  ];
}
