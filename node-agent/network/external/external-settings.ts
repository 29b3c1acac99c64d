/** The address, route and sysctls that Troupe needs on a machine whose pods a CNI plug-in connects. */
import { hash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { type ExternalNetworkChoice, usesTroupeRules } from '../../../networking/services/network-plugin.js';
import { ipRangeText } from '../../../schemas/go/ip-address.js';
import { textOf } from '../../cgroups/cgroup-tree.js';
import { runExecutable } from '../executables.js';
import { hasAddress, machineRoutes } from '../machine-routes.js';

const BRIDGE_FILTERS = ['iptables', 'ip6tables'].map((name) => `/proc/sys/net/bridge/bridge-nf-call-${name}`);

/**
 * Returns the address at which pods reach the node's API listener and ingress proxy. It is outside the pod CIDR, which
 * belongs to the plug-in, in a range that is reserved for benchmarks (RFC 2544). An endpoint may not be link-local.
 */
export function externalGatewayOf(clusterId: string): string {
  const [third = 0, fourth = 0] = hash('sha1', clusterId, 'buffer');
  return `198.18.${128 + (third % 128)}.${1 + (fourth % 254)}`;
}

export const areBridgesFiltered = (): boolean => BRIDGE_FILTERS.every((file) => textOf(file) === '1');

/** Makes traffic between two pods on a bridge pass the node's rules. `areBridgesFiltered` shows a failure. */
async function filterBridges(): Promise<void> {
  for (const file of BRIDGE_FILTERS) if (textOf(file) === '0') await writeFile(file, '1').catch(() => {});
}

/** Call before `ensureExternalSettings`. `areBridgesFiltered` shows a failure. */
export async function loadBridgeFilter(choice: ExternalNetworkChoice): Promise<void> {
  if (usesTroupeRules(choice) && textOf(BRIDGE_FILTERS[0]!) === undefined)
    await runExecutable('modprobe', ['br_netfilter']).catch(() => {});
}

/** Idempotent, and starts no process if nothing is missing. */
export async function ensureExternalSettings(
  { gateway, services }: { readonly gateway: string; readonly services: string },
  choice: ExternalNetworkChoice,
): Promise<void> {
  if (usesTroupeRules(choice)) await filterBridges();
  // With the scope of the host, the kernel never picks it as the source of a packet to a pod.
  if (!hasAddress(gateway))
    await runExecutable('ip', ['addr', 'replace', `${gateway}/32`, 'dev', 'lo', 'scope', 'host']);
  if (choice.services === 'external') return;
  const routes = await machineRoutes();
  if (!routes.some(({ device, range }) => device === 'lo' && ipRangeText(range) === services))
    await runExecutable('ip', ['route', 'replace', services, 'dev', 'lo']);
}
