/** Determines this machine's address and interface on the fleet's network. */
import { networkInterfaces } from 'node:os';
import { hasAddress, routesOf } from '../../node-agent/network/machine-routes.js';
import { tryReadText } from '../../runtime/process/try-read.js';
import { controlPlaneAddress, type Fleet } from '../../schemas/fleet/machines.js';
import { containsIp, parseIp } from '../../schemas/go/ip-address.js';
import { commandLine } from '../../server/process/command-line.js';
import { machineAddress } from '../../server/process/machine-address.js';

const localAddresses = () => Object.values(networkInterfaces()).flatMap((list) => list ?? []);

/** The address at which other machines reach this one. Throws one line if there is none. */
export function ownAddress(given: string | undefined): string {
  const own = given ?? machineAddress();
  if (own === undefined)
    throw new Error(
      'failed to detect an address that other machines can reach: specify one, such as --address 10.0.0.1',
    );
  const all = localAddresses();
  if (!all.some(({ address }) => address === own))
    throw new Error(
      `${own} is not an address of this machine, which has ${all.map(({ address }) => address).join(', ')}. For a public address behind NAT, use the setting --node-external-ip`,
    );
  return own;
}

/** One line with the cause and the fix if this is a control-plane node that no longer has its address. */
export function describeLostAddress(fleet: Fleet): string | undefined {
  const own = controlPlaneAddress(fleet);
  if (own === undefined || hasAddress(own)) return undefined;
  if (fleet.nonVoting)
    return `the other control-plane nodes cannot reach ${fleet.machine} because it no longer has its IP address ${own}: restore that address, or ${describeRejoin(fleet)}`;
  const command = commandLine('change-address', [machineAddress() ?? 'ADDRESS']);
  return `the control plane on ${fleet.machine} cannot run because this machine no longer has its IP address ${own}: restore that address, or run \`${command}\``;
}

/** How a non-voting node gets another address or number of hosts. It stores no cluster data. */
export const describeRejoin = ({ machine }: Fleet): string =>
  `run \`${commandLine('machines', ['remove', machine])}\` on a voting node, then \`${commandLine('reset')}\` here, and join again`;

/** An address of this machine with its prefix length. */
export const cidrOf = (own: string): string =>
  localAddresses().find(({ address }) => address === own)?.cidr ?? routedCidrOf(own);

/** An interface without a carrier is not listed, but keeps the route to its subnet. */
function routedCidrOf(own: string): string {
  const ip = parseIp(own);
  const routes = routesOf(tryReadText('/proc/net/route')).filter(({ range }) => ip && containsIp(range, ip));
  return routes.length === 0 ? own : `${own}/${Math.max(...routes.map(({ range }) => range.bits))}`;
}

/** The interface that has `address`. Virtual IPs are added to the same interface. */
export function interfaceOf(address: string): string {
  const all = Object.entries(networkInterfaces());
  return all.find(([, list]) => list?.some((entry) => entry.address === address))?.[0] ?? 'eth0';
}
