/** Finds this machine's IP addresses. */
import { networkInterfaces } from 'node:os';

/** Loopback, container and tunnel interfaces. The second pattern also matches container bridges. */
const LINK_INTERFACES = /^(lo|veth|vxlan|wg-[\da-f]{7}$)/;
const INTERNAL_INTERFACES = /^(lo|veth|vxlan|docker|br-|wg-[\da-f]{7}$)/;

/** Returns the machine's first external IPv4 address, which pods can reach too, or undefined if it has none. */
export const machineAddress = (): string | undefined => firstAddressExcept(INTERNAL_INTERFACES);

/** Returns an address at which local pods reach the machine: a bridge's, if the machine is offline. */
export const addressForPods = (): string | undefined => machineAddress() ?? firstAddressExcept(LINK_INTERFACES);

/** Returns the machine's first IPv6 address that is not link-local. */
export const machineAddress6 = (): string | undefined => firstAddressExcept(INTERNAL_INTERFACES, 'IPv6');

function firstAddressExcept(names: RegExp, wanted: 'IPv4' | 'IPv6' = 'IPv4'): string | undefined {
  const others = Object.entries(networkInterfaces()).filter(([name]) => !names.test(name));
  const all = others.flatMap(([, list]) => list ?? []);
  return all.find(({ family, address }) => family === wanted && !address.startsWith('fe80:'))?.address;
}
