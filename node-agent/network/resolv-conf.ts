/** Computes a pod's resolver settings from its dnsPolicy and dnsConfig, and renders resolv.conf. Pure. */
import type { Pod } from '../../schemas/meta/object.js';

export interface DnsSettings {
  readonly servers: readonly string[];
  readonly searches: readonly string[];
  readonly options: readonly string[];
}

/** The cluster's DNS settings. Without cluster DNS, pods use the machine's resolver. */
export interface ClusterDns {
  readonly servers: readonly string[];
  readonly domain: string;
}

/** `omitted` holds the kubelet's warnings for entries that exceed the limits of resolv.conf. */
export interface PodDns extends DnsSettings {
  readonly omitted: readonly string[];
}

const SERVERS_MAX = 3;
const SEARCHES_MAX = 32;
const SEARCH_LINE_CHARACTERS_MAX = 2_048;
/** A longer search domain can crash resolvers. */
const DOMAIN_CHARACTERS_MAX = 253;

export function dnsOf(pod: Pod, host: DnsSettings, cluster: ClusterDns | undefined): PodDns {
  const config = pod.spec.dnsConfig;
  const base = baseOf(pod, host, cluster);
  const wanted = config ? unique([...base.servers, ...(config.nameservers ?? [])]) : base.servers;
  const searches = config ? unique([...base.searches, ...(config.searches ?? [])]) : base.searches;
  const servers = wanted.slice(0, SERVERS_MAX);
  const fitting = fittingSearches(searches);
  const options = (config?.options ?? []).map(({ name = '', value }) => (value ? `${name}:${value}` : name));
  const omitted = [
    ...(servers.length < wanted.length ? [omission('Nameserver limits', 'nameservers', 'nameserver', servers)] : []),
    ...(fitting.length < searches.length ? [omission('Search Line limits', 'search paths', 'search', fitting)] : []),
  ];
  return { servers, searches: fitting, options: mergeOptions(base.options, options), omitted };
}

const omission = (limits: string, what: string, line: string, applied: readonly string[]): string =>
  `${limits} were exceeded, some ${what} have been omitted, the applied ${line} line is: ${applied.join(' ')}`;

function fittingSearches(searches: readonly string[]): string[] {
  const fitting = searches.slice(0, SEARCHES_MAX).filter((domain) => domain.length <= DOMAIN_CHARACTERS_MAX);
  while (fitting.join(' ').length > SEARCH_LINE_CHARACTERS_MAX) fitting.pop();
  return fitting;
}

/** Whether the pod looks up names in the cluster first. */
export function wantsClusterDns({ spec }: Pod): boolean {
  const { dnsPolicy = 'ClusterFirst', hostNetwork = false } = spec;
  return dnsPolicy === 'ClusterFirstWithHostNet' || (dnsPolicy === 'ClusterFirst' && !hostNetwork);
}

function baseOf(pod: Pod, host: DnsSettings, cluster: ClusterDns | undefined): DnsSettings {
  if (pod.spec.dnsPolicy === 'None') return { servers: [], searches: [], options: [] };
  if (!cluster || !wantsClusterDns(pod)) return host;
  const { domain } = cluster;
  return {
    servers: cluster.servers,
    searches: unique([`${pod.metadata.namespace}.svc.${domain}`, `svc.${domain}`, domain, ...host.searches]),
    options: ['ndots:5'],
  };
}

/** A later option of the same name replaces the earlier. */
function mergeOptions(base: readonly string[], more: readonly string[]): string[] {
  const byName = new Map<string, string>();
  for (const option of [...base, ...more]) byName.set(option.split(':')[0]!, option);
  return [...byName.values()];
}

const unique = (values: readonly string[]): string[] => [...new Set(values)];

export function resolvConf({ servers, searches, options }: DnsSettings): string {
  const lines = servers.map((server) => `nameserver ${server}`);
  if (searches.length > 0) lines.unshift(`search ${searches.join(' ')}`);
  if (options.length > 0) lines.push(`options ${options.join(' ')}`);
  return lines.length > 0 ? `${lines.join('\n')}\n` : '';
}
