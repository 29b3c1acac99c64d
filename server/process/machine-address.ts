/** The machine's place in its network. */
import { networkInterfaces } from 'node:os';

/** Ends of containers, tunnels between their machines, and the bridges that join them. */
const END = /^(lo|veth|vxlan|wg-[\da-f]{7}$)/;
const INSIDE = /^(lo|veth|vxlan|docker|br-|wg-[\da-f]{7}$)/;

/** Its first outside address, which pods can reach too; undefined where it has none. */
export const machineAddress = (): string | undefined => addressBeside(INSIDE);

/** Where pods of this machine reach it: also without a network, at a bridge. */
export const addressForPods = (): string | undefined => machineAddress() ?? addressBeside(END);

/** Its first address of IPv6 that is known beyond its own link. */
export const machineAddress6 = (): string | undefined => addressBeside(INSIDE, 'IPv6');

function addressBeside(names: RegExp, wanted: 'IPv4' | 'IPv6' = 'IPv4'): string | undefined {
  const others = Object.entries(networkInterfaces()).filter(([name]) => !names.test(name));
  const all = others.flatMap(([, list]) => list ?? []);
  return all.find(({ family, address }) => family === wanted && !address.startsWith('fe80:'))?.address;
}
