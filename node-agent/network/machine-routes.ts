/** The networks that a machine knows, as the kernel lists them: in `/proc/net/route`, with addresses as little-endian hexadecimal numbers, and in `/proc/net/ipv6_route`. */
import { readFile } from 'node:fs/promises';
import { type IpRange, ipRangeText, overlaps } from '../../schemas/go/ip-address.js';

export interface MachineRoute {
  readonly device: string;
  readonly range: IpRange;
}

/** Those of IPv4. A system that has no such file has none. */
export const machineRoutes = async (): Promise<MachineRoute[]> =>
  routesOf(await readFile('/proc/net/route', 'utf8').catch(() => ''));

/** Routes to `lo` are those of clusters' Services, and several clusters may have the same. */
export const ownNetworks = (routes: readonly MachineRoute[]): readonly MachineRoute[] =>
  routes.filter(({ device }) => device !== 'lo');

/** `10.100.0.0/16 at eth1`: a network that has addresses of this range. */
export function networkInTheWay(range: IpRange, routes: readonly MachineRoute[]): string | undefined {
  const other = ownNetworks(routes).find((route) => overlaps(route.range, range));
  return other && `${ipRangeText(other.range)} at ${other.device}`;
}

/** Without default routes, also those that a VPN sets as two halves: these lead everywhere, and so say nothing about a network. */
export function routesOf(table: string): MachineRoute[] {
  return table
    .split('\n')
    .slice(1)
    .flatMap((line) => {
      const [device, destination, , , , , , mask] = line.split('\t');
      if (!device || !destination || !mask) return [];
      const [base, bits] = [numberOf(destination), bitsOf(numberOf(mask))];
      return bits <= 1 ? [] : [{ device, range: rangeOf(base, bits) }];
    });
}

/** The same of IPv6; routes to single addresses of the machine itself are among them. */
export function routes6Of(table: string): MachineRoute[] {
  return table.split('\n').flatMap((line) => {
    const [destination, length, ...others] = line.trim().split(/\s+/);
    const [bits, device] = [Number.parseInt(length ?? '', 16), others.at(-1)];
    if (!destination || !device || !(bits > 0)) return [];
    const base = BigInt(`0x${destination}`);
    return [
      { device, range: { family: 'IPv6', bits, base, address: { family: 'IPv6', value: base, notation: 'usual' } } },
    ];
  });
}

const rangeOf = (base: bigint, bits: number): IpRange => ({
  family: 'IPv4',
  bits,
  base,
  address: { family: 'IPv4', value: base, notation: 'usual' },
});

const numberOf = (hex: string): bigint => BigInt(`0x${(hex.trim().match(/../g) ?? ['0']).toReversed().join('')}`);

const bitsOf = (mask: bigint): number => mask.toString(2).replaceAll('0', '').length;
