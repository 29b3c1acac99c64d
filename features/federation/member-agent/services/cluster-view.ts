/** What multi-cluster Services read in the member. A member that has no exports or imports watches only one CRD. */
import { coveringRanges } from '../../../../node-agent/network/covering-ranges.js';
import {
  derivedNameOf,
  IMPORT_LABEL,
  SERVICE_EXPORT_TYPE,
  SERVICES_VERSION,
  serviceLimits,
} from '../../../../schemas/multicluster/multicluster-service.js';
import type { Manifest } from '../../../../schemas/federation/work.js';
import { containsIp, type IpRange, parseIp, parseIpRange } from '../../../../schemas/go/ip-address.js';
import type { EndpointSlice } from '../../../../schemas/kinds/networking/endpoint-slice.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import { keyOf, type KubeObject, type ObjectKey, type Service } from '../../../../schemas/meta/object.js';
import type { MemberApi, Selection } from '../member-api.js';
import { type NodeFacts, nodeFactsOf } from './gateway-objects.js';
import { WatchedObjects, type WatchOptions, withoutManagers } from './watched-objects.js';

export const kinds = {
  export: { apiVersion: SERVICES_VERSION, kind: 'ServiceExport' },
  import: { apiVersion: SERVICES_VERSION, kind: 'ServiceImport' },
  service: { apiVersion: 'v1', kind: 'Service' },
  slice: { apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice' },
} as const;

export const SERVICE_LABEL = 'kubernetes.io/service-name';

export interface ClusterListener {
  /** A Service, or an object that belongs to its export or import, has changed. */
  onService(key: ObjectKey): void;
  onNamespace(name: string): void;
  onNodes(): void;
  onPodAddress(address: string): void;
  /** The cluster serves ServiceExports. */
  onDefined(): void;
}

const definition: Selection = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  fieldSelector: `metadata.name=${SERVICE_EXPORT_TYPE}`,
};

/** Whether the agent has created the object. The label alone may be on a user's clone, which must not be pruned. */
export function isImported({ kind, metadata: { name, labels } }: KubeObject): boolean {
  const service = labels?.[IMPORT_LABEL];
  if (service === undefined) return false;
  return kind === kinds.import.kind ? name === service : name.split('.')[0] === derivedNameOf(service);
}

/** The key of the import that an object was created for, or else of its own Service. */
export const serviceKeyOf = ({ kind, metadata: { namespace, name, labels = {} } }: Manifest): ObjectKey =>
  keyOf(namespace, labels[IMPORT_LABEL] ?? (kind === kinds.slice.kind ? (labels[SERVICE_LABEL] ?? '') : name));

function podAddressesOf({ status }: KubeObject): string[] | undefined {
  const isOver = status?.phase === 'Succeeded' || status?.phase === 'Failed';
  return isOver ? undefined : (status?.podIPs as { ip: string }[] | undefined)?.map(({ ip }) => ip);
}

export class ClusterView {
  readonly definitions: WatchedObjects<true>;
  /** The UIDs of the namespaces that are not being deleted. */
  readonly namespaces: WatchedObjects<string>;
  readonly exports: WatchedObjects<KubeObject>;
  readonly imports: WatchedObjects<KubeObject>;
  readonly services: WatchedObjects<Service>;
  /** Grouped by the key of their Service or import. */
  readonly slices: WatchedObjects<EndpointSlice>;
  readonly nodes: WatchedObjects<NodeFacts>;
  readonly #pods: WatchedObjects<readonly string[]>;
  #podRanges: readonly IpRange[] | undefined;
  isLoaded = false;

  constructor(api: MemberApi, signal: AbortSignal, listener: ClusterListener) {
    const watch = <T>(selection: Selection, options: WatchOptions<T>) =>
      new WatchedObjects(api, signal, selection, options);
    const related = <T extends KubeObject>(selection: Selection) =>
      watch<T>(selection, {
        project: withoutManagers,
        groupsOf: (object) => [serviceKeyOf(object)],
        onChange: (_, ...states) => {
          const keys = states.flatMap((object) => (object ? [serviceKeyOf(object)] : []));
          for (const one of new Set(keys)) listener.onService(one);
        },
      });
    const core = (kind: string) => ({ apiVersion: 'v1', kind });
    this.definitions = watch<true>(definition, {
      project: ({ metadata }) => metadata.name === SERVICE_EXPORT_TYPE || undefined,
      onChange: () => listener.onDefined(),
    });
    this.namespaces = watch(core('Namespace'), {
      project: ({ metadata }) => (metadata.deletionTimestamp ? undefined : metadata.uid),
      onChange: (name) => listener.onNamespace(name),
    });
    this.exports = related(kinds.export);
    this.imports = related(kinds.import);
    this.services = related(kinds.service);
    this.slices = related(kinds.slice);
    this.nodes = watch(core('Node'), {
      project: nodeFactsOf,
      groupsOf: ({ addresses }) => addresses,
      onChange: (_, after, before) => {
        if (deepEqual(after, before)) return;
        this.#podRanges = undefined;
        listener.onNodes();
      },
    });
    this.#pods = watch<readonly string[]>(core('Pod'), {
      project: podAddressesOf,
      groupsOf: (addresses) => addresses,
      onChange: (_, after = [], before = []) => {
        if (!deepEqual(after, before)) for (const address of [...after, ...before]) listener.onPodAddress(address);
      },
    });
  }

  /** In a Troupe member, this installs the CRDs. */
  async loadTypes(): Promise<void> {
    await Promise.all([this.exports.load(), this.imports.load()]);
  }

  async loadAll(): Promise<void> {
    const others = [this.namespaces, this.services, this.slices, this.nodes, this.#pods];
    await Promise.all([this.loadTypes(), ...others.map((one) => one.load())]);
    this.isLoaded = true;
  }

  /** Whether any object of an import exists. */
  isImported(key: ObjectKey): boolean {
    return [this.imports, this.services, this.slices].some((objects) => objects.in(key).some(isImported));
  }

  /** Empty if the nodes name no ranges, as in a single-node Troupe cluster and with some network plugins. */
  get podRanges(): readonly IpRange[] {
    this.#podRanges ??= coveringRanges([...this.nodes.items.values()].flatMap(({ podRanges }) => podRanges))
      .slice(0, serviceLimits.podRangesMax)
      .map((range) => parseIpRange(range)!);
    return this.#podRanges;
  }

  /** Whether the address belongs to a pod or a node of this cluster. */
  isLocal(address: string): boolean {
    if (this.#pods.has(address) || this.nodes.has(address)) return true;
    const ip = parseIp(address);
    return ip !== undefined && this.podRanges.some((range) => containsIp(range, ip));
  }
}
