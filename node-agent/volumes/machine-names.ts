/** Reads the machine's name resolution settings: resolv.conf and /etc/hosts. */
import { readFile } from 'node:fs/promises';
import { type DnsSettings, isOnlyLoopback, parseResolvConf, reachable } from './resolv-conf.js';

/** systemd-resolved lists its upstream servers here, and only its own stub in /etc/resolv.conf. */
const RESOLVED_CONF = '/run/systemd/resolve/resolv.conf';

/** Returns the machine's DNS settings, limited to servers that pods can reach. */
export async function machineDns(): Promise<DnsSettings> {
  const own = parseResolvConf(await readFile('/etc/resolv.conf', 'utf8').catch(() => ''));
  if (!isOnlyLoopback(own)) return reachable(own);
  const behind = await readFile(RESOLVED_CONF, 'utf8').catch(() => undefined);
  return reachable(behind === undefined ? own : parseResolvConf(behind));
}

export const machineHosts = (): Promise<string> => readFile('/etc/hosts', 'utf8').catch(() => '');
