/**
 * Addresses of the local network for Services of type LoadBalancer, where the cluster was given some: each Service has one of its own, and one node at a time answers for it there.
 * Pure.
 */
import { hash } from 'node:crypto';
import { ipText, parseIp, parseIpRange, sizeOf } from '../meta/ip-address.js';
import type { ObjectKey, Service } from '../meta/object.js';

/** The condition of a Service whose message names the node that answers for its address, as `NODE` or `NODE after NODE`. */
export const ANNOUNCED = 'troupe.dev/Announced';

/**
 * A node keeps an address for so long after a heartbeat that was answered. Shorter than the silence after which another node gets it, so that two never have it: the kernel itself
 * takes it back, whatever has become of the agent.
 */
export const ANNOUNCED_MS = 15_000;

/** The `loadBalancerClass` of a Service that holds an address for a Gateway. An edge node answers for it, and no rule leads its packets anywhere. */
export const GATEWAY_BALANCER = 'troupe.dev/edge';

/** From the first address to the last, as numbers. */
export interface PoolSpan {
  readonly first: bigint;
  readonly last: bigint;
}

/** The built-in load balancer's address pool, or `off` if it is disabled. */
export type BalancerSetting = readonly PoolSpan[] | 'off';

/** `192.168.1.240-192.168.1.250,192.168.2.0/28`; a text says what is wrong with it. */
export function balancerPoolOf(text: string): readonly PoolSpan[] | string {
  const spans = text.split(',').map((part) => spanOf(part.trim()));
  const wrong = text.split(',')[spans.indexOf(undefined)];
  if (wrong !== undefined)
    return `--load-balancer-pool: ${JSON.stringify(wrong)} is no range of IPv4 addresses: write 192.168.1.240-192.168.1.250 or 192.168.1.240/28`;
  return spans.flatMap((span) => span ?? []);
}

function spanOf(part: string): PoolSpan | undefined {
  const range = parseIpRange(part);
  if (range) return range.family === 'IPv4' ? { first: range.base, last: range.base + sizeOf(range) - 1n } : undefined;
  const ends = part.split('-').map((one) => parseIp(one.trim()));
  const [first, last = first] = ends;
  const isRange = ends.length <= 2 && ends.every((end) => end?.family === 'IPv4');
  if (!isRange || !first || !last || last.value < first.value) return undefined;
  return { first: first.value, last: last.value };
}

export const isInPool = (pool: readonly PoolSpan[], address: string): boolean => {
  const ip = parseIp(address);
  return ip?.family === 'IPv4' && pool.some(({ first, last }) => ip.value >= first && ip.value <= last);
};

export interface PooledService {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly isLocal: boolean;
  readonly isOfGateway?: boolean;
  /** Asked for by `spec.loadBalancerIP`. */
  readonly wanted?: string | undefined;
  readonly address?: string | undefined;
  readonly announcer?: string | undefined;
}

export const announcerIn = ({ status }: Service): string | undefined =>
  status?.conditions?.find(({ type }) => type === ANNOUNCED)?.message;

/** What others have said of the Service. */
export const conditionsBesides = ({ status }: Service) =>
  (status?.conditions ?? []).filter(({ type }) => type !== ANNOUNCED);

/** The one that it has, if that is what it wants. Undefined where none is free. `used`: those of others. */
export function addressFor(
  pool: readonly PoolSpan[],
  { wanted, address }: PooledService,
  used: ReadonlySet<string>,
): string | undefined {
  const isFree = (ip: string): boolean => isInPool(pool, ip) && !used.has(ip);
  if (wanted) return isFree(wanted) ? wanted : undefined;
  if (address && isFree(address)) return address;
  for (const { first, last } of pool)
    for (let value = first; value <= last; value++) {
      const ip = ipText({ family: 'IPv4', value });
      if (!used.has(ip)) return ip;
    }
  return undefined;
}

/** `silent`: its addresses have run out by now. */
export type PoolNode = { readonly name: string; readonly state: 'ready' | 'silent' | 'passed over' };

/** Who answers for the Service's address now. Whoever does goes on while it can. `served`: the nodes with ready ends, where only these may. */
export function announcerOf(
  { key, announcer = '' }: PooledService,
  nodes: readonly PoolNode[],
  served: ReadonlySet<string> | undefined,
): string | undefined {
  const [before = ''] = announcer.split(' ');
  const able = nodes.filter(({ name, state }) => state === 'ready' && served?.has(name) !== false);
  if (able.some(({ name }) => name === before)) return announcer;
  const rank = ({ name }: PoolNode) => hash('sha1', `${key} ${name}`);
  const [next] = able.toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1));
  const isOver = before === '' || nodes.some(({ name, state }) => name === before && state === 'silent');
  // While nobody can, it is still known who may have it.
  if (!next) return isOver ? undefined : announcer;
  return isOver ? next.name : `${next.name} after ${before}`;
}
