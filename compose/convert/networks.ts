/** Turns Compose networks into pod labels and NetworkPolicies. */
import type { INetworkPolicyPeer, INetworkPolicyPort } from '../../schemas/api/networking-v1.js';
import { MEMBER, networkLabel, sharedNetworkLabel } from '../../schemas/stacks/stack-labels.js';
import type { LoadedProject, Network, Project, Service } from '../project.js';
import type { Manifest } from './conversion.js';
import { uniqueName } from '../../schemas/stacks/object-names.js';
import {
  convertLabels,
  entryOf,
  manifestOf,
  projectScopeOf,
  selectorOf,
  type ServiceScope,
  sortedEntries,
} from './scope.js';

export interface Membership {
  /** The network's key in the file. */
  readonly key: string;
  readonly network: Network;
  /** The key of the label that members have. */
  readonly label: string;
  /** Whether other stacks can join. */
  readonly isShared: boolean;
  readonly aliases: readonly string[];
}

/** Docker's default bridge. A space keeps its key apart from those of the file. */
const BRIDGE = 'default bridge';

/** Swarm files join the host's network as an external network named `host`. */
export const usesHostNetwork = (project: Project, service: Service): boolean =>
  service.network_mode === 'host' ||
  Object.keys(service.networks ?? {}).some((key) => {
    const network = entryOf(project.networks, key);
    return network?.external === true && network.name === 'host';
  });

/** Makes each network with a `name` attachable, since the name may equal its default and then not show the intent. */
export function withNamedNetworksShared({ project, isWritten }: LoadedProject): Project {
  const networks = Object.entries(project.networks ?? {}).map(([key, network]): [string, Network] => [
    key,
    isWritten(['networks', key, 'name']) ? { ...network, attachable: true } : network,
  ]);
  return { ...project, networks: Object.fromEntries(networks) };
}

export function membershipsOf(project: Project, service: Service): Membership[] {
  if (usesHostNetwork(project, service)) return [];
  if (service.network_mode === 'bridge' || service.network_mode === 'default')
    return [{ key: BRIDGE, network: { name: BRIDGE }, label: networkLabel(BRIDGE), isShared: false, aliases: [] }];
  return sortedEntries(service.networks).map(([key, joined]) => {
    const network = entryOf(project.networks, key) ?? { name: `${project.name}_${key}` };
    const isShared = Boolean(network.external || network.attachable);
    const label = isShared ? sharedNetworkLabel(network.name) : networkLabel(key);
    return { key, network, label, isShared, aliases: joined?.aliases ?? [] };
  });
}

/** Whether the service can reach nothing but its networks' members. Docker publishes no ports of such a service. */
export const isConfined = ({ project, service }: ServiceScope): boolean =>
  !usesHostNetwork(project, service) && membershipsOf(project, service).every(({ network }) => network.internal);

export const membershipLabels = (memberships: readonly Membership[]): Record<string, string> =>
  Object.fromEntries(memberships.map(({ label }) => [label, MEMBER]));

function peersOf({ label, isShared }: Membership): INetworkPolicyPeer[] {
  const selector = { matchLabels: { [label]: MEMBER } };
  return [{ podSelector: selector }, ...(isShared ? [{ podSelector: selector, namespaceSelector: selector }] : [])];
}

function checkNetwork({ notices }: ServiceScope, { key, network }: Membership): void {
  const path = ['networks', key];
  if (network.driver && !['bridge', 'overlay', 'default'].includes(network.driver))
    notices.refuse('network-driver', [...path, 'driver'], network.driver);
  if (network.enable_ipv4 === false) notices.refuse('network-driver', [...path, 'enable_ipv4'], 'IPv6-only networks');
  if (network.enable_ipv6) notices.warn('network-option', [...path, 'enable_ipv6']);
  if (network.external && network.name.endsWith('_default')) notices.warn('private-network', path, network.name);
}

function networkPolicy(scope: ServiceScope, membership: Membership): Manifest {
  const { key, network, label } = membership;
  const spec = {
    podSelector: { matchLabels: { [label]: MEMBER } },
    policyTypes: ['Ingress'],
    ingress: [{ from: peersOf(membership) }],
  };
  const own = convertLabels(scope, network.labels, ['networks', key, 'labels']);
  return manifestOf(projectScopeOf(scope), 'NetworkPolicy', `network.${uniqueName(key)}`, { spec }, own);
}

/** The built-in DNS server is always reachable; CoreDNS is not. */
const CLUSTER_DNS = {
  to: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'kube-system' } } }],
  ports: [
    { port: 53, protocol: 'UDP' },
    { port: 53, protocol: 'TCP' },
  ],
};

/** Returns the policies of the service's networks, and its own if it has `openPorts` or is confined. */
export function policiesOf(scope: ServiceScope, openPorts: readonly INetworkPolicyPort[]): Manifest[] {
  const { project, service, notices } = scope;
  const { network_mode: mode } = service;
  if (mode && !['host', 'none', 'bridge', 'default'].includes(mode))
    notices.refuse('shared-namespace', scope.at('network_mode'), mode);
  const memberships = membershipsOf(project, service);
  for (const membership of memberships) checkNetwork(scope, membership);
  const policies = memberships.map((membership) => networkPolicy(scope, membership));

  const egress = memberships.length > 0 ? [{ to: memberships.flatMap(peersOf) }, CLUSTER_DNS] : undefined;
  const rules = isConfined(scope)
    ? { policyTypes: ['Ingress', 'Egress'], egress }
    : openPorts.length > 0 && { policyTypes: ['Ingress'], ingress: [{ ports: openPorts }] };
  if (!rules) return policies;
  const spec = { podSelector: { matchLabels: selectorOf(scope) }, ...rules };
  return [...policies, manifestOf(scope, 'NetworkPolicy', `service.${scope.objectName}`, { spec })];
}
