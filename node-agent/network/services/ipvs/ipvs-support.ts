/** Detects the kernel's IPVS module. */
import { existsSync } from 'node:fs';
import { runProgram } from '../../machine-program.js';

/** What IPVS leads; only there while the kernel has it. */
export const SERVERS_FILE = '/proc/net/ip_vs';

/** It is a module, which nobody may have needed yet. */
export async function hasIpvs(): Promise<boolean> {
  if (!existsSync(SERVERS_FILE)) await runProgram('modprobe', ['ip_vs']).catch(() => undefined);
  return existsSync(SERVERS_FILE);
}
