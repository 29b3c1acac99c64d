/** Finds most mistakes in the flags of a start of `troupe up` before the running cluster stops. */
import { networkInterfaces } from 'node:os';
import { checkSettings } from '../../../fleet/settings/check-settings.js';
import { embedFiles } from '../../../fleet/settings/setting-files.js';
import { settingCatalog } from '../../../fleet/settings/setting-flags.js';
import type { SettingFlags } from '../../../schemas/fleet/settings.js';
import { parseIp } from '../../../schemas/go/ip-address.js';
import { pickFlags } from '../../flags/up/flag-values.js';

/** Throws a one-line Error. A fleet restricts the audit log's path, so that is not checked. */
export async function checkFlags(flags: SettingFlags): Promise<void> {
  const checked = pickFlags(flags, (flag) => settingCatalog().has(flag) && flag !== '--audit-log-path');
  await checkSettings(embedFiles(checked), checked);
}

/** The cluster would start, but its ingress proxy could not listen. */
export function assertOwnEdgeAddress(flags: SettingFlags): void {
  const address = flags['--edge-address']?.[0] ?? '';
  const wanted = parseIp(address);
  if (!wanted || wanted.value === 0n || address.startsWith('127.')) return;
  const own = Object.values(networkInterfaces()).flatMap((list = []) => list.map((one) => parseIp(one.address)));
  if (own.some((ip) => ip?.family === wanted.family && ip.value === wanted.value)) return;
  throw new Error(`--edge-address ${address} is not an address of this machine: use one that is, or 0.0.0.0 for all`);
}
