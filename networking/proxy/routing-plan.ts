/**
 * A routing plan is a routing table without endpoints. It changes only when users edit objects, whereas endpoints
 * change constantly and are filled in separately. The plan also carries warnings, so that the routes served and the
 * events reported follow from the same decisions.
 */
import type { EndpointSliceItem, ServiceItem } from '../../schemas/messages/service-feeds.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import { chooseEndpoints, type NodeLocation } from '../services/choose-endpoints.js';
import type { RoutingTable } from './routing-table.js';
import type { PoolEndpoint, BackendPool } from './backend-pool.js';

export interface RoutingPlan extends Omit<RoutingTable, 'pools'> {
  readonly pools: Readonly<Record<string, PlannedPool>>;
  readonly notes: readonly RoutingWarning[];
}

export interface PlannedPool extends Omit<BackendPool, 'ends'> {
  readonly service: ObjectKey;
  /** The name of the Service port, which its EndpointSlices use too. */
  readonly port: string;
}

/** A warning about a part of an object that is not served, with the reason. */
export interface RoutingWarning {
  readonly kind: 'Ingress';
  readonly key: ObjectKey;
  readonly reason: string;
  readonly message: string;
}

/**
 * Fills a plan's pools with endpoints. `slicesOf` returns all EndpointSlices of a Service. `location` is that of the
 * serving node, for topology-aware Services. `cachedPoolOf` returns the pool of an earlier table if its endpoints are
 * unchanged.
 */
export function buildRoutingTable(
  { listeners, certificates, pools }: RoutingPlan,
  services: Pick<ReadonlyMap<ObjectKey, ServiceItem>, 'get'>,
  slicesOf: (service: ObjectKey) => readonly EndpointSliceItem[],
  location: NodeLocation,
  cachedPoolOf: (id: string, service: ObjectKey) => BackendPool | undefined = () => undefined,
): RoutingTable {
  const filled = Object.entries(pools).map(([id, { service, port, ...pool }]) => {
    const cached = cachedPoolOf(id, service);
    if (cached) return [id, cached] as const;
    const slices = preferOneFamily(slicesOf(service), services.get(service));
    return [id, { ...pool, ends: poolEndpoints(slices, port, location) }] as const;
  });
  return { listeners, certificates, pools: Object.fromEntries(filled) };
}

/** A dual-stack pod has an address in each family, but must count as one endpoint. */
function preferOneFamily(
  slices: readonly EndpointSliceItem[],
  service: ServiceItem | undefined,
): readonly EndpointSliceItem[] {
  const [first] = service?.clusterIPs ?? [];
  const isIpv4 = first ? !first.includes(':') : slices.some(({ family, ends }) => family === 'IPv4' && ends.length > 0);
  return slices.filter(({ family }) => family === (isIpv4 ? 'IPv4' : 'IPv6'));
}

/** Terminating endpoints keep their existing clients. They get new ones only if there is no other endpoint. */
function poolEndpoints(slices: readonly EndpointSliceItem[], name: string, location: NodeLocation): PoolEndpoint[] {
  const candidates = slices.flatMap(({ ports, ends }) => {
    const port = ports.find((slicePort) => slicePort.name === name && slicePort.protocol === 'TCP')?.port;
    return port
      ? ends.flatMap((endpoint) => endpoint.addresses.slice(0, 1).map((address) => ({ ...endpoint, address, port })))
      : [];
  });
  const chosen = new Map(
    chooseEndpoints(candidates, location).anywhere.map((endpoint): [string, PoolEndpoint] => [
      nameOf(endpoint),
      endpoint,
    ]),
  );
  for (const { address, port, ready, serving = ready } of candidates.filter(({ terminating }) => terminating)) {
    const endpoint = { address, port };
    const known = chosen.get(nameOf(endpoint));
    if (known && !known.isLeaving) chosen.set(nameOf(endpoint), { ...endpoint, isLastResort: true });
    else if (!ready && serving) chosen.set(nameOf(endpoint), { ...endpoint, isLeaving: true });
  }
  return [...chosen.values()];
}

const nameOf = ({ address, port }: PoolEndpoint): string => `${address} ${port}`;

/** Whether the table sends new clients to this address as a regular, non-terminating endpoint. */
export const routesNewClientsTo = ({ pools }: RoutingTable, address: string): boolean =>
  Object.values(pools).some(({ ends }) =>
    ends.some((endpoint) => endpoint.address === address && !endpoint.isLeaving && !endpoint.isLastResort),
  );
