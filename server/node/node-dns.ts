/** Opens the cluster's DNS on this machine, where its agent can have it: others say what is missing, and their pods use the machine's own. */
import type { NodeDns } from '../../node-agent/dns/node-dns.js';
import type { UpstreamChoice } from '../../node-agent/dns/upstream-servers.js';
import type { DockerAddress } from '../../node-agent/containers/docker-address.js';
import { dnsAddress } from '../../schemas/kinds/core/dns-service-objects.js';
import { apiServiceOf } from '../../schemas/addresses/service-ranges.js';
import type { MachineParts } from './machine.js';

export const CLUSTER_DOMAIN = 'cluster.local';

/** `external`: the node has no server, and the pods behind kube-system/kube-dns answer. */
export type DnsChoice = 'node' | 'external';

/** What pods are told where others answer: the Service's address. Undefined where it leads nowhere; then one line has said so. */
export async function externalDnsAddress(parts: MachineParts, hasNetwork: boolean): Promise<string | undefined> {
  if (!hasNetwork) {
    parts.progress.say(
      "Pods don't find Services by name: --dns external takes addresses of Services that lead to pods.",
    );
    return undefined;
  }
  await (await import('../../node-agent/dns/left-address.js')).removeLeftAddress(parts.dataFolder);
  return dnsAddress(apiServiceOf(parts.serviceRange).host);
}

/** An engine that is reached by the network may have its pods on another machine, and an agent that isn't root may add no address. */
export async function openNodeDns(
  docker: DockerAddress,
  parts: MachineParts,
  upstream: UpstreamChoice | undefined,
): Promise<NodeDns | undefined> {
  if (!('socketPath' in docker) || process.geteuid?.() !== 0) return undefined;
  const { NodeDns } = await import('../../node-agent/dns/node-dns.js');
  try {
    return await NodeDns.open({
      ...parts,
      domain: CLUSTER_DOMAIN,
      address: dnsAddress(apiServiceOf(parts.serviceRange).host),
      upstream,
    });
  } catch (error) {
    parts.progress.say(`Pods don't find Services by name: ${(error as Error).message}.`);
    return undefined;
  }
}
