/** Reads the facts of a trace. What a user of one namespace may not read is left out. */
import { hasExternalNetwork } from '../../schemas/addresses/pod-ranges.js';
import type { EndpointSlice } from '../../schemas/kinds/networking/endpoint-slice.js';
import type { KubeObject, Node, Pod, Service } from '../../schemas/meta/object.js';
import type { NetworkPolicy } from '../policies/compile-policy.js';
import { delegatesPolicies, enforcesPolicies } from '../policies/enforcement.js';
import type { NetworkStatus } from '../services/network-status.js';
import { takenPortsOf } from '../services/node-network-condition.js';
import { type ApiReader, FORBIDDEN, ignoreCodes, NOT_FOUND, type ReadQuery } from './api-reader.js';
import type { ServiceReference } from './service-reference.js';
import { isSelected, type ServiceFacts, type TracedPolicies, type TraceFacts } from './trace-facts.js';
import { readFaults } from './trace-faults.js';

/** Pods that a Service does not select serve only to suggest a fix, so a sample is enough. */
const OTHER_PODS_MAX = '1000';
const SIMULATED = 'simulated://';

const list = async <T>(reader: ApiReader, path: string, query?: ReadQuery): Promise<readonly T[]> =>
  (await reader.get<{ readonly items: readonly T[] }>(path, query)).items;

const ifReadable = <T>(reader: ApiReader, response: Promise<T>): Promise<T | undefined> =>
  ignoreCodes(reader, [FORBIDDEN, NOT_FOUND], response);

/** `client` must be scheduled. Throws the reader's errors. */
export async function readTraceFacts(
  reader: ApiReader,
  client: Pod,
  target: ServiceReference,
  nowMs: number,
): Promise<TraceFacts> {
  const [from, to] = [client.metadata.namespace ?? '', target.namespace];
  const policiesIn = (namespace: string) =>
    list<NetworkPolicy>(reader, `/apis/networking.k8s.io/v1/namespaces/${namespace}/networkpolicies`);
  const [facts, node, ofClient, ofPods] = await Promise.all([
    readServiceFacts(reader, target, nowMs),
    readNode(reader, client, `${to}/${target.name}`),
    policiesIn(from),
    from === to ? [] : policiesIn(to),
  ]);
  const { service, pods } = facts;
  const fieldSelector = `metadata.name=${target.name}`;
  const similar = service ? [] : await ifReadable(reader, list<Service>(reader, '/api/v1/services', { fieldSelector }));
  const selected = pods.filter(({ metadata }) => isSelected(service, metadata.labels));
  const others = selected.filter(({ metadata }) => metadata.uid !== client.metadata.uid);
  return {
    ...facts,
    client,
    target,
    otherNamespaces: (similar ?? []).map(({ metadata }) => metadata.namespace ?? ''),
    ...node,
    faults: await readFaults(reader, [client, ...others], nowMs),
    policies: await readPolicies(reader, [...ofClient, ...ofPods], [from, to], [client, ...selected]),
  };
}

/** Throws the reader's errors. */
export async function readServiceFacts(
  reader: ApiReader,
  { namespace, name }: ServiceReference,
  nowMs: number,
): Promise<ServiceFacts> {
  const labelSelector = `kubernetes.io/service-name=${name}`;
  const [service, slices] = await Promise.all([
    ignoreCodes(reader, [NOT_FOUND], reader.get<Service>(`/api/v1/namespaces/${namespace}/services/${name}`)),
    list<EndpointSlice>(reader, `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`, { labelSelector }),
  ]);
  return { service, slices, pods: service ? await readPods(reader, service) : [], nowMs };
}

async function readPods(reader: ApiReader, { metadata, spec }: Service): Promise<readonly Pod[]> {
  const path = `/api/v1/namespaces/${metadata.namespace}/pods`;
  const labelSelector = Object.entries(spec?.selector ?? {})
    .map(([key, value]) => `${key}=${value}`)
    .join(',');
  // A Service without a selector may have any pod as an endpoint.
  if (labelSelector === '') return list<Pod>(reader, path);
  const selected = await list<Pod>(reader, path, { labelSelector });
  return selected.length > 0 ? selected : list<Pod>(reader, path, { limit: OTHER_PODS_MAX });
}

async function readNode(reader: ApiReader, pod: Pod, service: string): Promise<Pick<TraceFacts, 'node' | 'nodeGap'>> {
  if (pod.status?.containerStatuses?.some(({ containerID }) => containerID?.startsWith(SIMULATED)))
    return { nodeGap: 'simulated' };
  const name = pod.spec.nodeName ?? '';
  try {
    return { node: await reader.get<NetworkStatus>(`/api/v1/nodes/${encodeURIComponent(name)}/network`, { service }) };
  } catch (error) {
    if (reader.codeOf(error) === FORBIDDEN) return { nodeGap: 'forbidden' };
    if (reader.codeOf(error) !== NOT_FOUND) throw error;
    const node = await readNodeObject(reader, name);
    if (isSimulated(node)) return { nodeGap: 'simulated' };
    return node && hasExternalNetwork(node) && !takenPortsOf(node) ? { nodeGap: 'external' } : {};
  }
}

const readNodeObject = (reader: ApiReader, name: string) =>
  ifReadable(reader, reader.get<Node>(`/api/v1/nodes/${encodeURIComponent(name)}`));

const isSimulated = (node: Node | undefined): boolean =>
  node?.status?.nodeInfo?.containerRuntimeVersion.startsWith(SIMULATED) ?? false;

export async function isSimulatedNode(reader: ApiReader, name: string): Promise<boolean> {
  return isSimulated(await readNodeObject(reader, name));
}

/** `pods` are the pods on both sides. A node that cannot be read is assumed to enforce policies. */
async function readPolicies(
  reader: ApiReader,
  policies: readonly NetworkPolicy[],
  namespaceNames: readonly string[],
  pods: readonly Pod[],
): Promise<TracedPolicies> {
  if (policies.length === 0) return { policies, namespaces: new Map(), ignoredAt: [] };
  const read = async (plural: string, names: readonly string[], ignored: readonly number[]) => {
    const objects = [...new Set(names)].map((name) =>
      ignoreCodes(reader, ignored, reader.get<KubeObject>(`/api/v1/${plural}/${name}`)),
    );
    return (await Promise.all(objects)).filter((object) => object !== undefined);
  };
  const nodeNames = pods.flatMap(({ spec }) => spec?.nodeName ?? []);
  const [namespaces, nodes] = await Promise.all([
    read('namespaces', namespaceNames, [NOT_FOUND]),
    read('nodes', nodeNames, [FORBIDDEN, NOT_FOUND]),
  ]);
  return {
    policies,
    namespaces: new Map(namespaces.map(({ metadata }) => [metadata.name, metadata.labels ?? {}])),
    delegatedAt: nodes.filter(delegatesPolicies).map(({ metadata }) => metadata.name),
    ignoredAt: nodes
      .filter((node) => !enforcesPolicies(node) && !delegatesPolicies(node))
      .map(({ metadata }) => metadata.name),
  };
}
