/** Configures a machine for dual-stack pods. */
import { readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ipRangeText } from '../../schemas/go/ip-address.js';
import { runExecutable } from './executables.js';
import { hasAddress, routes6Of } from './machine-routes.js';
import type { PodNetworkConfig } from './services/rule-table.js';
import { tryReadText } from '../../runtime/process/try-read.js';

const SETTINGS = '/proc/sys/net/ipv6/conf';

/** Also false if IPv6 is disabled on `lo`, which carries the Service route and the pods' gateway address. */
export function hasIpv6(): boolean {
  return tryReadText(path.join(SETTINGS, 'lo', 'disable_ipv6')).trim() === '0';
}

/** Idempotent. Throws if the machine has no IPv6. */
export async function prepareIpv6({ services, gateway }: PodNetworkConfig): Promise<void> {
  if (!hasIpv6()) throw new Error('the cluster is dual-stack, but IPv6 is disabled on this machine');
  await enableForwarding();
  const routes = routes6Of(await readFile('/proc/net/ipv6_route', 'utf8'));
  if (hasAddress(gateway) && routes.some(({ device, range }) => device === 'lo' && ipRangeText(range) === services))
    return;
  // A local route delivers Service traffic that no rule matches to the machine itself, which rejects it. With a plain
  // route to `lo`, as for IPv4, local processes could not open connections to Services.
  const commands = [
    `addr replace ${gateway}/128 dev lo nodad`,
    `route replace local ${services} dev lo src ${gateway}`,
  ];
  await runExecutable('ip', ['-6', '-batch', '-'], `${commands.join('\n')}\n`);
}

/**
 * Enables IPv6 forwarding. A forwarding machine ignores router advertisements and would lose its default route, so
 * accept_ra is first set to 2 on every interface that accepts them.
 */
async function enableForwarding(): Promise<void> {
  const setting = path.join(SETTINGS, 'all', 'forwarding');
  if ((await readFile(setting, 'utf8')).trim() === '1') return;
  for (const name of await readdir(SETTINGS)) {
    const acceptRaFile = path.join(SETTINGS, name, 'accept_ra');
    if ((await readFile(acceptRaFile, 'utf8').catch(() => '')).trim() === '1') await writeFile(acceptRaFile, '2');
  }
  await writeFile(setting, '1');
}
