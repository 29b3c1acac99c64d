/** Checks the allocation of cluster IPs and node ports, based on the stored Services and reservations. */
import type { KubeObject, Service } from '../../schemas/meta/object.js';

type Current = (type: string) => ReadonlyMap<string, { readonly object: KubeObject | undefined }>;

const ADDRESSES = 'ipaddresses.networking.k8s.io';
const PORTS = 'nodeports.troupe.dev';

/** Returns the `type/name` of the reservation for each of the Service's cluster IPs and node ports. */
function holdingsOf({ spec }: Service): string[] {
  const addresses = (spec?.clusterIPs ?? []).filter((ip) => ip !== 'None');
  const ports = new Set(
    [spec?.healthCheckNodePort, ...(spec?.ports ?? []).map(({ nodePort }) => nodePort)].filter(Boolean),
  );
  return [...addresses.map((ip) => `${ADDRESSES}/${ip}`), ...[...ports].map((port) => `${PORTS}/${port}`)];
}

const parentOf = (reservation: KubeObject | undefined): string => {
  const parent = reservation?.['spec'].parentRef;
  return `${parent?.namespace}/${parent?.name}`;
};

/** Returns why the Service may not hold its cluster IPs or node ports, or undefined if it may. */
export function whyNotIts(key: string, service: Service, current: Current): string | undefined {
  for (const held of holdingsOf(service)) {
    const [type, name] = held.split('/') as [string, string];
    for (const [other, { object }] of current('services')) {
      if (other !== key && holdingsOf(object as Service).includes(held)) return `${held} is also ${other}'s`;
    }
    const parent = parentOf(current(type).get(name)?.object);
    if (parent !== key) return `${held} is reserved for ${parent}`;
  }
  return undefined;
}

/** Lists reservations that no Service uses. The reservation of the API server's own address is permanent. */
export function* unusedReservations(current: Current): Iterable<string> {
  for (const type of [ADDRESSES, PORTS]) {
    for (const [name, { object }] of current(type)) {
      const key = parentOf(object);
      const service = current('services').get(key)?.object as Service | undefined;
      const isUsed = service !== undefined && holdingsOf(service).includes(`${type}/${name}`);
      if (!isUsed && key !== 'default/kubernetes')
        yield `${type}/${name} is reserved for ${key}, which does not use it`;
    }
  }
}
