/** Adds to a copy what follows from data that it does not keep: the keys of ConfigMaps, and manual endpoints. */
import { type ClusterClient, ServerError } from '../../../../client/cluster-client.js';
import { pathOf } from '../../../../client/resource-types.js';
import { kindByType } from '../../../../schemas/kind-registry.js';
import { keyOfObject, type KubeObject, type Pod, type Service } from '../../../../schemas/meta/object.js';
import {
  type ClusterCopy,
  ENDPOINT_NODES,
  MISSING_KEYS,
  objectsOf,
  requiredEntries,
} from '../../../../simulator/rehearsal/model/cluster-copy.js';
import { listObjects } from './list-objects.js';
import { annotate } from './sanitizer.js';

const JSON_TYPE = 'application/json';
const API_SERVICE = 'default/kubernetes';

export const keysOf = (object: KubeObject): string[] =>
  ['data', 'binaryData', 'stringData'].flatMap((field) => Object.keys(object[field] ?? {}));

/** A running pod keeps a key that was removed after its start, but its replacement needs it. */
export async function markMissingKeys(client: ClusterClient, copy: ClusterCopy): Promise<void> {
  const needed = Map.groupBy(objectsOf(copy, 'pods').flatMap(requiredEntries), ({ source }) => source);
  for (const copied of objectsOf(copy, 'configmaps')) {
    const entries = needed.get(`ConfigMap ${keyOfObject(copied)}`);
    if (!entries) continue;
    const { namespace, name } = copied.metadata;
    const where = pathOf(kindByType('configmaps')!, namespace);
    for await (const whole of listObjects(client, where, JSON_TYPE, { fieldSelector: `metadata.name=${name}` })) {
      const keys = new Set(keysOf(whole));
      const missing = new Set(entries.map(({ key }) => key).filter((key) => !keys.has(key)));
      if (missing.size > 0) annotate(copied, { [MISSING_KEYS]: [...missing].join(',') });
    }
  }
}

/** Records the addresses of a pod, which a copy does not keep. One on the host's network has that of its node. */
export function recordAddresses(nodeByAddress: Map<string, string>, { spec, status }: Pod): void {
  if (!spec.nodeName || spec.hostNetwork) return;
  for (const { ip } of status?.podIPs ?? []) if (ip) nodeByAddress.set(ip, spec.nodeName);
}

/** Kubernetes does not update the endpoints of a Service without a selector when their pods move. */
export async function markManualEndpoints(
  client: ClusterClient,
  copy: ClusterCopy,
  nodeByAddress: ReadonlyMap<string, string>,
): Promise<void> {
  for (const service of objectsOf<Service>(copy, 'services')) {
    const { selector = {}, type } = service.spec ?? {};
    if (Object.keys(selector).length > 0 || type === 'ExternalName' || keyOfObject(service) === API_SERVICE) continue;
    const addresses = await listAddresses(client, service);
    const nodes = new Set(addresses?.flatMap((it) => nodeByAddress.get(it) ?? []) ?? listNodesNear(service, copy));
    if (nodes.size > 0) annotate(service, { [ENDPOINT_NODES]: [...nodes].join(',') });
  }
}

/** Any pod of its namespace may be an endpoint of a Service whose EndpointSlices are unknown. */
function listNodesNear({ metadata }: Service, copy: ClusterCopy): string[] {
  const pods = objectsOf<Pod>(copy, 'pods').filter((pod) => pod.metadata.namespace === metadata.namespace);
  return pods.flatMap(({ spec }) => spec.nodeName ?? []);
}

/** Returns undefined if the user may not list EndpointSlices. */
async function listAddresses(client: ClusterClient, { metadata }: Service): Promise<string[] | undefined> {
  const where = pathOf(kindByType('endpointslices.discovery.k8s.io')!, metadata.namespace);
  const labelSelector = `kubernetes.io/service-name=${metadata.name}`;
  const addresses: string[] = [];
  try {
    for await (const slice of listObjects(client, where, JSON_TYPE, { labelSelector }))
      for (const endpoint of slice['endpoints'] ?? []) addresses.push(...endpoint.addresses);
  } catch (error) {
    if (error instanceof ServerError && error.status.code === 403) return undefined;
    throw error;
  }
  return addresses;
}
