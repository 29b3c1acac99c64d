/** Builds the kubelet's Service environment variables, for applications that do not use DNS. Pure. */
import type { Pod } from '../../schemas/meta/object.js';
import type { ServiceItem } from '../../schemas/messages/service-feeds.js';

export interface ApiService {
  readonly host: string;
  readonly port: number;
}

const nameOf = (text: string): string => text.replaceAll('-', '_').toUpperCase();

/**
 * Returns the variables of all Services with a cluster IP in the pod's namespace, unless `enableServiceLinks` is false.
 * `services` is keyed by `namespace/name`.
 */
export function linkVariables(
  { metadata, spec }: Pod,
  services: ReadonlyMap<string, ServiceItem>,
): Map<string, string> {
  const variables = new Map<string, string>();
  if (spec.enableServiceLinks === false) return variables;
  const prefix = `${metadata.namespace}/`;
  for (const [key, service] of services)
    if (key.startsWith(prefix)) addVariables(variables, key.slice(prefix.length), service);
  return variables;
}

/** Cached so that all containers share the same strings. */
const apiVariablesCache = new WeakMap<ApiService, ReadonlyMap<string, string>>();

/** Returns the variables of the `kubernetes` Service, which every pod gets. */
export function apiVariables(service: ApiService | undefined): ReadonlyMap<string, string> {
  const made = service && apiVariablesCache.get(service);
  if (made) return made;
  const variables = new Map<string, string>();
  if (!service) return variables;
  apiVariablesCache.set(service, variables);
  const { host, port } = service;
  addVariables(variables, 'kubernetes', { clusterIPs: [host], ports: [{ name: 'https', protocol: 'TCP', port }] });
  return variables;
}

function addVariables(
  variables: Map<string, string>,
  service: string,
  { clusterIPs: [address], ports }: Pick<ServiceItem, 'clusterIPs' | 'ports'>,
): void {
  const [first] = ports;
  if (address === undefined || !first) return;
  const name = nameOf(service);
  const urlOf = (protocol: string, port: number) =>
    `${protocol.toLowerCase()}://${address.includes(':') ? `[${address}]` : address}:${port}`;
  variables.set(`${name}_SERVICE_HOST`, address);
  variables.set(`${name}_SERVICE_PORT`, String(first.port));
  variables.set(`${name}_PORT`, urlOf(first.protocol, first.port));
  for (const { name: portName, protocol, port } of ports) {
    if (portName) variables.set(`${name}_SERVICE_PORT_${nameOf(portName)}`, String(port));
    const link = `${name}_PORT_${port}_${protocol}`;
    variables.set(link, urlOf(protocol, port));
    variables.set(`${link}_PROTO`, protocol.toLowerCase());
    variables.set(`${link}_PORT`, String(port));
    variables.set(`${link}_ADDR`, address);
  }
}
