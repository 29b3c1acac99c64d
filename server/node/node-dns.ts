/** Starts cluster DNS on this node. If the agent cannot run it, pods use the machine's resolver. */
import type { NodeDns } from '../../node-agent/dns/node-dns.js';
import type { UpstreamChoice } from '../../node-agent/dns/upstream-servers.js';
import { dnsAddress } from '../../schemas/kinds/core/dns-service-objects.js';
import { apiServiceOf } from '../../schemas/addresses/service-ranges.js';
import type { MachineDependencies } from './machine.js';

export const CLUSTER_DOMAIN = 'cluster.local';

/** With `external`, the node runs no DNS server, and the pods behind kube-system/kube-dns answer. */
export type DnsChoice = 'node' | 'external';

/** Returns the kube-dns Service's address. If Services are not routed, prints a warning and returns undefined. */
export async function externalDnsAddress(deps: MachineDependencies, hasNetwork: boolean): Promise<string | undefined> {
  if (!hasNetwork) {
    deps.progress.print('Cluster DNS is disabled: --dns external requires Service routing (--network on, as root).');
    return undefined;
  }
  await (await import('../../node-agent/dns/stale-address.js')).removeStaleDnsAddress(deps.dataDirectory);
  return dnsAddress(apiServiceOf(deps.serviceRange).host);
}

/** Returns undefined without root, which is needed to add an address. */
export async function openNodeDns(
  deps: MachineDependencies,
  upstream: UpstreamChoice | undefined,
): Promise<NodeDns | undefined> {
  if (process.geteuid?.() !== 0) return undefined;
  const { NodeDns } = await import('../../node-agent/dns/node-dns.js');
  try {
    return await NodeDns.open({
      ...deps,
      domain: CLUSTER_DOMAIN,
      address: dnsAddress(apiServiceOf(deps.serviceRange).host),
      upstream,
    });
  } catch (error) {
    deps.progress.print(`Cluster DNS is disabled: ${(error as Error).message}.`);
    return undefined;
  }
}
