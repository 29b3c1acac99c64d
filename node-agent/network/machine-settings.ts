/**
 * The addresses, routes and sysctls that pods need on the machine. Network managers and `sysctl --system` remove what
 * they did not configure, so these are checked periodically. A check that finds nothing to do starts no process.
 */
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { ipRangeText } from '../../schemas/go/ip-address.js';
import { runExecutable } from './executables.js';
import { hasAddress, machineRoutes } from './machine-routes.js';
import type { RuleTableConfig } from './services/rule-table.js';

const FORWARDING = '/proc/sys/net/ipv4/ip_forward';
const INTERFACE_SETTINGS = '/proc/sys/net/ipv4/conf';
const CLOSE_WAIT = '/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_close_wait';
/** By default, a half-closed connection loses its address translation after a silent minute. kube-proxy sets an hour. */
const CLOSE_WAIT_SECONDS = { byDefault: '60', wanted: '3600' };

/** Idempotent. Throws if the machine lacks IPv6 and `six` is set. */
export async function ensureMachineSettings({ gateway, services, six }: RuleTableConfig): Promise<void> {
  if ((await readFile(FORWARDING, 'utf8')).trim() !== '1') await writeFile(FORWARDING, '1');
  // The file appears with the kernel's module. An administrator's own value stays.
  if ((await readFile(CLOSE_WAIT, 'utf8').catch(() => '')).trim() === CLOSE_WAIT_SECONDS.byDefault)
    await writeFile(CLOSE_WAIT, CLOSE_WAIT_SECONDS.wanted).catch(() => undefined);
  // The route to `lo` lets local processes open connections to Services, and keeps traffic that no rule matches from
  // leaving the machine.
  const isRouted = (await machineRoutes()).some(
    ({ device, range }) => device === 'lo' && ipRangeText(range) === services,
  );
  const commands = [`addr replace ${gateway}/32 dev lo`, `route replace ${services} dev lo`];
  if (!isRouted || !hasAddress(gateway)) await runExecutable('ip', ['-batch', '-'], `${commands.join('\n')}\n`);
  if (six) await (await import('./ipv6-machine.js')).prepareIpv6(six);
}

/**
 * Without reverse-path filtering, a pod could send with another pod's address. The loose mode, which systemd sets on
 * every new interface, is enough: the kernel treats it as strict on an interface that has no IPv4 address.
 */
export async function ensureSourceValidation(interfacePrefix: string): Promise<void> {
  for (const name of await readdir(INTERFACE_SETTINGS)) {
    if (!name.startsWith(interfacePrefix)) continue;
    const file = `${INTERFACE_SETTINGS}/${name}/rp_filter`;
    // The interface disappears when its pod terminates.
    if ((await readFile(file, 'utf8').catch(() => '')).trim() === '0')
      await writeFile(file, '1').catch(() => undefined);
  }
}
