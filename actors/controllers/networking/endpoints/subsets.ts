/**
 * Normalizes Endpoints subsets: addresses with the same ports are grouped, lists are sorted and duplicates are removed.
 * Pure.
 */
import type { IEndpoints } from '../../../../schemas/api/core-v1.js';
import { portsKey } from './target-ports.js';

export type Subset = NonNullable<IEndpoints['subsets']>[number];
export type Address = NonNullable<Subset['addresses']>[number];
export type Port = NonNullable<Subset['ports']>[number];

/** An address and one of its ports. No port means all ports. */
export interface AddressPort {
  readonly address: Address;
  readonly ready: boolean;
  readonly port?: Port | undefined;
}

type Addresses = Map<string, AddressPort>;

/** Includes the UID, because pods may share their node's IP. */
const idOf = ({ ip, targetRef }: Address): string => `${ip} ${targetRef?.uid ?? ''}`;
const byText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

function byPort(all: Iterable<AddressPort>): Iterable<{ port: Port | undefined; addresses: Addresses }> {
  const ports = new Map<string, { port: Port | undefined; addresses: Addresses }>();
  for (const one of all) {
    const key = one.port ? portsKey([one.port]) : '';
    const entry = ports.get(key) ?? { port: one.port, addresses: new Map() };
    ports.set(key, entry);
    const id = idOf(one.address);
    // An address listed as both ready and not ready counts as not ready.
    if (entry.addresses.get(id)?.ready !== false) entry.addresses.set(id, one);
  }
  return ports.values();
}

function subsetOf(addresses: Addresses, ports: readonly Port[]): Subset {
  const sorted = [...addresses].sort(([a], [b]) => byText(a, b)).map(([, reached]) => reached);
  const listed = (isReady: boolean) => sorted.filter(({ ready }) => ready === isReady).map(({ address }) => address);
  const [ready, notReady] = [listed(true), listed(false)];
  return {
    ...(ready.length > 0 && { addresses: ready }),
    ...(notReady.length > 0 && { notReadyAddresses: notReady }),
    ...(ports.length > 0 && { ports: ports.toSorted((a, b) => byText(portsKey([a]), portsKey([b]))) }),
  };
}

export function packSubsets(all: Iterable<AddressPort>): Subset[] {
  const groups = new Map<string, { addresses: Addresses; ports: Port[] }>();
  for (const { port, addresses } of byPort(all)) {
    const key = [...addresses]
      .map(([id, { ready }]) => `${id} ${ready}`)
      .sort()
      .join();
    const group = groups.get(key) ?? { addresses, ports: [] };
    if (port) group.ports.push(port);
    groups.set(key, group);
  }
  const subsets = [...groups.values()].map(({ addresses, ports }) => subsetOf(addresses, ports));
  return subsets.sort((a, b) => byText(portsKey(a.ports ?? []), portsKey(b.ports ?? [])));
}

export function* unpackSubsets(subsets: readonly Subset[] = []): Iterable<AddressPort> {
  for (const { addresses = [], notReadyAddresses = [], ports = [] } of subsets) {
    for (const port of ports.length > 0 ? ports : [undefined]) {
      for (const address of addresses) yield { address, ready: true, port };
      for (const address of notReadyAddresses) yield { address, ready: false, port };
    }
  }
}

const countOf = (subsets: readonly Subset[], list: 'addresses' | 'notReadyAddresses'): number =>
  subsets.reduce((sum, subset) => sum + (subset[list]?.length ?? 0), 0);

/** Gives each subset a proportional share of `max`, rounded up while room remains. */
function shortened(subsets: readonly Subset[], list: 'addresses' | 'notReadyAddresses', max: number): Subset[] {
  const total = countOf(subsets, list);
  let room = max;
  return subsets.map(({ [list]: addresses = [], ...subset }) => {
    const kept = addresses.slice(0, Math.min(room, Math.ceil((addresses.length / total) * max)));
    room -= kept.length;
    return kept.length > 0 ? { ...subset, [list]: kept } : subset;
  });
}

/** Truncates to `max` addresses, preferring ready ones. Returns the same array if it is within the limit. */
export function truncateSubsets(subsets: Subset[], max: number): Subset[] {
  const ready = countOf(subsets, 'addresses');
  if (ready + countOf(subsets, 'notReadyAddresses') <= max) return subsets;
  const short = shortened(subsets, 'notReadyAddresses', Math.max(0, max - ready));
  const all = ready > max ? shortened(short, 'addresses', max) : short;
  return all.filter(({ addresses, notReadyAddresses }) => addresses ?? notReadyAddresses);
}
