/** The manifests of one import: its ServiceImport, its derived Service and their EndpointSlices. Pure. */
import { AGENT_NAMESPACE } from '../../../../schemas/federation/membership.js';
import type { MergedService } from '../../../../schemas/multicluster/merge-exports.js';
import {
  derivedNameOf,
  type ExportedPort,
  IMPORT_LABEL,
  SERVICE_NAME_LABEL,
  SOURCE_CLUSTER_LABEL,
} from '../../../../schemas/multicluster/multicluster-service.js';
import type { Manifest } from '../../../../schemas/federation/work.js';
import { type ObjectKey, type Service, splitKey } from '../../../../schemas/meta/object.js';
import { kinds, SERVICE_LABEL } from './cluster-view.js';
import { sliceManager } from './gateway-objects.js';

export interface ImportedSlice {
  readonly cluster: string;
  /** Unique within the cluster. */
  readonly id: string;
  readonly addressType: string;
  readonly ports: readonly ExportedPort[];
  readonly endpoints: readonly object[];
}

const wirePorts = (ports: readonly ExportedPort[]) =>
  ports.map(({ name, ...port }) => ({ ...(name && { name }), ...port }));

export class ImportObjects {
  readonly #name: string;
  readonly #namespace: string | undefined;

  /** The agent's namespace owns the objects, so that they are deleted when the member leaves the federation. */
  constructor(
    key: ObjectKey,
    private readonly merged: MergedService,
    private readonly ownerUid: string | undefined,
  ) {
    ({ name: this.#name, namespace: this.#namespace } = splitKey(key));
  }

  service(): Manifest {
    const { type, ports } = this.merged;
    // Gateways have only an IPv4 address.
    const own = type === 'Headless' ? { clusterIP: 'None' } : { ipFamilies: ['IPv4'], ...this.#routing() };
    const metadata = this.#metadata(derivedNameOf(this.#name), { [SERVICE_NAME_LABEL]: this.#name });
    return { ...kinds.service, metadata, spec: { type: 'ClusterIP', ports: wirePorts(ports), ...own } };
  }

  serviceImport(derived: Service | undefined): Manifest {
    const { type, ports, ipFamilies, labels, annotations } = this.merged;
    const ips = derived?.spec?.clusterIPs ?? [];
    const addresses =
      type === 'Headless' ? { ipFamilies } : ips.length > 0 && { ips, ipFamilies: derived?.spec?.ipFamilies };
    const metadata = { ...this.#metadata(this.#name, labels), ...(annotations && { annotations }) };
    return { ...kinds.import, metadata, spec: { type, ports: wirePorts(ports), ...addresses, ...this.#routing() } };
  }

  slice({ cluster, id, addressType, ports, endpoints }: ImportedSlice): Manifest {
    const derived = derivedNameOf(this.#name);
    const labels = { [SERVICE_LABEL]: derived, [SERVICE_NAME_LABEL]: this.#name, [SOURCE_CLUSTER_LABEL]: cluster };
    const metadata = this.#metadata(`${derived}.${cluster}.${id}`, { ...labels, ...sliceManager });
    return { ...kinds.slice, metadata, addressType, ports, endpoints };
  }

  #routing(): object {
    const { affinitySeconds: timeoutSeconds, internalTrafficPolicy, trafficDistribution } = this.merged;
    return {
      sessionAffinity: timeoutSeconds ? 'ClientIP' : 'None',
      ...(timeoutSeconds && { sessionAffinityConfig: { clientIP: { timeoutSeconds } } }),
      ...(internalTrafficPolicy && { internalTrafficPolicy }),
      ...(trafficDistribution && { trafficDistribution }),
    };
  }

  #metadata(name: string, labels: Readonly<Record<string, string>> = {}): Manifest['metadata'] {
    const uid = this.ownerUid;
    return {
      name,
      namespace: this.#namespace,
      labels: { ...labels, [IMPORT_LABEL]: this.#name },
      ...(uid && { ownerReferences: [{ apiVersion: 'v1', kind: 'Namespace', name: AGENT_NAMESPACE, uid }] }),
    };
  }
}
