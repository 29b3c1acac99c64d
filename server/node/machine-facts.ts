/** Facts about this machine that the agent reports in the Node's status. */
import { statfsSync } from 'node:fs';
import { tryReadText } from '../../runtime/process/try-read.js';

/** The IDs of this machine and of the current boot, where they are readable. */
export const machineIds = () => ({
  machineId: textIn('/etc/machine-id'),
  systemUuid: textIn('/sys/class/dmi/id/product_uuid'),
  bootId: textIn('/proc/sys/kernel/random/boot_id'),
});

/** Only the initial user namespace maps all user IDs. */
export const isInUserNamespace = (): boolean =>
  !/^0\s+0\s+4294967295$/.test(textIn('/proc/self/uid_map') ?? '0 0 4294967295');

function textIn(file: string): string | undefined {
  return tryReadText(file).trim() || undefined;
}

/** Returns the file system's size, formatted as the kubelet reports it. */
export function diskOf(directory: string): string {
  const { bsize, blocks } = statfsSync(directory);
  return `${Math.floor((bsize * blocks) / 1_024)}Ki`;
}

/**
 * A single-container pod has 26 MB of overhead, and half the memory may go to that. The result is at least Kubernetes'
 * default of 110, and well below a bridge's limit of 1,023 ports.
 */
export function podsMaxOf(memoryBytes: number): number {
  return Math.min(500, Math.max(110, Math.floor(memoryBytes / 2 / (26 * 1_024 * 1_024))));
}

export function addressesOf(nodeName: string, address: string) {
  return [
    { type: 'InternalIP', address },
    { type: 'Hostname', address: nodeName },
  ];
}
