/** Decides which endpoints each exporting cluster contributes to an import. Pure. */
import { type ClusterExport, isSamePort, type MergedService } from '../../../../schemas/multicluster/merge-exports.js';
import type { ExportedPort } from '../../../../schemas/multicluster/multicluster-service.js';
import { type IpRange, overlaps, parseIpRange } from '../../../../schemas/go/ip-address.js';
import type { EndpointSlice } from '../../../../schemas/kinds/networking/endpoint-slice.js';
import type { ObjectKey } from '../../../../schemas/meta/object.js';
import { portsOf, readyEndpointsOf, sliceIdOf } from './exported-service.js';
import type { ImportedSlice } from './import-objects.js';
import type { Peer } from './known-peers.js';
import type { Health } from './peer-health.js';

export interface ImportFacts {
  readonly key: ObjectKey;
  readonly self: string;
  /** The hub's namespace does not permit this cluster. */
  readonly isBarred: boolean;
  readonly ownSlices: readonly EndpointSlice[];
  readonly podRanges: readonly IpRange[];
  isLocal(this: void, address: string): boolean;
  /** Undefined if the peer has just been removed. */
  peer(this: void, name: string): Peer | undefined;
  health(this: void, name: string): Health | undefined;
  /** Whether the cluster has an endpoint now. That stays so until its first probe has ended. */
  isInUse(this: void, cluster: string): boolean;
  /** This member's gateway, with a port for each of `gatewayPortsOf`. Undefined if it has none. */
  readonly listener: { readonly address: string; readonly ports: readonly number[] } | undefined;
}

export interface Obstacle {
  readonly reason: string;
  readonly cluster: string;
  readonly message: string;
}

export interface ImportEndpoints {
  readonly slices: ImportedSlice[];
  readonly obstacles: Obstacle[];
}

const NO_ENDPOINT = 'it has no ready endpoint';

const serves = ({ service }: ClusterExport, port: ExportedPort) => service.ports.some((own) => isSamePort(own, port));

/** The ports that this member's gateway forwards to other clusters. */
export const gatewayPortsOf = ({ type, ports, sources }: MergedService, self: string): ExportedPort[] =>
  ports.filter(
    (port) =>
      type === 'ClusterSetIP' &&
      port.protocol !== 'SCTP' &&
      sources.some((one) => one.cluster !== self && serves(one, port)),
  );

/** A cluster gets no traffic for a port that it has lost in a conflict. */
const servedBy = (source: ClusterExport, merged: MergedService, ports: readonly ExportedPort[]) =>
  ports.filter(({ name, protocol }) =>
    merged.ports.some((port) => port.name === name && port.protocol === protocol && serves(source, port)),
  );

function throughGateway(source: ClusterExport, merged: MergedService, facts: ImportFacts, result: ImportEndpoints) {
  const { cluster } = source;
  const { key, listener, self } = facts;
  const block = (reason: string, message: string) => void result.obstacles.push({ reason, cluster, message });
  if (!listener) return block('NoGateway', "this cluster's nodes have no network for a gateway");
  if (!facts.peer(cluster)?.services.gateway?.addresses.length) return block('NoGateway', 'it has no gateway address');
  const health = facts.health(cluster);
  if (health && !health.ready) block('GatewayUnreachable', health.error);
  else if (health && !health.ready.has(key)) block('NoEndpoints', NO_ENDPOINT);
  else if (!health && !facts.isInUse(cluster)) block('Pending', 'its gateway has not answered yet');
  const isUp = health ? health.ready?.has(key) : facts.isInUse(cluster);
  if (source.service.ports.some(({ protocol }) => protocol === 'SCTP'))
    block('UnsupportedProtocol', 'gateways do not carry SCTP');
  // This cluster's pods are closer than any other's.
  const isSpare =
    merged.trafficDistribution !== undefined &&
    merged.sources.some((one) => one.cluster === self && merged.ports.every((port) => serves(one, port))) &&
    facts.ownSlices.some((slice) => readyEndpointsOf(slice).length > 0);
  const ports = gatewayPortsOf(merged, self).flatMap((port, index) =>
    serves(source, port) ? [{ ...port, port: listener.ports[index]! }] : [],
  );
  const endpoints = isUp && !isSpare ? [{ addresses: [listener.address], conditions: { ready: true } }] : [];
  if (ports.length > 0) result.slices.push({ cluster, id: 'gateway', addressType: 'IPv4', ports, endpoints });
}

/** `taken` has the pod ranges and addresses of the clusters that came before. */
function directly(
  source: ClusterExport,
  merged: MergedService,
  facts: ImportFacts,
  result: ImportEndpoints,
  taken: Taken,
) {
  const { cluster, service } = source;
  const block = (reason: string, message: string) => void result.obstacles.push({ reason, cluster, message });
  const { isSilent, services } = facts.peer(cluster) ?? {};
  const ranges = (services?.podRanges ?? []).flatMap((range) => parseIpRange(range) ?? []);
  const addresses = (service.slices ?? []).flatMap(({ endpoints }) => endpoints.map(({ address }) => address));
  const isOverlapping =
    ranges.some((range) => taken.ranges.some((other) => overlaps(range, other))) ||
    addresses.some((address) => taken.addresses.has(address) || facts.isLocal(address));
  if (isOverlapping)
    return block(
      'PodRangesOverlap',
      "its pod range overlaps this or another cluster's, and a headless Service needs distinct, routed ranges",
    );
  // Neither alone proves that the pods are gone: the agent may be restarting, or the gateway may be behind a firewall.
  const health = facts.health(cluster);
  if (isSilent && (health ? !health.ready : !facts.isInUse(cluster)))
    return block('ClusterUnreachable', 'neither the hub nor this cluster reaches its agent');
  taken.ranges.push(...ranges);
  for (const address of addresses) taken.addresses.add(address);
  for (const slice of service.slices ?? []) {
    const endpoints = slice.endpoints.map(({ address, ...rest }) => ({
      addresses: [address],
      ...rest,
      conditions: { ready: true },
    }));
    result.slices.push({ ...slice, cluster, ports: servedBy(source, merged, slice.ports), endpoints });
  }
}

interface Taken {
  readonly ranges: IpRange[];
  readonly addresses: Set<string>;
}

export function importEndpointsOf(merged: MergedService, facts: ImportFacts): ImportEndpoints {
  const result: ImportEndpoints = { slices: [], obstacles: [] };
  const taken = { ranges: [...facts.podRanges], addresses: new Set<string>() };
  for (const source of merged.sources) {
    const { cluster, service } = source;
    if (cluster === facts.self)
      for (const slice of facts.ownSlices) {
        const ports = servedBy(source, merged, portsOf(slice.ports));
        if (ports.length > 0 || merged.type === 'Headless')
          result.slices.push({
            cluster,
            id: sliceIdOf(slice),
            addressType: slice.addressType,
            ports,
            endpoints: slice.endpoints ?? [],
          });
      }
    else if (service.type !== merged.type)
      result.obstacles.push({ reason: 'TypeConflict', cluster, message: `its export is of type ${service.type}` });
    else if (merged.type === 'Headless') directly(source, merged, facts, result, taken);
    else throughGateway(source, merged, facts, result);
  }
  if (facts.isBarred) {
    const message = "the hub's namespace does not permit it to use other clusters";
    result.obstacles.push({ reason: 'NotPermitted', cluster: facts.self, message });
  }
  if (result.obstacles.length === 0 && !result.slices.some(hasReadyEndpoint))
    for (const { cluster } of merged.sources)
      result.obstacles.push({ reason: 'NoEndpoints', cluster, message: NO_ENDPOINT });
  return result;
}

const hasReadyEndpoint = ({ endpoints }: ImportedSlice): boolean =>
  (endpoints as NonNullable<EndpointSlice['endpoints']>).some(({ conditions }) => conditions?.ready !== false);
