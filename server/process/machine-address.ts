/** Finds this machine's IP addresses. */
import { networkInterfaces } from 'node:os';

/** Loopback, container and tunnel interfaces. The second pattern also matches container bridges. */
const END = /^(lo|veth|vxlan|wg-[\da-f]{7}$)/;
const INSIDE = /^(lo|veth|vxlan|docker|br-|wg-[\da-f]{7}$)/;

/** Returns the machine's first external IPv4 address, which pods can reach too, or undefined if it has none. */
export const machineAddress = (): string | undefined => addressBeside(INSIDE);

/** Returns an address at which local pods reach the machine: a bridge's, if the machine is offline. */
export const addressForPods = (): string | undefined => machineAddress() ?? addressBeside(END);

/** Returns the machine's first IPv6 address that is not link-local. */
export const machineAddress6 = (): string | undefined => addressBeside(INSIDE, 'IPv6');

function addressBeside(names: RegExp, wanted: 'IPv4' | 'IPv6' = 'IPv4'): string | undefined {
  const others = Object.entries(networkInterfaces()).filter(([name]) => !names.test(name));
  const all = others.flatMap(([, list]) => list ?? []);
  return all.find(({ family, address }) => family === wanted && !address.startsWith('fe80:'))?.address;
}
