/** Reads from the cluster everything needed to trace one connection. */
import type { EndpointSlice } from '../../../schemas/kinds/networking/endpoint-slice.js';
import { containsLabels } from '../../../schemas/meta/label-selector.js';
import type { KubeObject, Pod, Service } from '../../../schemas/meta/object.js';
import type { ServiceEndpoint } from '../../../networking/services/choose-endpoints.js';
import type { NetworkStatus } from '../../../networking/services/network-status.js';
import { enforcesPolicies } from '../../../networking/policies/enforcement.js';
import type { NetworkPolicy } from '../../../networking/policies/compile-policy.js';
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import type { ServiceReference } from './service-reference.js';
import type { KnownPolicies } from './policy-verdict.js';

export interface TraceFacts {
  readonly client: Pod;
  readonly target: ServiceReference;
  readonly service?: Service | undefined;
  /** Other namespaces that have a Service of this name, if it was not found. */
  readonly otherNamespaces: readonly string[];
  readonly slices: readonly EndpointSlice[];
  /** The pods in the Service's namespace. */
  readonly pods: readonly Pod[];
  /** The network status of the client's node. Undefined if that node does not route Service addresses. */
  readonly node?: NetworkStatus | undefined;
  readonly policies: TracedPolicies;
}

/** The policies in the client's and the Service's namespaces. */
interface TracedPolicies extends KnownPolicies {
  /** Those nodes of the client and the backend pods that do not enforce NetworkPolicies. */
  readonly ignoredAt: readonly string[];
}

/** Turns a 404 into undefined. */
export async function ignoreNotFound<T>(response: Promise<T>): Promise<T | undefined> {
  try {
    return await response;
  } catch (error) {
    if (error instanceof ServerError && error.status.code === 404) return undefined;
    throw error;
  }
}

export async function fetchTraceFacts(
  client: ClusterClient,
  pod: Pod,
  reference: ServiceReference,
): Promise<TraceFacts> {
  const [from, to] = [pod.metadata.namespace ?? '', reference.namespace];
  const list = async <T>(path: string, query?: Readonly<Record<string, string>>) =>
    (await client.get<{ readonly items: readonly T[] }>(path, query)).items;
  const policiesIn = (namespace: string) =>
    list<NetworkPolicy>(`/apis/networking.k8s.io/v1/namespaces/${namespace}/networkpolicies`);
  const labelSelector = `kubernetes.io/service-name=${reference.name}`;
  const [service, slices, pods, node, ofClient, ofPods] = await Promise.all([
    ignoreNotFound(client.get<Service>(`/api/v1/namespaces/${to}/services/${reference.name}`)),
    list<EndpointSlice>(`/apis/discovery.k8s.io/v1/namespaces/${to}/endpointslices`, { labelSelector }),
    list<Pod>(`/api/v1/namespaces/${to}/pods`),
    fetchNetworkStatus(client, pod.spec?.nodeName ?? '', { service: `${to}/${reference.name}` }),
    policiesIn(from),
    from === to ? [] : policiesIn(to),
  ]);
  const similar = service
    ? []
    : await list<Service>('/api/v1/services', { fieldSelector: `metadata.name=${reference.name}` });
  const selected = pods.filter(({ metadata }) => isSelected(service, metadata.labels));
  return {
    client: pod,
    target: reference,
    service,
    otherNamespaces: similar.map(({ metadata }) => metadata.namespace ?? ''),
    slices,
    pods,
    node,
    policies: await fetchPolicies(client, [...ofClient, ...ofPods], [from, to], [pod, ...selected]),
  };
}

/** `pods` are the pods on both sides. If there are no policies, nothing more is read. */
async function fetchPolicies(
  client: ClusterClient,
  policies: readonly NetworkPolicy[],
  namespaces: readonly string[],
  pods: readonly Pod[],
): Promise<TracedPolicies> {
  if (policies.length === 0) return { policies, namespaces: new Map(), ignoredAt: [] };
  const read = async (plural: string, names: readonly string[]) => {
    const objects = [...new Set(names)].map((name) =>
      ignoreNotFound(client.get<KubeObject>(`/api/v1/${plural}/${name}`)),
    );
    return (await Promise.all(objects)).filter((object) => object !== undefined);
  };
  const nodeNames = pods.flatMap(({ spec }) => spec?.nodeName ?? []);
  const [places, nodes] = await Promise.all([read('namespaces', namespaces), read('nodes', nodeNames)]);
  return {
    policies,
    namespaces: new Map(places.map(({ metadata }) => [metadata.name, metadata.labels ?? {}])),
    ignoredAt: nodes.filter((node) => !enforcesPolicies(node)).map(({ metadata }) => metadata.name),
  };
}

/** Considers only running pods, because a terminated pod's address may have been reused. */
export const podWith = ({ pods }: TraceFacts, address: string): Pod | undefined =>
  pods.find(
    ({ status }) =>
      status?.phase === 'Running' && (status.podIP === address || status.podIPs?.some(({ ip }) => ip === address)),
  );

/** Formats `db-0 (10.200.0.3:5432)`, or just the address if no pod has it. */
export function endpointText(facts: TraceFacts, { address, port }: ServiceEndpoint): string {
  const pod = podWith(facts, address);
  return pod ? `${pod.metadata.name} (${address}:${port})` : `${address}:${port}`;
}

/** A Service without a selector selects no pods. */
export const isSelected = (service: Service | undefined, labels: Pod['metadata']['labels']): boolean =>
  Object.keys(service?.spec?.selector ?? {}).length > 0 && containsLabels(service?.spec?.selector, labels);

/** Fetches a node's network status. */
export function fetchNetworkStatus(
  client: ClusterClient,
  node: string,
  query: Readonly<Record<string, string | undefined>>,
): Promise<NetworkStatus | undefined> {
  return ignoreNotFound(client.get<NetworkStatus>(`/api/v1/nodes/${encodeURIComponent(node)}/proxy/network`, query));
}
