/** Detects the kernel's IPVS module. */
import { existsSync } from 'node:fs';
import { runExecutable } from '../../executables.js';

/** Lists the virtual servers. Exists only while the IPVS module is loaded. */
export const SERVERS_FILE = '/proc/net/ip_vs';

/** Tries to load the module if it is not loaded yet. */
export async function hasIpvs(): Promise<boolean> {
  if (!existsSync(SERVERS_FILE)) await runExecutable('modprobe', ['ip_vs']).catch(() => undefined);
  return existsSync(SERVERS_FILE);
}
