/**
 * A routing plan is a routing table without endpoints. It changes only when users edit objects, whereas endpoints
 * change constantly and are filled in separately. The plan also carries warnings, so that the routes served and the
 * events reported follow from the same decisions.
 */
import type { EndpointSliceItem, ServiceItem } from '../../schemas/messages/service-feeds.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import { chosenEnds, type Place } from '../services/chosen-ends.js';
import type { EdgeTable } from './edge-table.js';
import type { EdgeEnd, EdgePool } from './edge-pool.js';

export interface EdgePlan extends Omit<EdgeTable, 'pools'> {
  readonly pools: Readonly<Record<string, PlannedPool>>;
  readonly notes: readonly EdgeNote[];
}

export interface PlannedPool extends Omit<EdgePool, 'ends'> {
  readonly service: ObjectKey;
  /** The name of the Service port, which its EndpointSlices use too. */
  readonly port: string;
}

/** A warning about a part of an object that is not served, with the reason. */
export interface EdgeNote {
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
export function tableOf(
  { listeners, certificates, pools }: EdgePlan,
  services: Pick<ReadonlyMap<ObjectKey, ServiceItem>, 'get'>,
  slicesOf: (service: ObjectKey) => readonly EndpointSliceItem[],
  place: Place,
  keptOf: (id: string, service: ObjectKey) => EdgePool | undefined = () => undefined,
): EdgeTable {
  const filled = Object.entries(pools).map(([id, { service, port, ...pool }]) => {
    const kept = keptOf(id, service);
    if (kept) return [id, kept] as const;
    const slices = ofOneFamily(slicesOf(service), services.get(service));
    return [id, { ...pool, ends: poolEnds(slices, port, place) }] as const;
  });
  return { listeners, certificates, pools: Object.fromEntries(filled) };
}

/** A dual-stack pod has an address in each family, but must count as one endpoint. */
function ofOneFamily(
  slices: readonly EndpointSliceItem[],
  service: ServiceItem | undefined,
): readonly EndpointSliceItem[] {
  const [first] = service?.clusterIPs ?? [];
  const isFour = first ? !first.includes(':') : slices.some(({ family, ends }) => family === 'IPv4' && ends.length > 0);
  return slices.filter(({ family }) => family === (isFour ? 'IPv4' : 'IPv6'));
}

/** Terminating endpoints keep their existing clients. They get new ones only if there is no other endpoint. */
function poolEnds(slices: readonly EndpointSliceItem[], name: string, place: Place): EdgeEnd[] {
  const candidates = slices.flatMap(({ ports, ends }) => {
    const port = ports.find((one) => one.name === name && one.protocol === 'TCP')?.port;
    return port ? ends.flatMap((end) => end.addresses.slice(0, 1).map((address) => ({ ...end, address, port }))) : [];
  });
  const chosen = new Map(chosenEnds(candidates, place).anywhere.map((end): [string, EdgeEnd] => [nameOf(end), end]));
  for (const { address, port, ready, serving = ready } of candidates.filter(({ terminating }) => terminating)) {
    const end = { address, port };
    const known = chosen.get(nameOf(end));
    if (known && !known.isLeaving) chosen.set(nameOf(end), { ...end, isLastResort: true });
    else if (!ready && serving) chosen.set(nameOf(end), { ...end, isLeaving: true });
  }
  return [...chosen.values()];
}

const nameOf = ({ address, port }: EdgeEnd): string => `${address} ${port}`;

/** Whether the table sends new clients to this address as a regular, non-terminating endpoint. */
export const countsOn = ({ pools }: EdgeTable, address: string): boolean =>
  Object.values(pools).some(({ ends }) =>
    ends.some((end) => end.address === address && !end.isLeaving && !end.isLastResort),
  );
