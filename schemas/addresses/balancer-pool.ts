/**
 * The built-in load balancer's address pool on the local network. Each LoadBalancer Service gets its own address, which
 * one node at a time announces.
 */
import { hash } from 'node:crypto';
import { ipText, parseIp, parseIpRange, sizeOf } from '../go/ip-address.js';
import type { ObjectKey, Service } from '../meta/object.js';
import { readAnnouncerName } from '../../migrations/readers/schemas/addresses/announcer-name.js';

/** The Service condition whose message names the announcing node. */
export const ANNOUNCED = 'troupe.dev/Announced';

/** The Service condition whose message names the node that holds the address while the announcing one does not answer. */
export const STANDBY = 'troupe.dev/Standby';

/**
 * How long a node keeps an address after an acknowledged heartbeat. This is shorter than the timeout after which
 * the control plane assigns it to another node. The kernel expires the address even if the agent has
 * died.
 */
export const ANNOUNCED_MS = 15_000;

/**
 * The `loadBalancerClass` of a Service that reserves an address for a Gateway. An ingress proxy node announces the
 * address, and no Service rule forwards its traffic.
 */
export const GATEWAY_BALANCER = 'troupe.dev/edge';

/** An inclusive range of addresses. */
export interface PoolSpan {
  readonly first: bigint;
  readonly last: bigint;
}

/** The built-in load balancer's address pool, or `off` if it is disabled. */
export type BalancerSetting = readonly PoolSpan[] | 'off';

/** Parses a pool such as `192.168.1.240-192.168.1.250,192.168.2.0/28`. Returns an error message if it is invalid. */
export function parseBalancerPool(text: string): readonly PoolSpan[] | string {
  const spans = text.split(',').map((part) => spanOf(part.trim()));
  const invalid = text.split(',')[spans.indexOf(undefined)];
  if (invalid !== undefined)
    return `--load-balancer-pool: ${JSON.stringify(invalid)} is not an IPv4 address range; use a form such as 192.168.1.240-192.168.1.250 or 192.168.1.240/28`;
  return spans.flatMap((span) => span ?? []);
}

function spanOf(part: string): PoolSpan | undefined {
  const range = parseIpRange(part);
  if (range) return range.family === 'IPv4' ? { first: range.base, last: range.base + sizeOf(range) - 1n } : undefined;
  const bounds = part.split('-').map((bound) => parseIp(bound.trim()));
  const [first, last = first] = bounds;
  const isRange = bounds.length <= 2 && bounds.every((end) => end?.family === 'IPv4');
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
  /** Whether `externalTrafficPolicy` is Local. */
  readonly isLocal: boolean;
  readonly isForGateway?: boolean;
  /** The address requested in `spec.loadBalancerIP`. */
  readonly wanted?: string | undefined;
  readonly address?: string | undefined;
  /** The message of the {@link ANNOUNCED} condition. */
  readonly announcer?: string | undefined;
  /** The message of the {@link STANDBY} condition. */
  readonly standby?: string | undefined;
}

export const announcerOf = ({ status }: Service): string | undefined =>
  status?.conditions?.find(({ type }) => type === ANNOUNCED)?.message;

export const standbyOf = ({ status }: Service): string | undefined =>
  status?.conditions?.find(({ type }) => type === STANDBY)?.message;

/** The Service's other conditions. */
export const otherConditions = ({ status }: Service) =>
  (status?.conditions ?? []).filter(({ type }) => type !== ANNOUNCED && type !== STANDBY);

/**
 * Chooses the requested address, else the current one, else the first free one. Returns undefined if none is available.
 * `used` holds the addresses of other Services.
 */
export function choosePoolAddress(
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

/**
 * `silent`: the node's heartbeats stopped long enough ago that its addresses have expired. `excluded`: the node is not
 * eligible, but may still hold addresses.
 */
export type PoolNode = { readonly name: string; readonly state: 'ready' | 'silent' | 'excluded' };

/**
 * Chooses the node that announces the Service's address. The current one continues as long as it is eligible. If
 * `endpointNodes` is given, only those nodes, which have ready endpoints, are eligible. The next one does not wait for the
 * current one's lease to end: that would be a certain outage, while a working agent gives the address up at once.
 */
export function chooseAnnouncer(
  { key, announcer = '' }: PooledService,
  nodes: readonly PoolNode[],
  endpointNodes: ReadonlySet<string> | undefined,
): string | undefined {
  const current = readAnnouncerName(announcer);
  const eligible = rankEligible(key, nodes, endpointNodes);
  if (eligible.includes(current)) return announcer;
  const [next] = eligible;
  const isReleased = current === '' || nodes.some(({ name, state }) => name === current && state === 'silent');
  // With no eligible node, keep recording the one that may still hold the address.
  return next ?? (isReleased ? undefined : announcer);
}

/** Returns the node that {@link chooseAnnouncer} will choose if the announcing one fails, so that the address moves once. */
export function chooseStandby(
  { key, announcer }: PooledService,
  nodes: readonly PoolNode[],
  endpointNodes: ReadonlySet<string> | undefined,
): string | undefined {
  if (announcer === undefined) return undefined;
  const current = readAnnouncerName(announcer);
  return rankEligible(key, nodes, endpointNodes).find((name) => name !== current);
}

function rankEligible(
  key: ObjectKey,
  nodes: readonly PoolNode[],
  endpointNodes: ReadonlySet<string> | undefined,
): string[] {
  return nodes
    .filter(({ name, state }) => state === 'ready' && endpointNodes?.has(name) !== false)
    .map(({ name }) => ({ name, rank: hash('sha1', `${key} ${name}`) }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
    .map(({ name }) => name);
}
