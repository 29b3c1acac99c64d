/** The pod's hostname, /etc/hosts and resolver settings. */
import { dns1123Subdomain } from '../../schemas/meta/names.js';
import type { PodSpec } from '../../schemas/meta/object.js';
import { usesHostNetwork } from './networks.js';
import { slugOf } from '../../schemas/stacks/object-names.js';
import { nonEmpty, type ServiceScope } from './scope.js';

/** The kernel's limit. */
const HOSTNAME_LENGTH_MAX = 64;

function hostnameOf({ service: { hostname }, notices, at }: ServiceScope, isHost: boolean): Partial<PodSpec> {
  if (!hostname) return {};
  if (isHost) return notices.warn('not-applicable', at('hostname'), "uses the host's network") ?? {};
  if (hostname.includes('.') && hostname.length <= HOSTNAME_LENGTH_MAX && dns1123Subdomain(hostname).length === 0)
    return { hostnameOverride: hostname };
  if (slugOf(hostname) !== hostname) notices.warn('hostname', at('hostname'), slugOf(hostname));
  return { hostname: slugOf(hostname) };
}

/** Server-side apply allows one entry for each address. */
function hostAliasesOf({ service, facts, notices, at }: ServiceScope): PodSpec['hostAliases'] {
  const byAddress = new Map<string, string[]>();
  for (const entry of (service.extra_hosts ?? []).toSorted()) {
    const [host = '', given = ''] = entry.split('=');
    const address = given === 'host-gateway' ? facts.cluster?.hostAddress : given;
    if (address === undefined) notices.refuse('host-gateway', at('extra_hosts'));
    else byAddress.set(address, [...(byAddress.get(address) ?? []), host.toLowerCase()]);
  }
  return nonEmpty([...byAddress].map(([ip, hostnames]) => ({ ip, hostnames })));
}

function dnsConfigOf({ service }: ServiceScope): PodSpec['dnsConfig'] {
  const searches = nonEmpty(service.dns_search?.filter(Boolean).map((domain) => domain.toLowerCase()));
  const options = nonEmpty(
    service.dns_opt?.map((option) => {
      const [name, value] = option.split(':');
      return { name, value };
    }),
  );
  return searches || options ? { searches, options } : undefined;
}

export function podNetworkOf(scope: ServiceScope): Partial<PodSpec> {
  const isHost = usesHostNetwork(scope.project, scope.service);
  const { uts } = scope.service;
  if (uts && !isHost) scope.notices.refuse('shared-namespace', scope.at('uts'), 'host without network_mode: host');
  return {
    hostNetwork: isHost || undefined,
    ...hostnameOf(scope, isHost),
    hostAliases: hostAliasesOf(scope),
    dnsConfig: dnsConfigOf(scope),
  };
}
