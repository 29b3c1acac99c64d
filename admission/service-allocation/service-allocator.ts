/** The ranges of Service addresses and node ports, and allocation from them. */
import { InternalError } from '../../schemas/errors.js';
import { isReady, type ServiceCidr } from '../../schemas/kinds/networking/service-cidr.js';
import { DEFAULT_SERVICE_CIDR } from '../../schemas/addresses/service-ranges.js';
import {
  ADDRESS_TYPE,
  type AllocatedItem,
  NODE_PORT_TYPE,
} from '../../schemas/kinds/networking/service-allocations.js';
import {
  containsIp,
  type IpAddress,
  type IpFamily,
  type IpRange,
  ipText,
  parseIp,
  parseIpRange,
  sizeOf,
} from '../../schemas/go/ip-address.js';
import { freeNumbers } from './free-numbers.js';
import type { ReservationDependencies, Reservations } from './reservations.js';

const CIDR_TYPE = 'servicecidrs.networking.k8s.io';
/** kube-apiserver's --service-node-port-range. */
const PORTS = { first: 30_000, last: 32_767 };
/** Automatic allocation uses at most this many addresses of a range: enough for any cluster, and exact as a number. */
const RANGE_MAX = 2n ** 40n;
/** The port that Kubernetes shows in a dry run, which allocates nothing. */
const DRY_RUN_PORT = 32_769;

/** An allocation failed. The caller adds the field path. */
export class AllocationError extends Error {}

/**
 * The first `band` numbers are allocated only on request or when the rest are exhausted, because users tend to pick low
 * ones (KEP-3070, KEP-3668).
 */
interface Numbers {
  readonly first: number;
  readonly end: number;
  readonly band: number;
}

function numbersOf(first: number, end: number, share: number, bandMax: number): Numbers {
  const size = end - first;
  return { first, end, band: size <= 16 ? 0 : Math.min(Math.max(16, Math.floor(size / share)), bandMax) };
}

/** The network address and the IPv4 broadcast address cannot be allocated. */
function isUsable(range: IpRange, ip: Pick<IpAddress, 'family' | 'value'>): boolean {
  if (!containsIp(range, ip) || ip.value === range.base) return false;
  return ip.family === 'IPv6' || ip.value !== range.base + sizeOf(range) - 1n;
}

export class ServiceAllocator {
  constructor(private readonly deps: ReservationDependencies) {}

  /** Returns the IP families of the default ServiceCIDR, primary first. Throws InternalError if no range is ready. */
  async families(): Promise<readonly IpFamily[]> {
    const [own] = await this.#cidrs();
    if (!own) throw new InternalError('failed to allocate a serviceIP: allocator not ready');
    return own.spec.cidrs.map((text) => parseIpRange(text)!.family);
  }

  /** Throws AllocationError. */
  async takeAddress(text: string, reservations: Reservations): Promise<void> {
    const ip = parseIp(text)!;
    const ranges = await this.#ranges(ip.family);
    if (!ranges.some((range) => isUsable(range, ip))) {
      throw new AllocationError('the provided network does not match the current range');
    }
    const isOurs = await reservations.reserve({ type: ADDRESS_TYPE, name: ipText(ip) });
    if (!isOurs) throw new AllocationError('provided IP is already allocated');
  }

  /** Throws AllocationError if all are taken. */
  async takeAnyAddress(family: IpFamily, reservations: Reservations): Promise<string> {
    const ranges = await this.#ranges(family);
    if (reservations.isDryRun && ranges[0]) return ipText({ family, value: ranges[0].base });
    for (const range of ranges) {
      const size = sizeOf(range);
      const end = Number(size < RANGE_MAX ? size : RANGE_MAX) - (family === 'IPv4' ? 1 : 0);
      const nameOf = (offset: number) => ipText({ family, value: range.base + BigInt(offset) });
      const name = await this.#takeAny(ADDRESS_TYPE, numbersOf(1, end, 16, 256), nameOf, reservations);
      if (name !== undefined) return name;
    }
    throw new AllocationError('range is full');
  }

  /** Throws AllocationError. */
  async takePort(port: number, reservations: Reservations): Promise<void> {
    if (port < PORTS.first || port > PORTS.last) {
      const range = `${PORTS.first}-${PORTS.last}`;
      throw new AllocationError(`provided port is not in the valid range. The range of valid ports is ${range}`);
    }
    const isOurs = await reservations.reserve({ type: NODE_PORT_TYPE, name: String(port) });
    if (!isOurs) throw new AllocationError('provided port is already allocated');
  }

  /** Throws AllocationError if all are taken. */
  async takeAnyPort(reservations: Reservations): Promise<number> {
    if (reservations.isDryRun) {
      const port = DRY_RUN_PORT + reservations.uids.length;
      await reservations.reserve({ type: NODE_PORT_TYPE, name: String(port) }); // Makes the next call return another port.
      return port;
    }
    const numbers = numbersOf(PORTS.first, PORTS.last + 1, 32, 128);
    const name = await this.#takeAny(NODE_PORT_TYPE, numbers, String, reservations);
    if (name === undefined) throw new AllocationError('range is full');
    return Number(name);
  }

  /** A number that is free in the cache may already be taken, in which case the next one is tried. */
  async #takeAny(
    type: AllocatedItem['type'],
    { first, end, band }: Numbers,
    nameOf: (number: number) => string,
    reservations: Reservations,
  ): Promise<string | undefined> {
    const cache = await this.deps.caches.of(type);
    const isTaken = (number: number) => cache.get(nameOf(number)) !== undefined;
    for (const [from, to] of [
      [first + band, end],
      [first, first + band],
    ] as const) {
      for (const number of freeNumbers(from, to, isTaken, this.deps.random)) {
        const name = nameOf(number);
        if (await reservations.reserve({ type, name })) return name;
      }
    }
    return undefined;
  }

  async #ranges(family: IpFamily): Promise<readonly IpRange[]> {
    const texts = (await this.#cidrs()).flatMap(({ spec }) => spec.cidrs);
    return texts.map((text) => parseIpRange(text)!).filter((range) => range.family === family);
  }

  /** Returns the ready ServiceCIDRs, the default one first. */
  async #cidrs(): Promise<readonly ServiceCidr[]> {
    const cache = await this.deps.caches.of(CIDR_TYPE);
    if (cache.size === 0) await cache.fresh();
    const ready = cache.list().map(({ object }) => object as ServiceCidr);
    const isOwn = ({ metadata }: ServiceCidr) => Number(metadata.name === DEFAULT_SERVICE_CIDR);
    return ready.filter(isReady).sort((a, b) => isOwn(b) - isOwn(a));
  }
}
