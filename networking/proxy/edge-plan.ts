/**
 * An edge table without its ends. It changes when people change something; ends come and go all the time, and are put in apart. Beside it stands what people should hear, so that
 * whoever serves and whoever tells go by the same decisions. Pure.
 */
import type { EndsItem, ServiceItem } from '../../schemas/messages/service-feeds.js';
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
  /** As the Service names it: its ends have the same name. */
  readonly port: string;
}

/** A warning: what of an object isn't served, and why. */
export interface EdgeNote {
  readonly kind: 'Ingress';
  readonly key: ObjectKey;
  readonly reason: string;
  readonly message: string;
}

/**
 * `slicesOf`: all slices of a Service. `place`: of the node that serves, since some Services prefer near ends. `keptOf`: a pool of an earlier table whose ends are still the same, if
 * there is one.
 */
export function tableOf(
  { listeners, certificates, pools }: EdgePlan,
  services: Pick<ReadonlyMap<ObjectKey, ServiceItem>, 'get'>,
  slicesOf: (service: ObjectKey) => readonly EndsItem[],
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

/** A pod has an address of each, and is one end. */
function ofOneFamily(slices: readonly EndsItem[], service: ServiceItem | undefined): readonly EndsItem[] {
  const [first] = service?.clusterIPs ?? [];
  const isFour = first ? !first.includes(':') : slices.some(({ family, ends }) => family === 'IPv4' && ends.length > 0);
  return slices.filter(({ family }) => family === (isFour ? 'IPv4' : 'IPv6'));
}

/** Those that leave keep the clients that they have. They get new ones only while there is nobody else. */
function poolEnds(slices: readonly EndsItem[], name: string, place: Place): EdgeEnd[] {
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

/** Whether new clients are sent to this address in the belief that its pod stays. */
export const countsOn = ({ pools }: EdgeTable, address: string): boolean =>
  Object.values(pools).some(({ ends }) =>
    ends.some((end) => end.address === address && !end.isLeaving && !end.isLastResort),
  );
