/** Adds to a copy what follows from data that it does not keep: the keys of ConfigMaps, and manual endpoints. */
import { type ClusterClient, ServerError } from '../../client/cluster-client.js';
import { pathOf } from '../../client/resource-types.js';
import type { IEndpoint } from '../../schemas/api/discovery-v1.js';
import { kindByType } from '../../schemas/kind-registry.js';
import { keyOf, keyOfObject, type KubeObject, type Pod, type Service } from '../../schemas/meta/object.js';
import { hasFinished } from '../../schemas/workloads/drain-rules.js';
import {
  type ClusterCopy,
  ENDPOINT_PODS,
  hasManualEndpoints,
  MISSING_KEYS,
  objectsOf,
  requiredEntries,
} from '../../simulator/rehearsal/model/cluster-copy.js';
import { listObjects } from './list-objects.js';
import { annotate } from './sanitizer.js';

const JSON_TYPE = 'application/json';
const MANUAL_SLICES = { labelSelector: 'endpointslice.kubernetes.io/managed-by!=endpointslice-controller.k8s.io' };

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

/** A copy does not keep addresses. A pod on the host's network is skipped, because it has those of its node. */
export function recordAddresses(podByAddress: Map<string, string>, pod: Pod): void {
  if (pod.spec.hostNetwork || hasFinished(pod)) return;
  for (const { ip } of pod.status?.podIPs ?? []) if (ip) podByAddress.set(ip, keyOfObject(pod));
}

/** Kubernetes does not update the endpoints of a Service without a selector when their pods move. */
export async function markManualEndpoints(
  client: ClusterClient,
  copy: ClusterCopy,
  podByAddress: ReadonlyMap<string, string>,
): Promise<void> {
  const services = objectsOf<Service>(copy, 'services').filter(hasManualEndpoints);
  if (services.length === 0) return;
  const pods = new Map(services.map((service) => [keyOfObject(service), new Set<string>()]));
  const where = pathOf(kindByType('endpointslices.discovery.k8s.io')!, undefined);
  try {
    for await (const slice of listObjects(client, where, JSON_TYPE, MANUAL_SLICES)) {
      const { namespace, labels } = slice.metadata;
      const ofService = pods.get(keyOf(namespace, labels?.['kubernetes.io/service-name'] ?? ''));
      const addresses = ((slice['endpoints'] ?? []) as IEndpoint[]).flatMap((endpoint) => endpoint.addresses);
      for (const pod of addresses.flatMap((address) => podByAddress.get(address) ?? [])) ofService?.add(pod);
    }
  } catch (error) {
    // A Service without the annotation is a doubt.
    if (error instanceof ServerError && error.status.code === 403) return;
    throw error;
  }
  for (const service of services)
    annotate(service, { [ENDPOINT_PODS]: [...pods.get(keyOfObject(service))!].join(',') });
}
